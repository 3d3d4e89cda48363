/*
 * An LD_PRELOAD library that moves the wall clock of one host. Linux has namespaces for the monotonic clock only.
 * CLOCK_OFFSET_FILE names a file of eight bytes, the offset in seconds, which may be overwritten in place at any time.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

/* A deadline above this is a time of the wall clock. One below it is a time of the monotonic clock. */
#define WALL_CLOCK_SECONDS_MIN 1000000000

static const int64_t none = 0;
static const volatile int64_t *offset = &none;
static int (*next_clock_gettime)(clockid_t, struct timespec *);
static int (*next_cond_timedwait)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);

__attribute__((constructor)) static void map_offset(void) {
  next_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
  const char *path = getenv("CLOCK_OFFSET_FILE");
  int file = path == NULL ? -1 : open(path, O_RDONLY);
  void *mapped = file < 0 ? MAP_FAILED : mmap(NULL, sizeof none, PROT_READ, MAP_SHARED, file, 0);
  if (mapped == MAP_FAILED) abort();
  offset = mapped;
  close(file);
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  /* The constructor of another library may run before ours. */
  int result = next_clock_gettime ? next_clock_gettime(clock, now) : (int)syscall(SYS_clock_gettime, clock, now);
  if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) now->tv_sec += *offset;
  return result;
}

int gettimeofday(struct timeval *now, void *zone) {
  (void)zone;
  struct timespec exact;
  clock_gettime(CLOCK_REALTIME, &exact);
  *now = (struct timeval){exact.tv_sec, exact.tv_nsec / 1000};
  return 0;
}

time_t time(time_t *into) {
  struct timespec exact;
  clock_gettime(CLOCK_REALTIME, &exact);
  if (into != NULL) *into = exact.tv_sec;
  return exact.tv_sec;
}

/* The kernel compares a deadline with the real clock. Without this, a host whose clock is behind would spin. */
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
  if (next_cond_timedwait == NULL) next_cond_timedwait = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
  struct timespec real = *deadline;
  if (real.tv_sec > WALL_CLOCK_SECONDS_MIN) real.tv_sec -= *offset;
  return next_cond_timedwait(condition, mutex, &real);
}
