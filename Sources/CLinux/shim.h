// What the Glibc module of Swift leaves out because it is Linux's own.
#ifdef __linux__
#include <linux/falloc.h>
#include <malloc.h>
#include <spawn.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/types.h>

int fallocate(int descriptor, int mode, off_t offset, off_t count);
int posix_spawn_file_actions_addchdir_np(posix_spawn_file_actions_t *actions, const char *path);
int posix_spawn_file_actions_addclosefrom_np(posix_spawn_file_actions_t *actions, int first);
#endif
