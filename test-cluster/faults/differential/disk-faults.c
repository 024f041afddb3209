/*
 * Injects disk faults into Node and the JVM alike, through LD_PRELOAD. These variables name paths:
 *
 *   FAULT_UNREADABLE  a hard link to the file whose reads fail with EIO. Like a bad sector, the
 *                     fault follows a renamed file and does not affect its replacement.
 *   FAULT_HUNG        a symbolic link to the directory in which writes and syncs never return.
 *   FAULT_UNWRITABLE  a symbolic link to the directory in which writes and syncs fail with EIO.
 *   FAULT_SLOW        a symbolic link to the directory in which each write and sync takes 50 ms.
 *   FAULT_TRIGGERED   created when a call is affected, as evidence for the test.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

static void record_trigger(void) { mkdir(getenv("FAULT_TRIGGERED"), 0700); }

static int before_read(int fd) {
  struct stat target, file;
  if (stat(getenv("FAULT_UNREADABLE"), &target) != 0 || fstat(fd, &file) != 0) return 0;
  if (target.st_dev != file.st_dev || target.st_ino != file.st_ino) return 0;
  record_trigger();
  return EIO;
}

static bool triggers(const char *variable, int fd) {
  char directory[PATH_MAX] = "", file[PATH_MAX] = "", descriptor[32];
  if (readlink(getenv(variable), directory, PATH_MAX - 1) < 0) return false;
  snprintf(descriptor, sizeof descriptor, "/proc/self/fd/%d", fd);
  if (readlink(descriptor, file, PATH_MAX - 1) < 0 || strstr(file, directory) != file) return false;
  record_trigger();
  return true;
}

static int before_write(int fd) {
  while (triggers("FAULT_HUNG", fd)) pause();
  if (triggers("FAULT_SLOW", fd)) usleep(50000);
  return triggers("FAULT_UNWRITABLE", fd) ? EIO : 0;
}

#define FORWARD(check, function, ...)                  \
  static typeof(function) *original;                   \
  if (!original) original = dlsym(RTLD_NEXT, __func__); \
  int saved = errno, failure = check(fd);              \
  errno = failure ? failure : saved;                   \
  return failure ? -1 : original(__VA_ARGS__)

ssize_t read(int fd, void *data, size_t count) { FORWARD(before_read, read, fd, data, count); }
ssize_t pread64(int fd, void *data, size_t count, off64_t offset) {
  FORWARD(before_read, pread64, fd, data, count, offset);
}
ssize_t sendfile64(int socket, int fd, off64_t *offset, size_t count) {
  FORWARD(before_read, sendfile64, socket, fd, offset, count);
}
ssize_t write(int fd, const void *data, size_t count) {
  FORWARD(before_write, write, fd, data, count);
}
ssize_t writev(int fd, const struct iovec *parts, int count) {
  FORWARD(before_write, writev, fd, parts, count);
}
ssize_t pwrite64(int fd, const void *data, size_t count, off64_t offset) {
  FORWARD(before_write, pwrite64, fd, data, count, offset);
}
ssize_t pwritev64(int fd, const struct iovec *parts, int count, off64_t offset) {
  FORWARD(before_write, pwritev64, fd, parts, count, offset);
}
int fsync(int fd) { FORWARD(before_write, fsync, fd); }
int fdatasync(int fd) { FORWARD(before_write, fdatasync, fd); }
