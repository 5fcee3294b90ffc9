#include "image.h"
#include "constants.h"
#include "digest.h"
#include "files.h"
#include "system.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { LARGEST_IMAGE = 200000000, LARGEST_CODE = 1000000000, PATH = 1200 };
enum { PATIENCE = 120 }; /* seconds to wait for another program that compiles */

wasm_engine *engine;

static bool few_addresses;

/* A guest holds little more than it uses, and is moved when it outgrows that. */
static void hold_little(wasm_config *config) {
    wt.wasmtime_config_memory_reservation_set(config, 0);
    wt.wasmtime_config_memory_reservation_for_growth_set(config, MEMORY / 16);
    wt.wasmtime_config_memory_guard_size_set(config, 64 * 1024);
}

void engine_start(bool few) {
    few_addresses = few;
    wasm_config *config = wt.wasm_config_new();
    wt.wasmtime_config_consume_fuel_set(config, true);
    wt.wasmtime_config_cranelift_nan_canonicalization_set(config, true);
    wt.wasmtime_config_wasm_relaxed_simd_set(config, false);
    wt.wasmtime_config_wasm_threads_set(config, false);
    /* The library ends the process if the first is not larger than the second. */
    wt.wasmtime_config_async_stack_size_set(config, 2 * WASM_STACK);
    wt.wasmtime_config_max_wasm_stack_set(config, WASM_STACK);
    /* A job has one core, and a client can only pause the thread that it runs on. */
    wt.wasmtime_config_parallel_compilation_set(config, false);
    if (few) hold_little(config);
    engine = wt.wasm_engine_new_with_config(config);
}

/* See pymw_bridge/interpreter/labels.py: a last section with a name and printable ASCII. */
static void read_label(bytes content, char label[LABEL + 1]) {
    static const char name[] = "\npymw-label"; /* after its length, 10 */
    enum { NAME = sizeof name - 1, HEAD = NAME + 2 };
    size_t from = content.size > LABEL + HEAD ? content.size - LABEL - HEAD : 0;
    for (; from + HEAD < content.size; from++) {
        const uint8_t *section = content.data + from;
        size_t size = content.size - from - HEAD;
        if (section[0] || memcmp(section + 2, name, NAME)) continue;
        for (size_t i = 0; i < size; i++) {
            if (section[HEAD + i] < ' ' || section[HEAD + i] > '~') return;
        }
        memcpy(label, section + HEAD, size);
        return;
    }
}

/* The library would also take a component's text, and tell its errors in many lines. */
static bool is_binary(bytes content, char why[WORDS]) {
    snprintf(why, WORDS, "it is not WebAssembly");
    return content.size >= 4 && !memcmp(content.data, "\0asm", 4);
}

static wt_component *load_code(const char *path) {
    char words[WORDS];
    wt_component *made = NULL;
    if (!wasmtime_failed(wt.wasmtime_component_deserialize_file(engine, path, &made), words))
        return made;
    /* Not every system runs code from a mapped file. */
    bytes code = file_read(path, LARGEST_CODE);
    if (code.data && wasmtime_failed(wt.wasmtime_component_deserialize(engine, code.data, code.size,
                                                                       &made), words)) made = NULL;
    free(code.data);
    return made;
}

static void keep_code(const wt_component *made, const char *path) {
    char words[WORDS];
    wt_bytes code;
    if (wasmtime_failed(wt.wasmtime_component_serialize(made, &code), words)) return;
    file_save(path, code.data, code.size); /* without it the next job makes it again */
    wt.wasm_byte_vec_delete(&code);
}

/* Lets one program compile while others wait for its code, though not for ever: it may be paused. */
static bool compile_alone(const char *code_folder, intptr_t *held) {
    char path[PATH];
    snprintf(path, sizeof path, "%s/lock", code_folder);
    enum lock lock = file_lock(path, held);
    if (lock == TAKEN) fprintf(stderr, "Waiting for another process to compile the runtime image.\n");
    for (int seconds = PATIENCE; lock == TAKEN && seconds; seconds--) {
        sleep_ms(1000);
        lock = file_lock(path, held);
    }
    return lock == LOCKED;
}

static wt_component *compile(bytes content, const char *code_folder, const char *code,
                             char why[WORDS]) {
    intptr_t held;
    bool alone = compile_alone(code_folder, &held);
    wt_component *made = load_code(code); /* which another one may have made */
    if (!made) {
        if (wasmtime_failed(wt.wasmtime_component_new(engine, content.data, content.size, &made), why))
            made = NULL;
        else keep_code(made, code);
    }
    if (alone) file_unlock(held);
    return made;
}

/* ---- what a file was found to be: hashing it takes a fifth of a short job ---- */

/* Beside the code, under the name of the image's file: BOINC gives no other content this name. */
static void card_of(const char *path, const char *code_folder, char card[PATH]) {
    snprintf(card, PATH, "%s/%.200s.known", code_folder, file_name(path));
}

static void keep_card(const image *made, size_t length, const char *card) {
    char text[LABEL + 100];
    int size = snprintf(text, sizeof text, "%zu %s %s\n", length, made->sha256, made->label);
    file_save(card, text, (size_t)size);
}

static bool read_card(image *made, const char *path, const char *card) {
    long size = -1;
    FILE *file = fopen(card, "rb");
    bool good = file && fscanf(file, "%ld %64[0-9a-f] ", &size, made->sha256) == 2 &&
                strlen(made->sha256) == 64 && size == file_size(path);
    if (good && fgets(made->label, sizeof made->label, file))
        made->label[strcspn(made->label, "\n")] = 0;
    if (file) fclose(file);
    return good;
}

/* ---- loading one ---- */

static void code_of(const image *made, const char *code_folder, char code[PATH]) {
    snprintf(code, PATH, "%s/%.32s%s.code", code_folder, made->sha256, few_addresses ? "-few" : "");
}

static bool load_known(image *made, const char *path, const char *code_folder, const char *card) {
    char code[PATH];
    if (!read_card(made, path, card)) return false;
    code_of(made, code_folder, code);
    made->component = load_code(code);
    if (!made->component) return false;
    file_touch(card);
    file_touch(code);
    return true;
}

static void load_unknown(image *made, bytes content, const char *code_folder, char why[WORDS]) {
    char code[PATH];
    sha256_hex(content.data, content.size, made->sha256);
    *made->label = 0;
    read_label(content, made->label);
    code_of(made, code_folder, code);
    made->component = load_code(code);
    if (made->component) file_touch(code);
    else if (is_binary(content, why)) made->component = compile(content, code_folder, code, why);
}

image *image_load(const char *path, const char *code_folder, char words[WORDS]) {
    char card[PATH], why[WORDS];
    image *made = calloc(1, sizeof *made);
    card_of(path, code_folder, card);
    if (made && load_known(made, path, code_folder, card)) return made;
    bytes content = file_read(path, LARGEST_IMAGE);
    if (!content.data || !made) {
        snprintf(words, WORDS, "Cannot read the runtime image.");
        free(content.data);
        free(made);
        return NULL;
    }
    load_unknown(made, content, code_folder, why);
    free(content.data);
    if (made->component) {
        keep_card(made, content.size, card);
        return made;
    }
    snprintf(words, WORDS, "%.80s is damaged or is not a runtime image: %.170s.", file_name(path), why);
    free(made);
    return NULL;
}
