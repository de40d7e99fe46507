// Faults for a node that is started with LD_PRELOAD. Each lasts while a file of its name is in the working directory.
#include <errno.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static int has_fault(const char *name) {
    int saved = errno, exists = access(name, F_OK) == 0;
    errno = saved;
    return exists;
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    int result = syscall(SYS_clock_gettime, clock, time);
    if (clock == CLOCK_REALTIME) time->tv_sec += 3600 * (has_fault("hour-ahead") - has_fault("hour-behind"));
    return result;
}

int fdatasync(int file) {
    while (has_fault("stalled-sync")) usleep(10000);
    return syscall(SYS_fdatasync, file);
}
