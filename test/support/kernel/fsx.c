// A file exerciser in the manner of fsx. It applies random operations to a file and to a model in memory, and compares every read.
//
//   fsx SEED STOP MODEL PATH...
//
// It prints the number of operations after every 25, and runs until the file STOP exists. It then saves the model as MODEL, so that the
// file can be compared again after a remount. Several PATHs name one file through different mounts, and each operation picks one of them.
// Mappings are used only with a single path, because CephFS does not keep the mappings of two clients coherent.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum { FILE_BYTES_MAX = 1 << 20, OP_BYTES_MAX = 48 << 10, PAGE = 4096, PATHS_MAX = 4, REPORT_EVERY = 25, HISTORY = 16 };

static unsigned char model[FILE_BYTES_MAX], buffer[FILE_BYTES_MAX];
static size_t size;
static uint64_t state;
static unsigned long count;
static char history[HISTORY][128];

static size_t below(size_t limit) {
  state = state * 6364136223846793005u + 1442695040888963407u;
  return (state >> 33) % limit;
}

static void fail(const char *what) {
  printf("FAILED at operation %lu: %s\n", count, what);
  for (unsigned long i = count < HISTORY ? 0 : count - HISTORY + 1; i <= count; i++) puts(history[i % HISTORY]);
  exit(1);
}
static void check(int ok) {
  if (!ok) fail(errno ? strerror(errno) : "short transfer");
}
static void compare(const unsigned char *found, size_t offset, size_t length) {
  if (memcmp(found, model + offset, length) == 0) return;
  size_t at = 0;
  while (found[at] == model[offset + at]) at++;
  char text[96];
  snprintf(text, sizeof text, "byte %zu is %u instead of %u", offset + at, found[at], model[offset + at]);
  fail(text);
}

// The model holds zeros beyond the end of the file.
static void resize_model(size_t to) {
  if (to < size) memset(model + to, 0, size - to);
  size = to;
}
static void fill_model(size_t offset, size_t length) {
  unsigned char first = below(256);
  for (size_t i = 0; i < length; i++) model[offset + i] = first + i + (i >> 8);
  if (offset + length > size) size = offset + length;
}
static size_t existing(size_t offset, size_t length) {
  return offset >= size ? 0 : offset + length > size ? size - offset : length;
}

static void do_read(int fd, size_t offset, size_t length) {
  size_t wanted = existing(offset, length);
  ssize_t got = pread(fd, buffer, length, offset);
  check(got == (ssize_t)wanted);
  compare(buffer, offset, wanted);
}
static void do_write(int fd, size_t offset, size_t length) {
  fill_model(offset, length);
  check(pwrite(fd, model + offset, length, offset) == (ssize_t)length);
}
static void do_truncate(int fd, size_t offset, size_t length) {
  resize_model(offset + length);
  check(ftruncate(fd, size) == 0);
}
static void do_punch(int fd, size_t offset, size_t length) {
  memset(model + offset, 0, length);
  check(fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, offset, length) == 0);
}
// Makes later reads come from the cluster instead of the page cache.
static void do_evict(int fd, size_t offset, size_t length) {
  (void)offset, (void)length;
  check(fsync(fd) == 0);
  check((errno = posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED)) == 0);
}
static unsigned char *map(int fd, size_t offset, size_t length) {
  unsigned char *start = mmap(NULL, offset % PAGE + length, PROT_READ | PROT_WRITE, MAP_SHARED, fd, offset - offset % PAGE);
  check(start != MAP_FAILED);
  return start;
}
static void do_mapread(int fd, size_t offset, size_t length) {
  if ((length = existing(offset, length)) == 0) return;
  unsigned char *start = map(fd, offset, length);
  compare(start + offset % PAGE, offset, length);
  check(munmap(start, offset % PAGE + length) == 0);
}
static void do_mapwrite(int fd, size_t offset, size_t length) {
  if (offset + length > size) do_truncate(fd, offset, length);
  fill_model(offset, length);
  unsigned char *start = map(fd, offset, length);
  memcpy(start + offset % PAGE, model + offset, length);
  check(msync(start, offset % PAGE + length, MS_SYNC) == 0);
  check(munmap(start, offset % PAGE + length) == 0);
}

#define OPERATION(name) {#name, do_##name}
static const struct {
  const char *name;
  void (*run)(int fd, size_t offset, size_t length);
} operations[] = {OPERATION(read),     OPERATION(read),  OPERATION(read),  OPERATION(write),   OPERATION(write),   OPERATION(write),
                  OPERATION(truncate), OPERATION(punch), OPERATION(evict), OPERATION(mapread), OPERATION(mapwrite)};
enum { OPERATIONS = sizeof operations / sizeof *operations, MAPPED_OPERATIONS = 2 };

int main(int argc, char **argv) {
  int paths = argc - 4, fds[PATHS_MAX];
  if (paths < 1 || paths > PATHS_MAX) fail("usage: fsx SEED STOP MODEL PATH...");
  char **path = argv + 4;
  state = strtoull(argv[1], NULL, 10);
  setlinebuf(stdout);
  for (int i = 0; i < paths; i++) check((fds[i] = open(path[i], O_RDWR | (i == 0 ? O_CREAT | O_EXCL : 0), 0644)) >= 0);

  do {
    for (int n = 0; n < REPORT_EVERY; n++, count++) {
      size_t which = below(paths), kind = below(paths == 1 ? OPERATIONS : OPERATIONS - MAPPED_OPERATIONS);
      size_t length = 1 + below(OP_BYTES_MAX), offset = below(FILE_BYTES_MAX - length);
      snprintf(history[count % HISTORY], sizeof *history, "%s %s at %zu, %zu bytes", operations[kind].name, path[which], offset, length);
      errno = 0;
      if (below(20) == 0) check(close(fds[which]) == 0 && (fds[which] = open(path[which], O_RDWR)) >= 0);
      // This also refreshes the size. Linux 6.1 mishandles a read beyond the size that it last saw, if another client has extended the file.
      struct stat status;
      check(fstat(fds[which], &status) == 0);
      if ((size_t)status.st_size != size) fail("the file has the wrong size");
      operations[kind].run(fds[which], offset, length);
    }
    printf("%lu\n", count);
  } while (access(argv[2], F_OK) != 0);

  for (int i = 0; i < paths; i++) {
    do_evict(fds[i], 0, 0);
    do_read(fds[i], 0, FILE_BYTES_MAX);
  }
  int saved = open(argv[3], O_WRONLY | O_CREAT | O_TRUNC, 0644);
  check(saved >= 0 && write(saved, model, size) == (ssize_t)size);
  return 0;
}
