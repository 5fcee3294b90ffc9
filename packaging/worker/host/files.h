#pragma once
#include <stddef.h>
#include <stdint.h>

typedef struct { size_t size; uint8_t *data; } bytes;
/*
 * Read a whole file. The caller frees `data`, which is NULL if the file cannot be read or is
 * larger than `max_size`.
 */
bytes file_read(const char *path, size_t max_size);
const char *file_name(const char *path); /* the last component of the path */
long file_size(const char *path); /* -1 if the file cannot be opened */
