#pragma once
#include <stddef.h>
#include <stdint.h>

typedef struct { size_t size; uint8_t *data; } bytes;
/* A whole file, to be freed; no data if it cannot be read or is larger than `most`. */
bytes file_read(const char *path, size_t most);
const char *file_name(const char *path); /* without its folder */
long file_size(const char *path); /* -1 if there is none */
