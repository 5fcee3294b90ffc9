#if !defined(_WIN32)
#define _GNU_SOURCE
#define _DARWIN_C_SOURCE
#include "system.h"
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#if defined(__linux__)
#include <elf.h>
#endif
#if defined(__GLIBC__)
#include <malloc.h>
#endif

const char *system_error(void) { return strerror(errno); }

/* ---- libraries ---- */

static const char *damage;

#if defined(__linux__)
/* The table at the end of a library lies within the file. The system would load half a library,
   and end this process as soon as the other half is looked for. */
static bool is_whole(const char *path) {
    Elf64_Ehdr head;
    struct stat status;
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) return true; /* whoever opens it next says why */
    bool read_all = read(file, &head, sizeof head) == sizeof head && fstat(file, &status) == 0;
    close(file);
    uint64_t end = read_all ? head.e_shoff + (uint64_t)head.e_shentsize * head.e_shnum : 0;
    return read_all && end <= (uint64_t)status.st_size;
}
#else
static bool is_whole(const char *path) { return path != NULL; } /* the system looks itself */
#endif

void *library_open(const char *path) {
    damage = is_whole(path) ? NULL : "it is damaged";
    return damage ? NULL : dlopen(path, RTLD_NOW | RTLD_LOCAL);
}
void *library_find(void *library, const char *name) { return dlsym(library, name); }
const char *library_error(void) { return damage ? damage : dlerror(); }

/* ---- the thread ---- */

struct thread {
    pthread_t id;
    void (*function)(void *);
    void *argument;
    int end[2]; /* a pipe that is closed at the end */
    bool ended, apart;
    int orders[2]; /* to one that is apart: a pipe for whether it is to stand still */
};
static volatile sig_atomic_t paused;

static void stand_still(int number) {
    (void)number;
    int before = errno;
    sigset_t none;
    sigemptyset(&none);
    while (paused) sigsuspend(&none);
    errno = before;
}

static void *run(void *data) {
    thread *one = data;
    one->function(one->argument);
    close(one->end[1]);
    return NULL;
}

thread *thread_start(void (*function)(void *), void *argument, size_t stack) {
    struct sigaction action = {.sa_handler = stand_still, .sa_flags = SA_RESTART};
    pthread_attr_t attributes;
    thread *one = calloc(1, sizeof *one);
    if (!one || pipe(one->end) || sigaction(SIGUSR2, &action, NULL)) return NULL;
    one->function = function;
    one->argument = argument;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, stack);
    return pthread_create(&one->id, &attributes, run, one) == 0 ? one : NULL;
}

bool thread_ended(thread *one, int milliseconds) {
    struct pollfd end = {.fd = one->end[0], .events = POLLIN};
    if (!one->ended) one->ended = poll(&end, 1, milliseconds) > 0;
    return one->ended;
}

static void set_paused(thread *one, bool still) {
    paused = still;
    if (thread_ended(one, 0)) return;
    if (!one->apart) pthread_kill(one->id, SIGUSR2);
    else if (write(one->orders[1], &still, sizeof still) < 0) one->ended = true;
}
void thread_pause(thread *one) { set_paused(one, true); }
void thread_resume(thread *one) { set_paused(one, false); }

/* Until the thread has ended, or whoever gives the orders. */
static void obey(int orders, thread *one) {
    struct pollfd news[] = {{.fd = orders, .events = POLLIN}, {.fd = one->end[0], .events = POLLIN}};
    bool still;
    while (poll(news, 2, -1) > 0 && !news[1].revents && read(orders, &still, sizeof still) > 0)
        set_paused(one, still);
}

thread *thread_apart(void (*function)(void *), size_t stack) {
    static thread one = {.apart = true};
    if (pipe(one.end) || pipe(one.orders)) return NULL;
    pid_t between = fork();
    if (between == 0) {
        close(one.orders[1]);
        thread *there = fork() == 0 ? thread_start(function, NULL, stack) : NULL;
        if (there) obey(one.orders[0], there);
        _exit(0);
    }
    close(one.end[1]);
    if (between > 0) waitpid(between, NULL, 0);
    return &one;
}

/* ---- time, memory, processes ---- */

uint64_t now_ns(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec;
}

static double seconds(struct timeval time) {
    return (double)time.tv_sec + (double)time.tv_usec / 1e6;
}
double cpu_seconds(void) {
    struct rusage use;
    getrusage(RUSAGE_SELF, &use);
    return seconds(use.ru_utime) + seconds(use.ru_stime);
}

uint64_t peak_memory(void) {
    struct rusage use;
    getrusage(RUSAGE_SELF, &use);
#if defined(__APPLE__)
    return (uint64_t)use.ru_maxrss;
#else
    return (uint64_t)use.ru_maxrss * 1024;
#endif
}

void sleep_ms(int milliseconds) { poll(NULL, 0, milliseconds); }
void leave(int status) { _exit(status); }
bool process_exists(long number) { return kill((pid_t)number, 0) == 0 || errno != ESRCH; }

static bool is_limited(int resource) {
    struct rlimit limit;
    return getrlimit(resource, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY;
}
const char *memory_limited(void) {
    char overcommit = 0;
    FILE *file = fopen("/proc/sys/vm/overcommit_memory", "r");
    if (file) {
        overcommit = (char)fgetc(file);
        fclose(file);
    }
    if (is_limited(RLIMIT_AS))
        return "This process has a memory limit (ulimit -v). Start BOINC without that limit.";
    if (is_limited(RLIMIT_DATA))
        return "This process has a memory limit (ulimit -d). Start BOINC without that limit.";
    if (overcommit == '2')
        return "Memory overcommit is disabled on this computer. Set vm.overcommit_memory to 0.";
    return NULL;
}

void addresses_spare(void) {
#if defined(__GLIBC__)
    mallopt(M_ARENA_MAX, 1); /* else each thread has 64 MB to itself */
#endif
}

static uint64_t status_bytes(const char *status, const char *field) {
    const char *line = strstr(status, field);
    return line ? strtoull(line + strlen(field), NULL, 10) * 1024 : 0;
}
virtual_size address_space(void) {
    char status[8192] = "";
    int file = open("/proc/self/status", O_RDONLY | O_CLOEXEC);
    if (file < 0) return (virtual_size){0, 0};
    if (read(file, status, sizeof status - 1) < 0) *status = 0;
    close(file);
    return (virtual_size){status_bytes(status, "VmSize:"), status_bytes(status, "VmPeak:")};
}

void log_unlocked(const char *text) {
    if (write(STDERR_FILENO, text, strlen(text)) < 0) return; /* there is nowhere to report that */
}

/* ---- files ---- */

void log_open(const char *path) { (void)path; } /* the client has done it */

enum lock file_lock(const char *path, intptr_t *held) {
    struct flock whole = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    int file = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
    if (file < 0) return DENIED;
    if (fcntl(file, F_SETLK, &whole) && (errno == EACCES || errno == EAGAIN)) {
        close(file);
        return TAKEN;
    }
    *held = file;
    return LOCKED;
}
void file_unlock(intptr_t held) { close((int)held); }

static bool write_all(int file, const char *data, size_t size) {
    while (size) {
        ssize_t count = write(file, data, size);
        if (count < 0 && errno == EINTR) continue;
        if (count <= 0) return false;
        data += count;
        size -= (size_t)count;
    }
    return fsync(file) == 0;
}
/* A name that was given to a file stays its own when the power fails. */
static void keep_names(const char *path) {
    char folder[1200];
    snprintf(folder, sizeof folder, "%s", path);
    char *end = strrchr(folder, '/');
    if (end) end[1] = 0;
    int file = open(end ? folder : ".", O_RDONLY | O_CLOEXEC);
    if (file < 0) return;
    fsync(file);
    close(file);
}
bool file_save(const char *path, const void *data, size_t size) {
    char part[1200];
    snprintf(part, sizeof part, "%s.%ld.part", path, (long)getpid());
    int file = open(part, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
    if (file < 0) return false;
    bool good = write_all(file, data, size);
    int why = errno;
    close(file);
    if (good && rename(part, path) == 0) {
        keep_names(path);
        return true;
    }
    if (good) why = errno;
    unlink(part);
    errno = why;
    return false;
}
bool disk_full(void) { return errno == ENOSPC || errno == EDQUOT; }
void file_touch(const char *path) { utimensat(AT_FDCWD, path, NULL, 0); }

bool folder_private(const char *path) {
    struct stat status;
    if (mkdir(path, 0700) && errno != EEXIST) return false;
    return lstat(path, &status) == 0 && S_ISDIR(status.st_mode) && status.st_uid == geteuid() &&
           !(status.st_mode & 022) && access(path, W_OK) == 0;
}

void folder_sweep(const char *path, int days) {
    DIR *folder = opendir(path);
    if (!folder) return;
    time_t oldest = time(NULL) - (time_t)days * 86400;
    for (struct dirent *entry; (entry = readdir(folder));) {
        struct stat status;
        if (fstatat(dirfd(folder), entry->d_name, &status, AT_SYMLINK_NOFOLLOW)) continue;
        if (S_ISREG(status.st_mode) && status.st_mtime < oldest)
            unlinkat(dirfd(folder), entry->d_name, 0);
    }
    closedir(folder);
}

void *memory_shared(const char *file, const char *name, size_t size) {
    (void)name;
    struct stat status;
    int descriptor = open(file, O_RDWR | O_CLOEXEC);
    if (descriptor < 0) return NULL;
    void *memory = MAP_FAILED;
    if (fstat(descriptor, &status) == 0 && (size_t)status.st_size >= size)
        memory = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, descriptor, 0);
    close(descriptor);
    return memory == MAP_FAILED ? NULL : memory;
}
#endif
