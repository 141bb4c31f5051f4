#include <dlfcn.h>
#include <errno.h>
#include <microhttpd.h>
#include <netdb.h>
#include <string.h>

/// belay opens libmicrohttpd only for `belay serve`: it loads GnuTLS, which would slow down the start of each command.
#define BELAY_MHD(name) ((__typeof__(&MHD_##name))dlsym(dlopen("libmicrohttpd.so.12", RTLD_NOW), "MHD_" #name))

/// Returns null, or why the server does not run. `host` is a number. `port` gets the port in use.
static inline const char *belay_http_start(const char *host, uint16_t *port, MHD_AccessHandlerCallback answer, void *context) {
  if (!dlopen("libmicrohttpd.so.12", RTLD_NOW)) return "libmicrohttpd is missing; install the Debian package libmicrohttpd12";
  struct addrinfo hints = {.ai_flags = AI_NUMERICHOST, .ai_socktype = SOCK_STREAM}, *found;
  if (getaddrinfo(host, 0, &hints, &found)) return "this is not an IP address";
  int is6 = found->ai_family == AF_INET6;
  *(is6 ? &((struct sockaddr_in6 *)found->ai_addr)->sin6_port : &((struct sockaddr_in *)found->ai_addr)->sin_port) = htons(*port);
  struct MHD_Daemon *daemon = BELAY_MHD(start_daemon)(
      MHD_USE_THREAD_PER_CONNECTION | MHD_USE_POLL_INTERNAL_THREAD | (is6 ? MHD_USE_IPv6 : 0), *port, 0, 0, answer, context,
      MHD_OPTION_SOCK_ADDR, found->ai_addr, MHD_OPTION_CONNECTION_LIMIT, 256u, MHD_OPTION_PER_IP_CONNECTION_LIMIT, 64u,
      MHD_OPTION_CONNECTION_TIMEOUT, 30u, MHD_OPTION_END);
  int problem = errno;
  freeaddrinfo(found);
  if (!daemon) return strerror(problem);
  *port = BELAY_MHD(get_daemon_info)(daemon, MHD_DAEMON_INFO_BIND_PORT)->port;
  return 0;
}

static inline void belay_http_values(struct MHD_Connection *connection, enum MHD_ValueKind kind, MHD_KeyValueIterator take, void *context) {
  BELAY_MHD(get_connection_values)(connection, kind, take, context);
}

static inline struct MHD_Response *belay_http_response(const char *body, size_t size) {
  return BELAY_MHD(create_response_from_buffer)(size, (void *)body, MHD_RESPMEM_MUST_COPY);
}

static inline void belay_http_header(struct MHD_Response *response, const char *name, const char *value) {
  BELAY_MHD(add_response_header)(response, name, value);
}

static inline enum MHD_Result belay_http_send(struct MHD_Connection *connection, unsigned status, struct MHD_Response *response) {
  enum MHD_Result result = BELAY_MHD(queue_response)(connection, status, response);
  BELAY_MHD(destroy_response)(response);
  return result;
}
