/* LD_PRELOAD: kills a process at one step of `invite` or `join`. A step is the moment before or after a file below a directory
   `machine`, or the secret, gets its final name. LAB_KILL_STEP counts from 1. LAB_KILL_PID names the victim, if not this process. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static atomic_int steps;

static void step(const char *path) {
  const char *wanted = getenv("LAB_KILL_STEP"), *victim = getenv("LAB_KILL_PID");
  if (!wanted || !(strstr(path, "/machine/") || strstr(path, "/secret")) || ++steps != atoi(wanted))
    return;
  int error = errno;
  kill(victim ? atoi(victim) : getpid(), SIGKILL);
  errno = error;
}

static int between_steps(const char *name, const char *from, const char *to) {
  int (*next)(const char *, const char *) = dlsym(RTLD_NEXT, name);
  step(to);
  int result = next(from, to);
  step(to);
  return result;
}

int rename(const char *from, const char *to) { return between_steps("rename", from, to); }

int link(const char *from, const char *to) { return between_steps("link", from, to); }
