/* A program that links libssh and only prints a version: the baseline for `belay version`. */
#include <libssh/libssh.h>
#include <stdio.h>

int main(void) {
  return printf("libssh %s\n", ssh_version(0)) < 0;
}
