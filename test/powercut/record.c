// Preloaded into every process of a cluster: notes what changes below $POWERCUT_ROOT, and every sync, in a journal of its own for each process.
// disk.ts plays the journals and knows from them what a power cut at any moment can have left.
//
// One lock is held from before a change until it is noted, so that the notes of a process are in the order of its changes. A sync notes when it
// began: what was noted before that is durable by the time of the note. Syncs take $POWERCUT_SYNC_US longer than they do, as on a disk.
//
// If $POWERCUT_FAILURE exists, it asks for one sync to fail (failed-syncs.ts). The data stays readable, and file.ts knows that it is not durable.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>
#undef fwrite_unlocked
#undef fflush_unlocked

#define PATH 4096
#define FDS 65536

/** The same in journal.ts. */
enum kind { CREATE = 1, WRITE, TRUNCATE, SYNC, SYNC_FOLDER, RENAME, UNLINK, MKDIR, RMDIR, LINK, FAILED_SYNC };
struct note {
  uint64_t at, inode, offset, began;
  uint32_t kind, path, to, data; // lengths of what follows
};

static char root[PATH], journals[PATH], failure[PATH];
static size_t root_length;
static useconds_t sync_us;
static dev_t device;
static int journal = -1;
static pid_t journal_owner;
/** The open files below the root, by descriptor. A descriptor that was closed and reused is detected by its inode. */
static ino_t open_inodes[FDS];
/** By inode, modulo FDS: what this process has written since a file's last sync began, and the syncs that are running. */
static struct {
  size_t dirty_bytes;
  int syncs;
} files[FDS];
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

#define REAL(name) ({ static __typeof__(&name) real; if (!real) real = (__typeof__(&name))dlsym(RTLD_NEXT, #name); real; })
/** Does it, and notes it, under the lock; errno is what the call left. */
#define LOCKED(type, result, call, then) \
  pthread_mutex_lock(&lock); \
  type result = call; \
  int error = errno; \
  then; \
  pthread_mutex_unlock(&lock); \
  errno = error; \
  return result

static uint64_t now(void) {
  struct timespec t;
  clock_gettime(CLOCK_MONOTONIC, &t);
  return (uint64_t)t.tv_sec * 1000000000ull + (uint64_t)t.tv_nsec;
}

__attribute__((constructor)) static void begin(void) {
  const char *below = getenv("POWERCUT_ROOT"), *into = getenv("POWERCUT_JOURNALS"), *us = getenv("POWERCUT_SYNC_US");
  struct stat s;
  if (!below || !into || strlen(below) >= PATH || strlen(into) >= PATH || stat(below, &s)) return;
  strcpy(root, below);
  strcpy(journals, into);
  snprintf(failure, PATH, "%s", getenv("POWERCUT_FAILURE") ?: "");
  device = s.st_dev;
  sync_us = us ? (useconds_t)atoi(us) : 0;
  root_length = strlen(root);
}

static void give_up(const char *why) {
  fprintf(stderr, "powercut: %s: %s\n", why, strerror(errno));
  abort();
}

/** One write, so that a process that is killed leaves no more than its last note incomplete. */
static void note(struct note n, const char *path, const char *to, const struct iovec *data, size_t bytes) {
  static char *buffer;
  static size_t capacity;
  if (journal_owner != getpid()) {
    char name[PATH + 64];
    journal_owner = getpid();
    snprintf(name, sizeof name, "%s/%d-%llu", journals, journal_owner, (unsigned long long)now());
    journal = (int)syscall(SYS_openat, AT_FDCWD, name, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    if (journal < 0) give_up("cannot make a journal");
  }
  if (n.kind == CREATE) files[n.inode % FDS].dirty_bytes = 0;
  if (n.kind == WRITE && !n.began) files[n.inode % FDS].dirty_bytes += bytes;
  n.at = now();
  n.path = path ? (uint32_t)strlen(path) : 0;
  n.to = to ? (uint32_t)strlen(to) : 0;
  n.data = (uint32_t)bytes;
  size_t all = sizeof n + n.path + n.to + bytes;
  if (all > capacity && !(buffer = realloc(buffer, capacity = all * 2))) give_up("no memory for a note");
  char *end = mempcpy(buffer, &n, sizeof n);
  if (path) end = mempcpy(end, path, n.path);
  if (to) end = mempcpy(end, to, n.to);
  for (size_t left = bytes; left > 0; data++) {
    size_t part = data->iov_len < left ? data->iov_len : left;
    end = mempcpy(end, data->iov_base, part);
    left -= part;
  }
  if (syscall(SYS_write, journal, buffer, all) != (ssize_t)all) give_up("cannot write a journal");
}

// ---- What is below the root

static void whole(const char *path, char *out) {
  char folder[PATH] = "";
  if (path[0] != '/' && !getcwd(folder, sizeof folder)) folder[0] = 0;
  if (snprintf(out, PATH, path[0] == '/' ? "%s%s" : "%s/%s", folder, path) >= PATH) out[0] = 0;
}
/** Like `whole`, for a path that is relative to an open folder. */
static void whole_at(int folder, const char *path, char *out) {
  char own[64], base[PATH];
  if (path[0] == '/' || folder == AT_FDCWD) return whole(path, out);
  snprintf(own, sizeof own, "/proc/self/fd/%d", folder);
  ssize_t length = readlink(own, base, PATH - 1);
  if (length < 0 || snprintf(out, PATH, "%.*s/%s", (int)length, base, path) >= PATH) strcpy(out, "/");
}
/** Logs and what says which process runs are of no use after a power cut. */
static int is_below(const char *path) {
  if (!root_length || strncmp(path, root, root_length) || path[root_length] != '/') return 0;
  return strncmp(path + root_length, "/log/", 5) && strncmp(path + root_length, "/run/", 5);
}
static int is_watched(int fd, struct stat *s) {
  return root_length && fd >= 0 && fd < FDS && open_inodes[fd] && !fstat(fd, s) && s->st_dev == device && s->st_ino == open_inodes[fd];
}

// ---- Opening

/** To be called under the lock, after an open. */
static void opened(int fd, const char *path, int was_there, int truncated) {
  struct stat s;
  if (fd < 0 || fd >= FDS) return;
  open_inodes[fd] = 0;
  if (fstat(fd, &s)) return;
  open_inodes[fd] = s.st_ino;
  if (!was_there) note((struct note){.kind = CREATE, .inode = s.st_ino}, path, NULL, NULL, 0);
  else if (truncated) note((struct note){.kind = TRUNCATE, .inode = s.st_ino}, NULL, NULL, NULL, 0);
}
static int open_file(int (*really)(const char *, int, ...), const char *name, int flags, mode_t mode) {
  char path[PATH];
  struct stat s;
  if (!root_length) return really(name, flags, mode);
  whole(name, path);
  if (!is_below(path) && strcmp(path, root)) {
    int fd = really(name, flags, mode);
    if (fd >= 0 && fd < FDS) open_inodes[fd] = 0;
    return fd;
  }
  pthread_mutex_lock(&lock);
  int was_there = !stat(path, &s);
  int fd = really(name, flags, mode), error = errno;
  opened(fd, path, was_there, flags & O_TRUNC);
  pthread_mutex_unlock(&lock);
  errno = error;
  return fd;
}
#define MODE \
  mode_t mode = 0; \
  if (flags & O_CREAT) { \
    va_list rest; \
    va_start(rest, flags); \
    mode = va_arg(rest, mode_t); \
    va_end(rest); \
  }
int open(const char *name, int flags, ...) { MODE return open_file(REAL(open), name, flags, mode); }
int open64(const char *name, int flags, ...) { MODE return open_file(REAL(open64), name, flags, mode); }

static FILE *open_stream(FILE *(*really)(const char *, const char *), const char *name, const char *how) {
  char path[PATH];
  struct stat s;
  if (!root_length) return really(name, how);
  whole(name, path);
  if (!is_below(path)) return really(name, how);
  pthread_mutex_lock(&lock);
  int was_there = !stat(path, &s);
  FILE *stream = really(name, how);
  int error = errno;
  if (stream) opened(fileno(stream), path, was_there, how[0] == 'w');
  pthread_mutex_unlock(&lock);
  errno = error;
  return stream;
}
FILE *fopen(const char *name, const char *how) { return open_stream(REAL(fopen), name, how); }
FILE *fopen64(const char *name, const char *how) { return open_stream(REAL(fopen64), name, how); }

// ---- Content

/** Where a write without an offset goes. */
static off_t position(int fd, const struct stat *s) {
  return fcntl(fd, F_GETFL) & O_APPEND ? s->st_size : lseek(fd, 0, SEEK_CUR);
}
#define WRITES(fd, place, parts, call) \
  struct stat s; \
  if (!is_watched(fd, &s)) return call; \
  pthread_mutex_lock(&lock); \
  fstat(fd, &s); \
  off_t from = place; \
  ssize_t written = call; \
  int error = errno; \
  if (written > 0) note((struct note){.kind = WRITE, .inode = s.st_ino, .offset = (uint64_t)from, .began = (fcntl(fd, F_GETFL) & O_DIRECT) != 0}, NULL, NULL, parts, (size_t)written); \
  pthread_mutex_unlock(&lock); \
  errno = error; \
  return written
#define ONE(bytes, count) (&(struct iovec){(void *)(bytes), count})
ssize_t write(int fd, const void *b, size_t n) { WRITES(fd, position(fd, &s), ONE(b, n), REAL(write)(fd, b, n)); }
ssize_t writev(int fd, const struct iovec *v, int n) { WRITES(fd, position(fd, &s), v, REAL(writev)(fd, v, n)); }
ssize_t pwrite(int fd, const void *b, size_t n, off_t at) { WRITES(fd, at, ONE(b, n), REAL(pwrite)(fd, b, n, at)); }
ssize_t pwrite64(int fd, const void *b, size_t n, off_t at) { WRITES(fd, at, ONE(b, n), REAL(pwrite64)(fd, b, n, at)); }
ssize_t pwritev(int fd, const struct iovec *v, int n, off_t at) { WRITES(fd, at, v, REAL(pwritev)(fd, v, n, at)); }
ssize_t pwritev64(int fd, const struct iovec *v, int n, off_t at) { WRITES(fd, at, v, REAL(pwritev64)(fd, v, n, at)); }

static int truncate_to(int fd, off_t size, int (*really)(int, off_t)) {
  struct stat s;
  if (!is_watched(fd, &s)) return really(fd, size);
  LOCKED(int, result, really(fd, size),
         if (!result) note((struct note){.kind = TRUNCATE, .inode = s.st_ino, .offset = (uint64_t)size}, NULL, NULL, NULL, 0));
}
int ftruncate(int fd, off_t size) { return truncate_to(fd, size, REAL(ftruncate)); }
int ftruncate64(int fd, off_t size) { return truncate_to(fd, size, (int (*)(int, off_t))REAL(ftruncate64)); }

/** C streams, which LevelDB writes, do so inside of libc and only at the end of a file: what it has grown by is read from it. */
static void grown(int fd, off_t from) {
  struct stat s;
  char own[64];
  if (fstat(fd, &s) || s.st_size <= from) return;
  size_t bytes = (size_t)(s.st_size - from);
  char *content = malloc(bytes);
  snprintf(own, sizeof own, "/proc/self/fd/%d", fd); // the stream is open for writing alone
  int readable = (int)syscall(SYS_openat, AT_FDCWD, own, O_RDONLY | O_CLOEXEC, 0);
  if (!content || readable < 0 || pread(readable, content, bytes, from) != (ssize_t)bytes) give_up("cannot read what was written");
  syscall(SYS_close, readable);
  note((struct note){.kind = WRITE, .inode = s.st_ino, .offset = (uint64_t)from}, NULL, NULL, ONE(content, bytes), bytes);
  free(content);
}
#define STREAMS(stream, type, call) \
  struct stat s; \
  if (!is_watched(fileno(stream), &s)) return call; \
  pthread_mutex_lock(&lock); \
  int fd = dup(fileno(stream)); /* fclose closes the stream's own */ \
  fstat(fd, &s); \
  type result = call; \
  int error = errno; \
  grown(fd, s.st_size); \
  syscall(SYS_close, fd); \
  pthread_mutex_unlock(&lock); \
  errno = error; \
  return result
size_t fwrite(const void *b, size_t size, size_t n, FILE *f) { STREAMS(f, size_t, REAL(fwrite)(b, size, n, f)); }
size_t fwrite_unlocked(const void *b, size_t size, size_t n, FILE *f) { STREAMS(f, size_t, REAL(fwrite_unlocked)(b, size, n, f)); }
int fflush(FILE *f) {
  if (!f) return REAL(fflush)(f); // all streams: of files, LevelDB alone uses any, and flushes them one by one
  STREAMS(f, int, REAL(fflush)(f));
}
int fflush_unlocked(FILE *f) {
  if (!f) return REAL(fflush_unlocked)(f);
  STREAMS(f, int, REAL(fflush_unlocked)(f));
}
int fclose(FILE *f) { STREAMS(f, int, REAL(fclose)(f)); }

/**
 * To be called under the lock. Returns the error with which this sync is to fail, or 0. No sync fails beside a running sync of the same
 * file, which would report success for the same pages.
 */
static int requested_error(const char *path, const struct stat *s) {
  char request[PATH];
  int error, pattern;
  size_t dirty_bytes_min;
  ssize_t length = S_ISREG(s->st_mode) && is_below(path) ? readlink(failure, request, PATH - 1) : -1;
  if (length < 0) return 0;
  request[length] = 0;
  if (sscanf(request, "%d %zu %n", &error, &dirty_bytes_min, &pattern) != 2) give_up("cannot read the request for a failure");
  if (files[s->st_ino % FDS].syncs || files[s->st_ino % FDS].dirty_bytes < dirty_bytes_min) return 0;
  if (fnmatch(request + pattern, path + root_length + 1, FNM_PATHNAME | FNM_EXTMATCH)) return 0;
  return syscall(SYS_unlinkat, AT_FDCWD, failure, 0) ? 0 : error;
}

static int sync_file(int fd, int (*really)(int)) {
  struct stat s;
  char own[64], path[PATH];
  if (!is_watched(fd, &s)) return really(fd);
  snprintf(own, sizeof own, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(own, path, PATH - 1);
  path[length > 0 ? length : 0] = 0;
  pthread_mutex_lock(&lock);
  uint64_t began = now();
  int error = requested_error(path, &s);
  if (error) note((struct note){.kind = FAILED_SYNC, .inode = s.st_ino, .began = began}, path, NULL, NULL, 0);
  else files[s.st_ino % FDS].syncs++;
  files[s.st_ino % FDS].dirty_bytes = 0;
  pthread_mutex_unlock(&lock);
  if (error) {
    errno = error;
    return -1;
  }
  int result = really(fd);
  error = errno;
  if (sync_us) usleep(sync_us);
  pthread_mutex_lock(&lock);
  files[s.st_ino % FDS].syncs--;
  enum kind kind = result ? FAILED_SYNC : S_ISDIR(s.st_mode) ? SYNC_FOLDER : SYNC;
  note((struct note){.kind = kind, .inode = s.st_ino, .began = began}, kind == SYNC ? NULL : path, NULL, NULL, 0);
  pthread_mutex_unlock(&lock);
  errno = error;
  return result;
}
int fsync(int fd) { return sync_file(fd, REAL(fsync)); }
int fdatasync(int fd) { return sync_file(fd, REAL(fdatasync)); }

// ---- Names

#define NAMES(name, what, target, call) \
  char path[PATH]; \
  if (!root_length) return call; \
  whole(name, path); \
  if (!is_below(path)) return call; \
  LOCKED(int, result, call, if (!result) note((struct note){.kind = what}, path, target, NULL, 0))
int unlink(const char *name) { NAMES(name, UNLINK, NULL, REAL(unlink)(name)); }
int rmdir(const char *name) { NAMES(name, RMDIR, NULL, REAL(rmdir)(name)); }
int mkdir(const char *name, mode_t mode) { NAMES(name, MKDIR, NULL, REAL(mkdir)(name, mode)); }
int remove(const char *name) {
  struct stat s;
  return !lstat(name, &s) && S_ISDIR(s.st_mode) ? rmdir(name) : unlink(name);
}
int unlinkat(int folder, const char *name, int flags) {
  char all[PATH];
  whole_at(folder, name, all);
  NAMES(all, flags & AT_REMOVEDIR ? RMDIR : UNLINK, NULL, REAL(unlinkat)(folder, name, flags));
}
int rename(const char *from, const char *to) {
  char target[PATH];
  whole(to, target);
  NAMES(from, RENAME, target, REAL(rename)(from, to));
}
int linkat(int from_folder, const char *from, int to_folder, const char *to, int flags) {
  char source[PATH], target[PATH];
  whole_at(from_folder, from, source);
  whole_at(to_folder, to, target);
  NAMES(source, LINK, target, REAL(linkat)(from_folder, from, to_folder, to, flags));
}
int link(const char *from, const char *to) { return linkat(AT_FDCWD, from, AT_FDCWD, to, 0); }
