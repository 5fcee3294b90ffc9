#include "files.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { FIRST_ROOM = 1 << 16 };

bytes file_read(const char *path, size_t most) {
    bytes whole = {0, NULL};
    FILE *file = fopen(path, "rb");
    if (!file) return whole;
    for (size_t room = FIRST_ROOM; whole.size <= most; room *= 2) {
        uint8_t *larger = realloc(whole.data, room);
        if (!larger) break;
        whole.data = larger;
        whole.size += fread(whole.data + whole.size, 1, room - whole.size, file);
        if (whole.size == room) continue;
        if (ferror(file) || whole.size > most) break;
        fclose(file);
        return whole;
    }
    fclose(file);
    free(whole.data);
    return (bytes){0, NULL};
}

const char *file_name(const char *path) {
    const char *end = strrchr(path, '/');
    return end ? end + 1 : path;
}

long file_size(const char *path) {
    FILE *file = fopen(path, "rb");
    long size = file && !fseek(file, 0, SEEK_END) ? ftell(file) : -1;
    if (file) fclose(file);
    return size;
}
