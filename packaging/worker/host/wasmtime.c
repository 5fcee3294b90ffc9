#include "wasmtime.h"
#include "constants.h"
#include "system.h"
#include <stdio.h>

struct wasmtime wt;

/*
 * Identify the wasmtime release by the size of its file. Another release may have the same
 * functions but count fuel differently. The library does not expose its version, but no two
 * releases have the same size.
 */
static bool has_expected_size(const char *path) {
#if defined(LIBRARY_SIZE)
    FILE *file = fopen(path, "rb");
    bool same = file && fseek(file, 0, SEEK_END) == 0 && ftell(file) == LIBRARY_SIZE;
    if (file) fclose(file);
    return same;
#else
    return path != NULL;
#endif
}

const char *wasmtime_load(const char *path) {
    if (!has_expected_size(path)) return "it is missing, damaged or the wrong version";
    void *library = library_open(path);
    if (!library) return library_error();
#define F(result, name, arguments) \
    if (!(wt.name = (result(*) arguments)library_find(library, #name))) return #name " is missing";
    WASMTIME_FUNCTIONS(F)
#undef F
    return NULL;
}

bool wasmtime_failed(wt_error *error, char message[WORDS]) {
    if (!error) return false;
    wt_bytes text;
    wt.wasmtime_error_message(error, &text);
    last_line(text.data, text.size, message);
    wt.wasm_byte_vec_delete(&text);
    wt.wasmtime_error_delete(error);
    return true;
}
