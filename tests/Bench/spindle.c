/* spindle IMAGE MOUNTPOINT: a model of a 7,200 rpm disk. It shows IMAGE as the file "disk", for a loop device.
   A read waits for a seek unless it continues one of the last streams. Writes go to the drive's cache. Each separate run of them costs a
   shorter seek, because the drive sorts them. A flush waits until the arm has done its work.
   It models time only, and loses nothing. SIGUSR1 turns the delays off.
   The host's own disk can hold it up for seconds. That looks like a pause of the product, so it is reported at the end. */
#define FUSE_USE_VERSION 35
#include <errno.h>
#include <fcntl.h>
#include <fuse.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static const double read_seek = 0.010, write_seek = 0.005, bytes_a_second = 180e6;
/* A read is answered so much early, so that the time until the next request does not lower the transfer rate. */
static const double read_ahead = 0.0005;
static const double stall_min = 0.2;
enum { near = 512 << 10, cache_bytes = 32 << 20, cache_runs = 64, streams = 4 };

static int image, runs, stalls;
static unsigned oldest_stream;
static off_t run_end[cache_runs], stream_end[streams], dirty;
static double free_at, longest_stall;
static volatile sig_atomic_t is_fast;

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec + time.tv_nsec / 1e9;
}

static void add_work(double seconds) {
  double time = now();
  free_at = is_fast ? time : (free_at > time ? free_at : time) + seconds;
}

static void wait_until_left(double seconds) {
  double wait = free_at - seconds - now();
  if (wait > 0) usleep(wait * 1e6);
}

static void note_stall(double began) {
  double took = now() - began;
  stalls += took > stall_min;
  if (took > longest_stall) longest_stall = took;
}

static int find_near(const off_t *ends, int count, off_t at) {
  for (int i = count - 1; i >= 0; i--)
    if (llabs(ends[i] - at) <= near) return i;
  return -1;
}

static int on_read(const char *path, char *bytes, size_t size, off_t at, struct fuse_file_info *file) {
  int stream = find_near(stream_end, streams, at);
  add_work((stream < 0 ? read_seek : 0) + size / bytes_a_second);
  stream_end[stream < 0 ? oldest_stream++ % streams : stream] = at + size;
  double began = now();
  int done = pread(image, bytes, size, at);
  if (done < 0) return -errno;
  note_stall(began);
  wait_until_left(read_ahead);
  return done;
}

static int on_write(const char *path, const char *bytes, size_t size, off_t at, struct fuse_file_info *file) {
  if (runs == cache_runs || dirty > cache_bytes) runs = dirty = 0;
  int run = find_near(run_end, runs, at);
  add_work((run < 0 ? write_seek : 0) + size / bytes_a_second);
  run_end[run < 0 ? runs++ : run] = at + size;
  dirty += size;
  double began = now();
  int done = pwrite(image, bytes, size, at);
  if (done < 0) return -errno;
  note_stall(began);
  wait_until_left(cache_bytes / bytes_a_second);
  return done;
}

static int on_flush(const char *path, int data_only, struct fuse_file_info *file) {
  wait_until_left(0);
  runs = dirty = 0;
  return 0;
}

static int on_open(const char *path, struct fuse_file_info *file) {
  file->direct_io = 1;
  return 0;
}

static int on_stat(const char *path, struct stat *status, struct fuse_file_info *file) {
  if (!strcmp(path, "/disk")) return fstat(image, status) ? -errno : 0;
  status->st_mode = S_IFDIR | 0700;
  return strcmp(path, "/") ? -ENOENT : 0;
}

static void on_signal(int number) { is_fast = 1; }

int main(int count, char **words) {
  if (count != 3) return 2;
  if ((image = open(words[1], O_RDWR)) < 0) {
    perror(words[1]);
    return 1;
  }
  signal(SIGUSR1, on_signal);
  struct fuse_operations operations = {.getattr = on_stat, .open = on_open, .read = on_read, .write = on_write, .fsync = on_flush};
  /* One thread, as there is one arm. */
  char *options[] = {words[0], "-f", "-s", words[2]};
  int code = fuse_main(4, options, &operations, NULL);
  if (stalls > 0)
    fprintf(stderr, "bench: the host held up a model disk %d times, for up to %.1f s. For pauses, use a BENCH_DIR on tmpfs\n", stalls,
            longest_stall);
  return code;
}
