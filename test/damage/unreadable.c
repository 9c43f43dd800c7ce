// A library for LD_PRELOAD that makes a run of sectors in one file unreadable, as a disk would: each page with such a sector fails with EIO
// until it is written. SEPIOLA_BAD_SECTOR is "DEVICE INODE OFFSET LENGTH".
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#define PAGE 4096
#define PAGES_MAX 64

static unsigned long long device, inode;
static long long first_page;
/** One bit for each page from `first_page` on. */
static _Atomic unsigned long long bad_pages;

static unsigned long long pages_of(long long offset, long long bytes) {
  unsigned long long pages = 0;
  for (int i = 0; i < PAGES_MAX; i++)
    if (offset < (first_page + i + 1) * PAGE && offset + bytes > (first_page + i) * PAGE) pages |= 1ULL << i;
  return pages;
}

__attribute__((constructor)) static void configure(void) {
  const char *text = getenv("SEPIOLA_BAD_SECTOR");
  long long start, length;
  if (!text || sscanf(text, "%llu %llu %lld %lld", &device, &inode, &start, &length) != 4) return;
  first_page = start / PAGE;
  bad_pages = pages_of(start, length);
}

// Returns the bad pages in a range. An offset of -1 means the file's own position.
static unsigned long long touches(int fd, off_t offset, size_t bytes) {
  struct stat found;
  if (!bad_pages || fd < 0 || fstat(fd, &found) != 0 || found.st_ino != inode || found.st_dev != device) return 0;
  if (offset < 0) offset = lseek(fd, 0, SEEK_CUR);
  return bad_pages & pages_of(0, found.st_size) & pages_of(offset, bytes);
}
static size_t total(const struct iovec *parts, int count) {
  size_t bytes = 0;
  for (int i = 0; i < count; i++) bytes += parts[i].iov_len;
  return bytes;
}

#define NEXT(name) \
  static typeof(name) *next; \
  if (!next) next = dlsym(RTLD_NEXT, #name)
#define READ(name, offset, bytes, parameters, arguments) \
  ssize_t name parameters { \
    NEXT(name); \
    if (!touches(fd, offset, bytes)) return next arguments; \
    errno = EIO; \
    return -1; \
  }
#define WRITE(name, offset, bytes, parameters, arguments) \
  ssize_t name parameters { \
    NEXT(name); \
    bad_pages &= ~touches(fd, offset, bytes); \
    return next arguments; \
  }

READ(read, -1, n, (int fd, void *into, size_t n), (fd, into, n))
READ(pread, at, n, (int fd, void *into, size_t n, off_t at), (fd, into, n, at))
READ(pread64, at, n, (int fd, void *into, size_t n, off_t at), (fd, into, n, at))
READ(readv, -1, total(v, n), (int fd, const struct iovec *v, int n), (fd, v, n))
READ(preadv, at, total(v, n), (int fd, const struct iovec *v, int n, off_t at), (fd, v, n, at))
READ(preadv64, at, total(v, n), (int fd, const struct iovec *v, int n, off_t at), (fd, v, n, at))
WRITE(write, -1, n, (int fd, const void *from, size_t n), (fd, from, n))
WRITE(pwrite, at, n, (int fd, const void *from, size_t n, off_t at), (fd, from, n, at))
WRITE(pwrite64, at, n, (int fd, const void *from, size_t n, off_t at), (fd, from, n, at))
WRITE(pwritev, at, total(v, n), (int fd, const struct iovec *v, int n, off_t at), (fd, v, n, at))
WRITE(pwritev64, at, total(v, n), (int fd, const struct iovec *v, int n, off_t at), (fd, v, n, at))

// LevelDB maps its tables. Touching an unreadable page of a mapping ends the process.
void *mmap(void *address, size_t bytes, int protection, int flags, int fd, off_t offset) {
  NEXT(mmap);
  char *mapped = next(address, bytes, protection, flags, fd, offset);
  unsigned long long pages = mapped == MAP_FAILED ? 0 : touches(fd, offset, bytes);
  for (int i = 0; i < PAGES_MAX; i++)
    if (pages >> i & 1) mprotect(mapped + (first_page + i) * PAGE - offset, PAGE, PROT_NONE);
  return mapped;
}

// LevelDB reads its logs and its manifest with stdio, whose reads cannot be intercepted.
FILE *fopen(const char *path, const char *mode) {
  NEXT(fopen);
  FILE *file = next(path, mode);
  if (!file || mode[0] != 'r' || !touches(fileno(file), first_page * PAGE, PAGES_MAX * PAGE)) return file;
  fclose(file);
  errno = EIO;
  return NULL;
}
