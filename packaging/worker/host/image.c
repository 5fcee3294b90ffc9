#include "image.h"
#include "constants.h"
#include "digest.h"
#include "files.h"
#include "system.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MAX_IMAGE_SIZE = 200000000, MAX_CODE_SIZE = 1000000000, PATH = 1200 };
enum { COMPILE_LOCK_TIMEOUT = 120 }; /* seconds to wait while another process compiles */

wasm_engine *engine;

static bool low_address_space;

/*
 * Reserve little more address space than a guest uses. Its memory is moved when it outgrows the
 * reservation.
 */
static void limit_reservations(wasm_config *config) {
    wt.wasmtime_config_memory_reservation_set(config, 0);
    wt.wasmtime_config_memory_reservation_for_growth_set(config, MEMORY / 16);
    wt.wasmtime_config_memory_guard_size_set(config, 64 * 1024);
}

void engine_start(bool low) {
    low_address_space = low;
    wasm_config *config = wt.wasm_config_new();
    wt.wasmtime_config_consume_fuel_set(config, true);
    wt.wasmtime_config_cranelift_nan_canonicalization_set(config, true);
    wt.wasmtime_config_wasm_relaxed_simd_set(config, false);
    wt.wasmtime_config_wasm_threads_set(config, false);
    /* wasmtime aborts the process unless the async stack is larger than the WebAssembly stack. */
    wt.wasmtime_config_async_stack_size_set(config, 2 * WASM_STACK);
    wt.wasmtime_config_max_wasm_stack_set(config, WASM_STACK);
    /* A job gets one core, and a pause request from the client stops only the job thread. */
    wt.wasmtime_config_parallel_compilation_set(config, false);
    if (low) limit_reservations(config);
    engine = wt.wasm_engine_new_with_config(config);
}

/*
 * Read the image's label, which is printable ASCII in a final custom section. See
 * pymw_bridge/interpreter/labels.py.
 */
static void read_label(bytes content, char label[LABEL + 1]) {
    static const char name[] = "\npymw-label"; /* "\n" is the length prefix, 10 */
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

/*
 * Check for the binary format. wasmtime would also parse the text format, and its error
 * messages for that span many lines.
 */
static bool is_binary(bytes content, char why[WORDS]) {
    snprintf(why, WORDS, "it is not WebAssembly");
    return content.size >= 4 && !memcmp(content.data, "\0asm", 4);
}

static wt_component *load_code(const char *path) {
    char message[WORDS];
    wt_component *loaded = NULL;
    if (!wasmtime_failed(wt.wasmtime_component_deserialize_file(engine, path, &loaded), message))
        return loaded;
    /* Some systems cannot execute code from a memory-mapped file. */
    bytes code = file_read(path, MAX_CODE_SIZE);
    if (code.data && wasmtime_failed(wt.wasmtime_component_deserialize(engine, code.data, code.size,
                                                                       &loaded), message))
        loaded = NULL;
    free(code.data);
    return loaded;
}

static void save_code(const wt_component *loaded, const char *path) {
    char message[WORDS];
    wt_bytes code;
    if (wasmtime_failed(wt.wasmtime_component_serialize(loaded, &code), message)) return;
    file_save(path, code.data, code.size); /* if this fails, the next job compiles again */
    wt.wasm_byte_vec_delete(&code);
}

/*
 * Take the lock that lets one process compile while the others wait for its code. The wait has
 * a timeout, because the compiling process may be paused.
 */
static bool lock_compilation(const char *code_folder, intptr_t *handle) {
    char path[PATH];
    snprintf(path, sizeof path, "%s/lock", code_folder);
    enum lock lock = file_lock(path, handle);
    if (lock == BUSY) fprintf(stderr, "Waiting for another process to compile the runtime image.\n");
    for (int seconds = COMPILE_LOCK_TIMEOUT; lock == BUSY && seconds; seconds--) {
        sleep_ms(1000);
        lock = file_lock(path, handle);
    }
    return lock == LOCKED;
}

static wt_component *compile(bytes content, const char *code_folder, const char *code,
                             char why[WORDS]) {
    intptr_t handle;
    bool locked = lock_compilation(code_folder, &handle);
    wt_component *loaded = load_code(code); /* another process may have compiled it meanwhile */
    if (!loaded) {
        if (wasmtime_failed(wt.wasmtime_component_new(engine, content.data, content.size, &loaded), why))
            loaded = NULL;
        else save_code(loaded, code);
    }
    if (locked) file_unlock(handle);
    return loaded;
}

/* ---- cache of each image's size, SHA-256 and label; hashing takes a fifth of a short job ---- */

/*
 * The info file is stored next to the machine code and named after the image file. That is safe
 * because BOINC never reuses a file name for different content.
 */
static void info_path_of(const char *path, const char *code_folder, char info[PATH]) {
    snprintf(info, PATH, "%s/%.200s.known", code_folder, file_name(path));
}

static void save_info(const image *loaded, size_t length, const char *info) {
    char text[LABEL + 100];
    int size = snprintf(text, sizeof text, "%zu %s %s\n", length, loaded->sha256, loaded->label);
    file_save(info, text, (size_t)size);
}

static bool read_info(image *loaded, const char *path, const char *info) {
    long size = -1;
    FILE *file = fopen(info, "rb");
    bool ok = file && fscanf(file, "%ld %64[0-9a-f] ", &size, loaded->sha256) == 2 &&
              strlen(loaded->sha256) == 64 && size == file_size(path);
    if (ok && fgets(loaded->label, sizeof loaded->label, file))
        loaded->label[strcspn(loaded->label, "\n")] = 0;
    if (file) fclose(file);
    return ok;
}

/* ---- loading an image ---- */

static void code_path_of(const image *loaded, const char *code_folder, char code[PATH]) {
    snprintf(code, PATH, "%s/%.32s%s.code", code_folder, loaded->sha256,
             low_address_space ? "-few" : "");
}

static bool load_cached(image *loaded, const char *path, const char *code_folder,
                        const char *info) {
    char code[PATH];
    if (!read_info(loaded, path, info)) return false;
    code_path_of(loaded, code_folder, code);
    loaded->component = load_code(code);
    if (!loaded->component) return false;
    file_touch(info);
    file_touch(code);
    return true;
}

static void load_uncached(image *loaded, bytes content, const char *code_folder, char why[WORDS]) {
    char code[PATH];
    sha256_hex(content.data, content.size, loaded->sha256);
    *loaded->label = 0;
    read_label(content, loaded->label);
    code_path_of(loaded, code_folder, code);
    loaded->component = load_code(code);
    if (loaded->component) file_touch(code);
    else if (is_binary(content, why)) loaded->component = compile(content, code_folder, code, why);
}

image *image_load(const char *path, const char *code_folder, char message[WORDS]) {
    char info[PATH], why[WORDS];
    image *loaded = calloc(1, sizeof *loaded);
    info_path_of(path, code_folder, info);
    if (loaded && load_cached(loaded, path, code_folder, info)) return loaded;
    bytes content = file_read(path, MAX_IMAGE_SIZE);
    if (!content.data || !loaded) {
        snprintf(message, WORDS, "Cannot read the runtime image.");
        free(content.data);
        free(loaded);
        return NULL;
    }
    load_uncached(loaded, content, code_folder, why);
    free(content.data);
    if (loaded->component) {
        save_info(loaded, content.size, info);
        return loaded;
    }
    snprintf(message, WORDS, "%.80s is damaged or is not a runtime image: %.170s.",
             file_name(path), why);
    free(loaded);
    return NULL;
}
