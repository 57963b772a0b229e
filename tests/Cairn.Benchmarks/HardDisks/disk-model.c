// Models a hard disk of 7,200 rpm as a FUSE file, which a loop device turns into a block device.
//
//   disk-model IMAGE MOUNT-POINT serial|queued
//
// The mount point is a file. The line "fast" on standard input turns all delays off, and "slow" turns them on. Any line
// is answered with the counts so far: reads, bytes read, writes, flushes, and microseconds of disk time. The model
// exits at the end of its input. docs/performance.md explains the costs.
#define FUSE_USE_VERSION 35
#include <errno.h>
#include <fcntl.h>
#include <fuse3/fuse_lowlevel.h>
#include <math.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/queue.h>
#include <time.h>
#include <unistd.h>

enum {
    READ_SEEK_US = 8000,
    WRITE_SEEK_US = 3000,
    FLUSH_US = 8000,
    BYTES_PER_US = 200,
    TRACK_BYTES = 1 << 20,
    READ_AHEAD_BYTES = 256 << 10,
    CACHE_SEGMENTS = 64,
    QUEUE_DEPTH = 32,
    MAX_OVERTAKEN = 32,
    MAX_OVERSLEPT_US = 1000,
};

enum kind { READ, WRITE, FLUSH };

struct request {
    fuse_req_t call;
    enum kind kind;
    off_t offset;
    off_t length;
    int overtaken;
    TAILQ_ENTRY(request) link;
};

static int image;
static off_t image_bytes;
static const char *content;
static bool is_queued;

// The lock protects everything below it.
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t arrived = PTHREAD_COND_INITIALIZER;
static TAILQ_HEAD(, request) queue = TAILQ_HEAD_INITIALIZER(queue);
static int waiting;
static bool is_slow;
static bool is_dirty;
static off_t head;
static off_t segments[CACHE_SEGMENTS];
static int next_segment;
static long long operations[3];
static long long bytes_read;
static long long disk_us;

static bool is_ahead(const struct request *request) {
    return request->offset >= head && request->offset - head <= TRACK_BYTES;
}

static bool is_cached(const struct request *request) {
    for (int i = 0; is_queued && request->kind == READ && i < CACHE_SEGMENTS; i++) {
        if (request->offset >= segments[i] && request->offset + request->length <= segments[i] + READ_AHEAD_BYTES) {
            return true;
        }
    }
    return false;
}

// Prefers a request that needs no seek. As in SATA, nothing overtakes a flush.
static struct request *choose(void) {
    struct request *oldest = TAILQ_FIRST(&queue);
    if (!is_queued || oldest->overtaken == MAX_OVERTAKEN) {
        return oldest;
    }
    for (struct request *next = oldest; next != NULL && next->kind != FLUSH; next = TAILQ_NEXT(next, link)) {
        if (is_ahead(next) || is_cached(next)) {
            oldest->overtaken++;
            return next;
        }
    }
    return oldest;
}

// The more reads wait, the closer is the nearest one. The cost of a write already assumes that the cache sorts them.
static long long seek(const struct request *request) {
    if (is_ahead(request)) {
        return (request->offset - head) / BYTES_PER_US;
    }
    if (request->kind == WRITE) {
        return WRITE_SEEK_US;
    }
    return is_queued ? llround(READ_SEEK_US / (1 + log2(waiting) / 10)) : READ_SEEK_US;
}

// Returns the disk time in microseconds.
static long long perform(const struct request *request) {
    operations[request->kind]++;
    if (request->kind == FLUSH) {
        long long cost = is_dirty ? FLUSH_US : 0;
        is_dirty = false;
        return cost;
    }
    long long cost = request->length / BYTES_PER_US;
    if (!is_cached(request)) {
        cost += seek(request);
        head = request->offset + request->length;
        if (request->kind == READ) {
            segments[next_segment] = head;
            next_segment = (next_segment + 1) % CACHE_SEGMENTS;
        }
    }
    if (request->kind == READ) {
        bytes_read += request->length;
    } else {
        is_dirty = true;
    }
    return cost;
}

// A sleep that ends a little late shortens the next one, so that a busy disk keeps its rate.
static void pass_time(long long microseconds) {
    static long long deadline;
    struct timespec clock;
    clock_gettime(CLOCK_MONOTONIC, &clock);
    long long now = clock.tv_sec * 1000000LL + clock.tv_nsec / 1000;
    deadline = (now - deadline < MAX_OVERSLEPT_US ? deadline : now) + microseconds;
    clock = (struct timespec){.tv_sec = deadline / 1000000, .tv_nsec = deadline % 1000000 * 1000};
    clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &clock, NULL);
}

static void answer(const struct request *request) {
    if (request->kind == READ) {
        fuse_reply_buf(request->call, content + request->offset, request->length);
    } else if (request->kind == WRITE) {
        fuse_reply_write(request->call, request->length);
    } else {
        fuse_reply_err(request->call, 0);
    }
}

static void *serve_requests(void *unused) {
    while (true) {
        pthread_mutex_lock(&lock);
        while (waiting == 0) {
            pthread_cond_wait(&arrived, &lock);
        }
        struct request *request = choose();
        long long cost = perform(request);
        disk_us += cost;
        TAILQ_REMOVE(&queue, request, link);
        waiting--;
        pthread_mutex_unlock(&lock);
        pass_time(cost);
        answer(request);
        free(request);
    }
    return NULL;
}

static void *serve_commands(void *unused) {
    char line[16];
    while (fgets(line, sizeof line, stdin) != NULL) {
        pthread_mutex_lock(&lock);
        if (strcmp(line, "slow\n") == 0) {
            is_slow = true;
        } else if (strcmp(line, "fast\n") == 0) {
            is_slow = false;
        }
        printf("%lld %lld %lld %lld %lld\n",
               operations[READ], bytes_read, operations[WRITE], operations[FLUSH], disk_us);
        pthread_mutex_unlock(&lock);
        fflush(stdout);
    }
    _exit(0);
}

static void submit(fuse_req_t call, enum kind kind, off_t offset, off_t length) {
    struct request *request = malloc(sizeof *request);
    if (request == NULL) {
        abort();
    }
    *request = (struct request){.call = call, .kind = kind, .offset = offset, .length = length};
    pthread_mutex_lock(&lock);
    if (is_slow) {
        TAILQ_INSERT_TAIL(&queue, request, link);
        waiting++;
        pthread_cond_signal(&arrived);
    } else {
        answer(request);
        free(request);
    }
    pthread_mutex_unlock(&lock);
}

static void on_init(void *unused, struct fuse_conn_info *connection) {
    connection->max_background = QUEUE_DEPTH;
}

static void on_getattr(fuse_req_t call, fuse_ino_t inode, struct fuse_file_info *file) {
    struct stat status = {.st_ino = inode, .st_mode = S_IFREG | 0600, .st_nlink = 1, .st_size = image_bytes};
    fuse_reply_attr(call, &status, 3600);
}

static void on_open(fuse_req_t call, fuse_ino_t inode, struct fuse_file_info *file) {
    file->direct_io = 1;
    fuse_reply_open(call, file);
}

static void on_read(fuse_req_t call, fuse_ino_t inode, size_t length, off_t offset, struct fuse_file_info *file) {
    submit(call, READ, offset, length);
}

static void on_write(
    fuse_req_t call, fuse_ino_t inode, const char *bytes, size_t length, off_t offset, struct fuse_file_info *file) {
    if (pwrite(image, bytes, length, offset) == (ssize_t)length) {
        submit(call, WRITE, offset, length);
    } else {
        fuse_reply_err(call, EIO);
    }
}

static void on_fsync(fuse_req_t call, fuse_ino_t inode, int is_data_only, struct fuse_file_info *file) {
    submit(call, FLUSH, 0, 0);
}

int main(int count, char **arguments) {
    if (count != 4) {
        fputs("Usage: disk-model IMAGE MOUNT-POINT serial|queued\n", stderr);
        return 2;
    }
    is_queued = strcmp(arguments[3], "queued") == 0;
    image = open(arguments[1], O_RDWR);
    image_bytes = lseek(image, 0, SEEK_END);
    content = mmap(NULL, image_bytes, PROT_READ, MAP_SHARED, image, 0);
    if (content == MAP_FAILED) {
        perror(arguments[1]);
        return 1;
    }
    struct fuse_lowlevel_ops handlers = {
        .init = on_init, .getattr = on_getattr, .open = on_open, .read = on_read, .write = on_write, .fsync = on_fsync};
    struct fuse_args options = FUSE_ARGS_INIT(1, arguments);
    struct fuse_session *session = fuse_session_new(&options, &handlers, sizeof handlers, NULL);
    if (session == NULL || fuse_session_mount(session, arguments[2]) != 0) {
        return 1;
    }
    pthread_t thread;
    pthread_create(&thread, NULL, serve_requests, NULL);
    pthread_create(&thread, NULL, serve_commands, NULL);
    return fuse_session_loop(session);
}
