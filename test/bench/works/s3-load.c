// A load on an S3 endpoint that costs so little itself that the server is what is measured: one thread and one kept-alive connection each,
// with SigV4. s3-requests.ts compiles it. With -DTLS it speaks HTTPS, and trusts the authority in SSL_CERT_FILE.
//   cc -O2 -pthread -o s3-load s3-load.c [-DTLS -lssl -lcrypto]
//   AWS_ACCESS_KEY_ID=K AWS_SECRET_ACCESS_KEY=S AWS_REGION=R s3-load HOST PORT BUCKET PREFIX VERB BYTES CONNECTIONS SECONDS KEYS
// If SECONDS is 0, it visits each of the keys 0 to KEYS-1 once. Otherwise get, head and list choose keys at random for that time, and put and
// delete end after it at the latest. The verb list fetches the 1,000 keys that follow. The verb put reads its payloads from standard input,
// as `payloads` in s3-requests.ts describes. The verb folders lists the top level of a bucket, which must hold KEYS folders and no object.
// The verb range reads BYTES bytes at random offsets of the object PREFIX, which has KEYS bytes.
// Prints {"ops":N,"seconds":S,"errors":N}, and exits with 1 if there were errors.
#define _GNU_SOURCE
#include <netdb.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>
#ifdef TLS
#include <openssl/ssl.h>
#endif

// --- SHA-256 and HMAC ---

typedef struct {
  uint32_t state[8];
  uint64_t length;
  uint8_t block[64];
} Sha256;

static const uint32_t INITIAL[8] = {0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19};
static const uint32_t ROUND[64] = {
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5, 0xd807aa98, 0x12835b01, 0x243185be,
    0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174, 0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa,
    0x5cb0a9dc, 0x76f988da, 0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967, 0x27b70a85,
    0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85, 0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3,
    0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070, 0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f,
    0x682e6ff3, 0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2};

static uint32_t rotate(uint32_t x, int n) { return x >> n | x << (32 - n); }

static void compress(uint32_t state[8], const uint8_t *block) {
  uint32_t w[64], s[8];
  for (int i = 0; i < 16; i++)
    w[i] = (uint32_t)block[4 * i] << 24 | (uint32_t)block[4 * i + 1] << 16 | (uint32_t)block[4 * i + 2] << 8 | block[4 * i + 3];
  for (int i = 16; i < 64; i++) {
    uint32_t low = rotate(w[i - 15], 7) ^ rotate(w[i - 15], 18) ^ w[i - 15] >> 3;
    uint32_t high = rotate(w[i - 2], 17) ^ rotate(w[i - 2], 19) ^ w[i - 2] >> 10;
    w[i] = w[i - 16] + low + w[i - 7] + high;
  }
  memcpy(s, state, sizeof s);
#pragma GCC unroll 64
  for (int i = 0; i < 64; i++) {
    uint32_t choice = (s[4] & s[5]) ^ (~s[4] & s[6]);
    uint32_t majority = (s[0] & s[1]) ^ (s[0] & s[2]) ^ (s[1] & s[2]);
    uint32_t first = s[7] + (rotate(s[4], 6) ^ rotate(s[4], 11) ^ rotate(s[4], 25)) + choice + ROUND[i] + w[i];
    uint32_t second = (rotate(s[0], 2) ^ rotate(s[0], 13) ^ rotate(s[0], 22)) + majority;
#pragma GCC unroll 7
    for (int j = 7; j > 0; j--) s[j] = s[j - 1];
    s[4] += first;
    s[0] = first + second;
  }
  for (int i = 0; i < 8; i++) state[i] += s[i];
}

static void sha_begin(Sha256 *sha) {
  memcpy(sha->state, INITIAL, sizeof INITIAL);
  sha->length = 0;
}

static void sha_add(Sha256 *sha, const void *data, size_t length) {
  const uint8_t *at = data;
  while (length > 0) {
    size_t filled = sha->length % 64, some = length < 64 - filled ? length : 64 - filled;
    memcpy(sha->block + filled, at, some);
    sha->length += some;
    at += some;
    length -= some;
    if (sha->length % 64 == 0) compress(sha->state, sha->block);
  }
}

static void sha_end(Sha256 *sha, uint8_t out[32]) {
  uint64_t bits = sha->length * 8;
  uint8_t tail[72] = {0x80};
  size_t zeros = (119 - sha->length % 64) % 64 + 1;
  for (int i = 0; i < 8; i++) tail[zeros + i] = (uint8_t)(bits >> (56 - 8 * i));
  sha_add(sha, tail, zeros + 8);
  for (int i = 0; i < 32; i++) out[i] = (uint8_t)(sha->state[i / 4] >> (24 - 8 * (i % 4)));
}

static void to_hex(const uint8_t hash[32], char out[65]) {
  for (int i = 0; i < 64; i++) out[i] = "0123456789abcdef"[hash[i / 2] >> (i % 2 ? 0 : 4) & 15];
  out[64] = 0;
}

static void sha_hex(const void *data, size_t length, char out[65]) {
  Sha256 sha;
  uint8_t hash[32];
  sha_begin(&sha);
  sha_add(&sha, data, length);
  sha_end(&sha, hash);
  to_hex(hash, out);
}

/** `out` may be the key. */
static void hmac(const void *key, size_t key_length, const char *text, uint8_t out[32]) {
  uint8_t inner[64] = {0}, outer[64];
  Sha256 sha;
  if (key_length > 64) {
    sha_begin(&sha);
    sha_add(&sha, key, key_length);
    sha_end(&sha, inner);
  } else {
    memcpy(inner, key, key_length);
  }
  for (int i = 0; i < 64; i++) {
    outer[i] = inner[i] ^ 0x5c;
    inner[i] ^= 0x36;
  }
  sha_begin(&sha);
  sha_add(&sha, inner, 64);
  sha_add(&sha, text, strlen(text));
  sha_end(&sha, out);
  sha_begin(&sha);
  sha_add(&sha, outer, 64);
  sha_add(&sha, out, 32);
  sha_end(&sha, out);
}

// --- the load ---

static const char *bucket, *prefix, *access_key, *secret_key, *region;
static char host_header[300];
static struct addrinfo *address;
static enum { PUT, GET, HEAD, LIST, DELETE, FOLDERS, RANGE, NO_VERB } verb;
static const char *const VERBS[] = {"put", "get", "head", "list", "delete", "folders", "range"};
static const char *const METHODS[] = {"PUT", "GET", "HEAD", "GET", "DELETE", "GET", "GET"};
static char *payloads;
static size_t payload_bytes;
static char empty_hash[65];
static long keys;
static double seconds, deadline;
static atomic_long issued, done, failed;

enum { RECEIVE_BYTES = 8192, HEAD_BYTES = 4096, PAGE_BYTES = 2 << 20, PAGE_KEYS = 1000 };

#ifdef TLS
enum { RECORD_BYTES = 16384, READ_AHEAD_BYTES = 256 << 10 };
static SSL_CTX *context;
static _Thread_local SSL *session;

static void prepare_transport(void) {
  context = SSL_CTX_new(TLS_client_method());
  SSL_CTX_set_default_verify_file(context);
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER, NULL);
  SSL_CTX_set_read_ahead(context, 1);
  SSL_CTX_set_default_read_buffer_len(context, READ_AHEAD_BYTES);
}

static int shake_hands(int fd) {
  SSL_free(session);
  session = SSL_new(context);
  return SSL_set_fd(session, fd) == 1 && SSL_connect(session) == 1;
}

static ssize_t take(int fd, char *buffer, size_t bytes) {
  (void)fd;
  return SSL_read(session, buffer, (int)bytes);
}

static ssize_t give(int fd, struct iovec *parts, int count) {
  (void)fd, (void)count;
  int sent = SSL_write(session, parts->iov_base, (int)parts->iov_len);
  return sent > 0 ? sent : -1;
}

static ssize_t skip(int fd, char *buffer, size_t bytes) { return take(fd, buffer, bytes < RECORD_BYTES ? bytes : RECORD_BYTES); }
#else
static void prepare_transport(void) {}
static int shake_hands(int fd) { return fd >= 0; }
static ssize_t take(int fd, char *buffer, size_t bytes) { return recv(fd, buffer, bytes, 0); }
static ssize_t give(int fd, struct iovec *parts, int count) { return writev(fd, parts, count); }

/** Linux drops what TCP has received with MSG_TRUNC, and copies nothing: so it needs no buffer. */
static ssize_t skip(int fd, char *buffer, size_t bytes) {
#ifdef __linux__
  (void)buffer;
  return recv(fd, NULL, bytes, MSG_TRUNC | MSG_WAITALL);
#else
  return recv(fd, buffer, bytes < RECEIVE_BYTES ? bytes : RECEIVE_BYTES, 0);
#endif
}
#endif

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return (double)time.tv_sec + (double)time.tv_nsec / 1e9;
}

static int dial(void) {
  int fd = socket(address->ai_family, SOCK_STREAM, 0), on = 1;
  struct timeval patience = {60, 0};
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
  if (connect(fd, address->ai_addr, address->ai_addrlen) == 0 && shake_hands(fd)) return fd;
  close(fd);
  return -1;
}

/** What all signatures of one second share. */
typedef struct {
  time_t second;
  char stamp[17], scope[100];
  uint8_t key[32];
} Signer;

static void renew(Signer *signer) {
  time_t second = time(NULL);
  if (second == signer->second) return;
  signer->second = second;
  char day[9], secret[128];
  struct tm utc;
  gmtime_r(&second, &utc);
  strftime(signer->stamp, sizeof signer->stamp, "%Y%m%dT%H%M%SZ", &utc);
  strftime(day, sizeof day, "%Y%m%d", &utc);
  snprintf(signer->scope, sizeof signer->scope, "%s/%s/s3/aws4_request", day, region);
  int length = snprintf(secret, sizeof secret, "AWS4%s", secret_key);
  hmac(secret, (size_t)length, day, signer->key);
  hmac(signer->key, 32, region, signer->key);
  hmac(signer->key, 32, "s3", signer->key);
  hmac(signer->key, 32, "aws4_request", signer->key);
}

/** `fields` are further lines of the head, which are not signed. @returns the length of the request's head. */
static int sign(Signer *signer, char *head, const char *path, const char *query, const char *fields, const char *payload_hash) {
  renew(signer);
  const char *stamp = signer->stamp, *scope = signer->scope;
  char text[1024], hash[65];
  uint8_t signature[32];
  const char *names = "host;x-amz-content-sha256;x-amz-date";
  int length = snprintf(text, sizeof text, "%s\n%s\n%s\nhost:%s\nx-amz-content-sha256:%.64s\nx-amz-date:%s\n\n%s\n%.64s", METHODS[verb], path,
                        query, host_header, payload_hash, stamp, names, payload_hash);
  sha_hex(text, (size_t)length, hash);
  snprintf(text, sizeof text, "AWS4-HMAC-SHA256\n%s\n%s\n%s", stamp, scope, hash);
  hmac(signer->key, 32, text, signature);
  to_hex(signature, hash);
  return snprintf(head, HEAD_BYTES,
                  "%s %s%s%s HTTP/1.1\r\nHost: %s\r\nContent-Length: %zu\r\nx-amz-date: %s\r\nx-amz-content-sha256: %.64s\r\n"
                  "Authorization: AWS4-HMAC-SHA256 Credential=%s/%s, SignedHeaders=%s, Signature=%s\r\n%s\r\n",
                  METHODS[verb], path, *query ? "?" : "", query, host_header, verb == PUT ? payload_bytes : 0, stamp, payload_hash, access_key,
                  scope, names, hash, fields);
}

static int send_all(int fd, struct iovec *parts, int count) {
  while (count > 0) {
    ssize_t sent = give(fd, parts, count);
    if (sent < 0) return -1;
    for (; count > 0 && (size_t)sent >= parts->iov_len; parts++, count--) sent -= (ssize_t)parts->iov_len;
    if (count > 0) {
      parts->iov_base = (char *)parts->iov_base + sent;
      parts->iov_len -= (size_t)sent;
    }
  }
  return 0;
}

/** Joins the chunks of a complete body in place. @returns the new length. */
static size_t join_chunks(char *body, size_t bytes) {
  char *to = body, *from = body, *end = body + bytes;
  for (size_t size; (size = strtoul(from, &from, 16)) > 0 && size + 4 <= (size_t)(end - from); from += size + 4, to += size)
    memmove(to, from + 2, size);
  return (size_t)(to - body);
}

static long occurrences(const char *text, const char *part) {
  long found = 0;
  for (const char *at = text; (at = strstr(at, part)); at++) found++;
  return found;
}

/** Reads the rest of a listing, of which `got` bytes have arrived, and counts its entries. A `length` of 0 means that it is chunked. */
static const char *receive_page(int fd, char *body, size_t got, size_t length) {
  while (length > 0 ? got < length : got < 7 || memcmp(body + got - 7, "\r\n0\r\n\r\n", 7) != 0) {
    ssize_t some = take(fd, body + got, PAGE_BYTES - got);
    if (some <= 0) return "the connection ended within a listing";
    got += (size_t)some;
  }
  body[length > 0 ? got : join_chunks(body, got)] = 0;
  if (verb == LIST) return occurrences(body, "<Key>") == PAGE_KEYS ? NULL : "the page is not full";
  return occurrences(body, "<CommonPrefixes>") == keys && occurrences(body, "<Key>") == 0 ? NULL : "the listing has other entries";
}

/** Reads one answer to its end, and sets `is_last` if the server closes the connection after it. @returns NULL when it was a good one, else what was wrong. */
static const char *receive(int fd, char *buffer, long key, int *is_last) {
  size_t have = 0;
  char *body;
  for (buffer[0] = 0; !(body = strstr(buffer, "\r\n\r\n")); buffer[have] = 0) {
    ssize_t got = have < RECEIVE_BYTES ? take(fd, buffer + have, RECEIVE_BYTES - have) : 0;
    if (got <= 0) return "the connection ended";
    have += (size_t)got;
  }
  body += 4;
  int status = atoi(buffer + 9);
  if (status < 200 || status > 299) return buffer;
  char first = *body;
  *body = 0;
  const char *field = strcasestr(buffer, "\r\ncontent-length:");
  size_t length = field ? strtoul(field + 17, NULL, 10) : 0, got = have - (size_t)(body - buffer);
  *is_last = strcasestr(buffer, "\r\nconnection: close") != NULL;
  const char *range = verb == RANGE ? strcasestr(buffer, "\r\ncontent-range: bytes ") : NULL;
  if (verb == RANGE && (status != 206 || !range || atol(range + 23) != key)) return "the answer is not the requested range";
  *body = first;
  if (verb == LIST || verb == FOLDERS) return receive_page(fd, body, got, length);
  if ((verb == GET || verb == HEAD || verb == RANGE) && length != payload_bytes) return "the object has another length";
  if (verb == HEAD) return NULL;
  while (got < length) {
    ssize_t some = skip(fd, buffer, length - got);
    if (some <= 0) return "the connection ended within an object";
    got += (size_t)some;
  }
  return NULL;
}

static void *work(void *seed) {
  char *buffer = malloc(RECEIVE_BYTES + PAGE_BYTES + 1), head[HEAD_BYTES];
  unsigned random = (unsigned)(uintptr_t)seed + 1024u * (unsigned)getpid();
  Signer signer = {0};
  int fd = -1;
  for (;;) {
    long turn = atomic_fetch_add(&issued, 1);
    int visits_each_key = verb == PUT || verb == DELETE || seconds == 0;
    if ((visits_each_key && turn >= keys) || (seconds > 0 && now() >= deadline)) break;
    long span = verb == LIST ? PAGE_KEYS : verb == RANGE ? (long)payload_bytes : 0;
    long choices = keys > span ? keys - span : 1;
    long key = visits_each_key ? turn : rand_r(&random) % choices;
    char path[200], query[300] = "", fields[100] = "";
    if (verb == LIST) {
      snprintf(path, sizeof path, "/%s", bucket);
      int length = snprintf(query, sizeof query, "list-type=2&max-keys=%d&prefix=%.100s", PAGE_KEYS, prefix);
      if (key > 0) snprintf(query + length, sizeof query - (size_t)length, "&start-after=%.100s%07ld", prefix, key);
    } else if (verb == FOLDERS) {
      snprintf(path, sizeof path, "/%s", bucket);
      strcpy(query, "delimiter=%2F&list-type=2");
    } else if (verb == RANGE) {
      snprintf(path, sizeof path, "/%s/%s", bucket, prefix);
      snprintf(fields, sizeof fields, "Range: bytes=%ld-%ld\r\n", key, key + span - 1);
    } else {
      snprintf(path, sizeof path, "/%s/%s%07ld", bucket, prefix, key);
    }
    const char *hash = verb == PUT ? payloads + payload_bytes + keys + 64 * key : empty_hash;
    struct iovec parts[2] = {{head, (size_t)sign(&signer, head, path, query, fields, hash)},
                             {verb == PUT ? payloads + key : NULL, payload_bytes}};
    if (fd < 0) fd = dial();
    int is_last = 0;
    const char *wrong = fd < 0 || send_all(fd, parts, verb == PUT ? 2 : 1) < 0 ? "no connection" : receive(fd, buffer, key, &is_last);
    if (fd >= 0 && (wrong || is_last)) {
      close(fd);
      fd = -1;
    }
    if (!wrong) {
      atomic_fetch_add(&done, 1);
      continue;
    }
    if (atomic_fetch_add(&failed, 1) == 0) fprintf(stderr, "%s %s: %.500s\n", VERBS[verb], path, wrong);
    usleep(10000);
  }
  if (fd >= 0) close(fd);
  free(buffer);
  return NULL;
}

static const char *from_environment(const char *name) {
  const char *value = getenv(name);
  if (value && strlen(value) <= 100) return value;
  fprintf(stderr, "%s must be set, to at most 100 characters\n", name);
  exit(2);
}

int main(int count, char **argument) {
  if (count != 10) {
    fprintf(stderr, "usage: s3-load HOST PORT BUCKET PREFIX put|get|head|list|delete|folders|range BYTES CONNECTIONS SECONDS KEYS\n");
    return 2;
  }
  access_key = from_environment("AWS_ACCESS_KEY_ID");
  secret_key = from_environment("AWS_SECRET_ACCESS_KEY");
  region = from_environment("AWS_REGION");
  bucket = argument[3];
  prefix = argument[4];
  while (verb < NO_VERB && strcmp(VERBS[verb], argument[5]) != 0) verb++;
  payload_bytes = strtoul(argument[6], NULL, 10);
  int connections = atoi(argument[7]);
  keys = atol(argument[9]);
  snprintf(host_header, sizeof host_header, "%s:%s", argument[1], argument[2]);
  struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
  if (verb == NO_VERB || connections < 1 || connections > 1024 || keys < 1 || getaddrinfo(argument[1], argument[2], &hints, &address) != 0) {
    fprintf(stderr, "cannot %s at %s with %d connections and %ld keys\n", argument[5], host_header, connections, keys);
    return 2;
  }
  signal(SIGPIPE, SIG_IGN);
  prepare_transport();
  sha_hex("", 0, empty_hash);
  if (verb == PUT) {
    size_t bytes = payload_bytes + 65 * (size_t)keys;
    payloads = malloc(bytes);
    if (fread(payloads, 1, bytes, stdin) != bytes) {
      fprintf(stderr, "put needs %zu bytes on standard input\n", bytes);
      return 2;
    }
  }

  pthread_t threads[1024];
  double began = now();
  seconds = atof(argument[8]);
  deadline = began + seconds;
  for (long i = 0; i < connections; i++) pthread_create(&threads[i], NULL, work, (void *)(uintptr_t)(i + 1));
  for (int i = 0; i < connections; i++) pthread_join(threads[i], NULL);
  printf("{\"ops\":%ld,\"seconds\":%.6f,\"errors\":%ld}\n", (long)done, now() - began, (long)failed);
  return failed > 0;
}
