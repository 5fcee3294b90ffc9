#include "files.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { INITIAL_CAPACITY = 1 << 16 };

bytes file_read(const char *path, size_t max_size) {
    bytes content = {0, NULL};
    FILE *file = fopen(path, "rb");
    if (!file) return content;
    for (size_t capacity = INITIAL_CAPACITY; content.size <= max_size; capacity *= 2) {
        uint8_t *larger = realloc(content.data, capacity);
        if (!larger) break;
        content.data = larger;
        content.size += fread(content.data + content.size, 1, capacity - content.size, file);
        if (content.size == capacity) continue;
        if (ferror(file) || content.size > max_size) break;
        fclose(file);
        return content;
    }
    fclose(file);
    free(content.data);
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
