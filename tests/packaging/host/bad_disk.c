/* In the place of fsync. With FULL_DISK in the environment the disk is full, and has room again
   from the fourth file on. */
#include <errno.h>
#include <stdlib.h>

int fsync_on_a_full_disk(int file);
int fsync_on_a_full_disk(int file) {
    static int tries;
    (void)file;
    if (!getenv("FULL_DISK") || ++tries > 3) return 0;
    errno = ENOSPC;
    return -1;
}

/* In the place of fcntl. With NO_LOCKS in the environment the file system has none. */
#undef fcntl
int fcntl(int file, int command, ...);
int fcntl_without_locks(int file, int command, void *lock);
int fcntl_without_locks(int file, int command, void *lock) {
    if (!getenv("NO_LOCKS")) return fcntl(file, command, lock);
    errno = ENOSYS;
    return -1;
}
