#include "checkpoint.h"
#include "system.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NAME "checkpoint.json"
enum { MAX_BYTES = 64000000 };

volatile int checkpoints_written;
static char *pending;
static size_t pending_size;
static double period;
static uint64_t last_try;

static double seconds_since(uint64_t time) { return (double)(now_ns() - time) / 1e9; }

void checkpoint_begin(double seconds) {
    period = seconds;
    last_try = now_ns();
}

void checkpoint_flush(void) {
    if (!pending || seconds_since(last_try) < period) return;
    last_try = now_ns();
    if (!file_save(NAME, pending, pending_size)) return;
    free(pending);
    pending = NULL;
    checkpoints_written++;
}

void checkpoint_save(const char *text, size_t size) {
    char *copy = malloc(size + 1);
    if (!copy) return;
    memcpy(copy, text, size);
    free(pending);
    pending = copy;
    pending_size = size;
    checkpoint_flush();
}

char *checkpoint_load(size_t *size) {
    FILE *file = fopen(NAME, "rb");
    if (!file) return NULL;
    char *text = malloc(MAX_BYTES + 1);
    *size = text ? fread(text, 1, MAX_BYTES + 1, file) : 0;
    bool ok = text && !ferror(file) && *size <= MAX_BYTES;
    fclose(file);
    if (ok) return text;
    free(text);
    return NULL;
}
