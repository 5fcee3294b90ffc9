/*
 * Serves the runtime's host functions over stdin and stdout, so that a test can act as the
 * program in an image. The other end is in `native_guests.py`.
 *
 *     talk LIBRARY FOLDER IMAGE
 *
 * A request is a line with the function name, one line per argument, and an empty line. An
 * argument is `n NUMBER`, or `s SIZE` followed by SIZE bytes. The reply is `ok SIZE` or
 * `no SIZE`, followed by SIZE bytes.
 */
#include "guest.h"
#include "program.h"
#include "system.h"
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MOST_ARGUMENTS = 4 };
static guest asking;
static places files = {.result = "result"};
static thread *worker;

static bool read_argument(wt_val *value) {
    char line[40], kind;
    uint64_t number;
    if (!fgets(line, sizeof line, stdin) || sscanf(line, "%c %" SCNu64, &kind, &number) != 2)
        return false;
    *value = (wt_val){.kind = WT_U64, .of.u64 = number};
    if (kind == 'n') return true;
    value->kind = WT_STRING;
    wt.wasm_byte_vec_new_uninitialized(&value->of.string, number);
    return fread(value->of.string.data, 1, number, stdin) == number;
}

static void say(const char *word, const char *text, size_t size) {
    printf("%s %zu\n", word, size);
    fwrite(text, 1, size, stdout);
    fflush(stdout);
}

static void answer_one(const char *name) {
    wt_val given[MOST_ARGUMENTS] = {0}, result = {0};
    int count = 0;
    while (read_argument(&given[count])) count++;
    const import *wanted = program_imports;
    while (strcmp(wanted->name, name)) wanted++;
    if (!wanted->function(&asking, given, &result)) say("no", asking.words, strlen(asking.words));
    else if (result.kind == WT_STRING) say("ok", result.of.string.data, result.of.string.size);
    else say("ok", "", 0);
    while (count) wt.wasmtime_component_val_delete(&given[--count]);
    if (result.kind == WT_STRING) wt.wasmtime_component_val_delete(&result);
}

static void perform(void *nothing) {
    (void)nothing;
    char why[REASON], name[40];
    if (!program_prepare(&files, why)) say("no", why, strlen(why));
    else say("ok", "", 0);
    while (fgets(name, sizeof name, stdin)) {
        name[strcspn(name, "\n")] = 0;
        answer_one(name);
    }
}

int main(int count, char **words) {
    if (count != 4) return 64;
    files.library = words[1];
    files.code = words[2];
    files.image = words[3];
    worker = thread_start(perform, NULL, THREAD_STACK);
    while (!thread_ended(worker, 1000)) {}
    return 0;
}
