#include <dlfcn.h>
#include <postgresql/libpq-fe.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/// The functions of libpq that belay calls. belay opens libpq only if a store is set: libpq needs 14 more libraries (LDAP,
/// Kerberos), and loading them would double the time that each command needs to start.
struct belay_pq {
  __typeof__(&PQconninfoParse) parse;
  __typeof__(&PQconninfoFree) free_options;
  __typeof__(&PQconnectdbParams) connect;
  __typeof__(&PQsetNoticeProcessor) set_notice_processor;
  __typeof__(&PQstatus) status;
  __typeof__(&PQerrorMessage) connection_error;
  __typeof__(&PQfinish) finish;
  __typeof__(&PQsocket) socket;
  __typeof__(&PQhostaddr) host_address;
  __typeof__(&PQparameterStatus) setting;
  __typeof__(&PQsendQueryParams) send;
  __typeof__(&PQconsumeInput) consume;
  __typeof__(&PQisBusy) is_busy;
  __typeof__(&PQgetResult) next_result;
  __typeof__(&PQresultStatus) result_status;
  __typeof__(&PQresultErrorField) error_field;
  __typeof__(&PQntuples) row_count;
  __typeof__(&PQnfields) column_count;
  __typeof__(&PQgetvalue) value;
  __typeof__(&PQgetlength) length;
  __typeof__(&PQclear) clear;
};

/// Returns null, or why libpq cannot be used.
static inline const char *belay_pq_open(struct belay_pq *pq) {
  void *library = dlopen("libpq.so.5", RTLD_NOW | RTLD_LOCAL);
  if (!library) return dlerror();
  struct { const char *name; void **place; } calls[] = {
      {"PQconninfoParse", (void **)&pq->parse},
      {"PQconninfoFree", (void **)&pq->free_options},
      {"PQconnectdbParams", (void **)&pq->connect},
      {"PQsetNoticeProcessor", (void **)&pq->set_notice_processor},
      {"PQstatus", (void **)&pq->status},
      {"PQerrorMessage", (void **)&pq->connection_error},
      {"PQfinish", (void **)&pq->finish},
      {"PQsocket", (void **)&pq->socket},
      {"PQhostaddr", (void **)&pq->host_address},
      {"PQparameterStatus", (void **)&pq->setting},
      {"PQsendQueryParams", (void **)&pq->send},
      {"PQconsumeInput", (void **)&pq->consume},
      {"PQisBusy", (void **)&pq->is_busy},
      {"PQgetResult", (void **)&pq->next_result},
      {"PQresultStatus", (void **)&pq->result_status},
      {"PQresultErrorField", (void **)&pq->error_field},
      {"PQntuples", (void **)&pq->row_count},
      {"PQnfields", (void **)&pq->column_count},
      {"PQgetvalue", (void **)&pq->value},
      {"PQgetlength", (void **)&pq->length},
      {"PQclear", (void **)&pq->clear},
  };
  for (unsigned i = 0; i < sizeof calls / sizeof calls[0]; i++) {
    *calls[i].place = dlsym(library, calls[i].name);
    if (!*calls[i].place) return dlerror();
  }
  return 0;
}

static inline void belay_pq_ignore(void *context, const char *notice) {}

/// Opens a connection; null if `store` is no address. Its own settings count more than the defaults here, which keep a dead
/// server from holding a run up for long.
static inline PGconn *belay_pq_connect(const struct belay_pq *pq, const char *store) {
  // libpq's message about a wrong address can contain the password, so belay never shows it.
  PQconninfoOption *options = pq->parse(store, 0);
  if (!options) return 0;
  pq->free_options(options);
  // If a password contains / or @, libpq takes the rest of it for a host or a port, and shows it.
  const char *user = strstr(store, "://"), *at = strrchr(store, '@');
  if (user && at > user && strcspn(user + 3, "/?#@") < (size_t)(at - user - 3)) return 0;
  const char *const keywords[] = {"connect_timeout", "tcp_user_timeout", "fallback_application_name", "dbname",
                                  "client_encoding", 0};
  const char *const values[] = {"5", "10000", "belay", store, "UTF8", 0};
  PGconn *connection = pq->connect(keywords, values, 1);
  // libpq would print notices, such as that a table exists.
  if (connection) pq->set_notice_processor(connection, belay_pq_ignore, 0);
  return connection;
}

/// Writes the hosts that `store` names, with a comma behind each. `text` has room for `size` bytes.
static inline void belay_pq_hosts(const struct belay_pq *pq, const char *store, char *text, size_t size) {
  text[0] = 0;
  PQconninfoOption *options = pq->parse(store, 0);
  if (!options) return;
  for (PQconninfoOption *option = options; option->keyword; option++) {
    if (strcmp(option->keyword, "host") && strcmp(option->keyword, "hostaddr")) continue;
    const char *value = option->val || !option->envvar ? option->val : getenv(option->envvar);
    size_t used = strlen(text);
    if (value) snprintf(text + used, size - used, "%s,", value);
  }
  pq->free_options(options);
}

// Swift does not import character constants as `int`.
static inline int belay_pq_sqlstate(void) { return PG_DIAG_SQLSTATE; }
static inline int belay_pq_message(void) { return PG_DIAG_MESSAGE_PRIMARY; }
