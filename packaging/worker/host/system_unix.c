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

static const char *load_error;

#if defined(__linux__)
/*
 * Return true if the library is not truncated, that is, if the section table at its end is
 * inside the file. Linux would load a truncated library and then kill the process on the first
 * access to the missing part.
 */
static bool is_complete(const char *path) {
    Elf64_Ehdr head;
    struct stat status;
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) return true; /* `dlopen` will report the error */
    bool read_all = read(file, &head, sizeof head) == sizeof head && fstat(file, &status) == 0;
    close(file);
    uint64_t end = read_all ? head.e_shoff + (uint64_t)head.e_shentsize * head.e_shnum : 0;
    return read_all && end <= (uint64_t)status.st_size;
}
#else
/* On other systems, the loader itself rejects a truncated library. */
static bool is_complete(const char *path) { return path != NULL; }
#endif

void *library_open(const char *path) {
    load_error = is_complete(path) ? NULL : "it is damaged";
    return load_error ? NULL : dlopen(path, RTLD_NOW | RTLD_LOCAL);
}
void *library_find(void *library, const char *name) { return dlsym(library, name); }
const char *library_error(void) { return load_error ? load_error : dlerror(); }

/* ---- the job thread ---- */

struct thread {
    pthread_t id;
    void (*function)(void *);
    void *argument;
    int end[2]; /* a pipe that is closed when the thread finishes */
    bool ended, forked;
    int commands[2]; /* a pipe that carries pause and resume commands to a forked thread */
};
static volatile sig_atomic_t paused;

static void wait_while_paused(int number) {
    (void)number;
    int before = errno;
    sigset_t none;
    sigemptyset(&none);
    while (paused) sigsuspend(&none);
    errno = before;
}

static void *run(void *data) {
    thread *worker = data;
    worker->function(worker->argument);
    close(worker->end[1]);
    return NULL;
}

thread *thread_start(void (*function)(void *), void *argument, size_t stack) {
    struct sigaction action = {.sa_handler = wait_while_paused, .sa_flags = SA_RESTART};
    pthread_attr_t attributes;
    thread *worker = calloc(1, sizeof *worker);
    if (!worker || pipe(worker->end) || sigaction(SIGUSR2, &action, NULL)) return NULL;
    worker->function = function;
    worker->argument = argument;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, stack);
    return pthread_create(&worker->id, &attributes, run, worker) == 0 ? worker : NULL;
}

bool thread_ended(thread *worker, int milliseconds) {
    struct pollfd end = {.fd = worker->end[0], .events = POLLIN};
    if (!worker->ended) worker->ended = poll(&end, 1, milliseconds) > 0;
    return worker->ended;
}

static void set_paused(thread *worker, bool suspend) {
    paused = suspend;
    if (thread_ended(worker, 0)) return;
    if (!worker->forked) pthread_kill(worker->id, SIGUSR2);
    else if (write(worker->commands[1], &suspend, sizeof suspend) < 0) worker->ended = true;
}
void thread_pause(thread *worker) { set_paused(worker, true); }
void thread_resume(thread *worker) { set_paused(worker, false); }

/* Apply pause and resume commands until the thread finishes or the sending process exits. */
static void relay_commands(int commands, thread *worker) {
    struct pollfd fds[] = {{.fd = commands, .events = POLLIN},
                           {.fd = worker->end[0], .events = POLLIN}};
    bool suspend;
    while (poll(fds, 2, -1) > 0 && !fds[1].revents && read(commands, &suspend, sizeof suspend) > 0)
        set_paused(worker, suspend);
}

thread *thread_start_forked(void (*function)(void *), size_t stack) {
    static thread worker = {.forked = true};
    if (pipe(worker.end) || pipe(worker.commands)) return NULL;
    pid_t intermediate = fork();
    if (intermediate == 0) {
        close(worker.commands[1]);
        thread *child = fork() == 0 ? thread_start(function, NULL, stack) : NULL;
        if (child) relay_commands(worker.commands[0], child);
        _exit(0);
    }
    close(worker.end[1]);
    if (intermediate > 0) waitpid(intermediate, NULL, 0);
    return &worker;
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
void exit_now(int status) { _exit(status); }
bool process_exists(long number) { return kill((pid_t)number, 0) == 0 || errno != ESRCH; }

static bool is_limited(int resource) {
    struct rlimit limit;
    return getrlimit(resource, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY;
}
const char *memory_limit_error(void) {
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

void minimise_address_space(void) {
#if defined(__GLIBC__)
    mallopt(M_ARENA_MAX, 1); /* otherwise each thread reserves 64 MB of its own */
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
    if (write(STDERR_FILENO, text, strlen(text)) < 0) return; /* the error cannot be reported */
}

/* ---- files ---- */

void log_open(const char *path) { (void)path; } /* the client has redirected stderr */

enum lock file_lock(const char *path, intptr_t *handle) {
    struct flock whole = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    int file = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
    if (file < 0) return DENIED;
    if (fcntl(file, F_SETLK, &whole) && (errno == EACCES || errno == EAGAIN)) {
        close(file);
        return BUSY;
    }
    *handle = file;
    return LOCKED;
}
void file_unlock(intptr_t handle) { close((int)handle); }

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
/* Flush the folder that contains `path`, so that a rename survives a power failure. */
static void sync_parent_folder(const char *path) {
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
    bool ok = write_all(file, data, size);
    int why = errno;
    close(file);
    if (ok && rename(part, path) == 0) {
        sync_parent_folder(path);
        return true;
    }
    if (ok) why = errno;
    unlink(part);
    errno = why;
    return false;
}
bool disk_full(void) { return errno == ENOSPC || errno == EDQUOT; }
void file_touch(const char *path) { utimensat(AT_FDCWD, path, NULL, 0); }

bool folder_ensure_private(const char *path) {
    struct stat status;
    if (mkdir(path, 0700) && errno != EEXIST) return false;
    return lstat(path, &status) == 0 && S_ISDIR(status.st_mode) && status.st_uid == geteuid() &&
           !(status.st_mode & 022) && access(path, W_OK) == 0;
}

void folder_remove_old(const char *path, int days) {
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

void *shared_memory_open(const char *file, const char *name, size_t size) {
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
