// Adds the sizes of a process's copies to a counter in the file $COUNT_COPIES_FILE. Load it with LD_PRELOAD.
// The .NET runtime calls the C library for copies of more than 2 KiB. Smaller ones, and the kernel's, are not counted.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>

static void *(*move)(void *, const void *, size_t);
static size_t *copied;

__attribute__((constructor)) static void map_counter(void)
{
    int file = open(getenv("COUNT_COPIES_FILE"), O_RDWR | O_CLOEXEC);
    copied = mmap(NULL, sizeof *copied, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (copied == MAP_FAILED) {
        abort();
    }
}

void *memmove(void *target, const void *source, size_t size)
{
    if (move == NULL) {
        move = dlsym(RTLD_NEXT, "memmove");
    }

    if (copied != NULL) {
        __atomic_fetch_add(copied, size, __ATOMIC_RELAXED);
    }

    return move(target, source, size);
}

void *memcpy(void *target, const void *source, size_t size)
{
    return memmove(target, source, size);
}
