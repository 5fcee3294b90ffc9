/*
 * Runtime images: WebAssembly builds of CPython and the game engine, which are compiled to
 * machine code once and then cached.
 */
#pragma once
#include "wasmtime.h"

enum { LABEL = 100 };
typedef struct {
    char sha256[65];
    char label[LABEL + 1]; /* embedded in the image; empty if it has no label */
    wt_component *component;
} image;

extern wasm_engine *engine;
void engine_start(bool low_address_space); /* true makes guests slightly slower */
/*
 * Load the image at `path`. On failure, return NULL and fill in `message`. The machine code is
 * cached in `code_folder`, which must be writable only by the current user.
 */
image *image_load(const char *path, const char *code_folder, char message[WORDS]);
