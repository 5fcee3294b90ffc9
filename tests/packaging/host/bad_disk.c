/*
 * Replacement for fsync. If FULL_DISK is set in the environment, the first three calls fail as
 * on a full disk.
 */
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

/* Replacement for fcntl. If NO_LOCKS is set in the environment, locking is unsupported. */
#undef fcntl
int fcntl(int file, int command, ...);
int fcntl_without_locks(int file, int command, void *lock);
int fcntl_without_locks(int file, int command, void *lock) {
    if (!getenv("NO_LOCKS")) return fcntl(file, command, lock);
    errno = ENOSYS;
    return -1;
}
