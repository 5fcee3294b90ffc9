/*
 * The host functions that every sandboxed guest imports: clocks, randomness and output. Their
 * results depend only on the fuel (instructions) used and on the random seed.
 */
#include "digest.h"
#include "guest.h"
#include "system.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

wt_val text_value(const char *text) {
    wt_val value = {.kind = WT_STRING};
    wt.wasm_byte_vec_new(&value.of.string, strlen(text), text);
    return value;
}

static wt_val number(uint64_t n) { return (wt_val){.kind = WT_U64, .of.u64 = n}; }

/*
 * Return the nanoseconds on the guest's virtual clock, which is derived from the fuel used
 * since the guest was created. The job program gets the real monotonic clock instead.
 */
static uint64_t now(guest *self) {
    charge(self, self->limits.host_call);
    return self->is_program ? now_ns() : (self->fuel + self->budget - fuel_left(self)) / TICK;
}

static bool host_clock(guest *self, const wt_val *args, wt_val *result) {
    (void)args;
    *result = number(now(self));
    return true;
}

static bool host_resolution(guest *self, const wt_val *args, wt_val *result) {
    (void)args;
    charge(self, self->limits.host_call);
    *result = number(RESOLUTION);
    return true;
}

static bool host_sleep(guest *self, const wt_val *args, wt_val *result) {
    (void)result;
    uint64_t time = args->of.u64, max_time = (UINT64_MAX - self->limits.host_call) / TICK;
    charge(self, time > max_time ? UINT64_MAX : self->limits.host_call + time * TICK);
    return true;
}

static wt_val date(uint64_t seconds, uint32_t nanoseconds) {
    wt_val value = {.kind = WT_RECORD};
    wt.wasmtime_component_valrecord_new_uninit(&value.of.record, 2);
    wt_field *fields = value.of.record.data;
    wt.wasm_byte_vec_new(&fields[0].name, strlen("seconds"), "seconds");
    wt.wasm_byte_vec_new(&fields[1].name, strlen("nanoseconds"), "nanoseconds");
    fields[0].value = number(seconds);
    fields[1].value = (wt_val){.kind = WT_U32, .of.u32 = nanoseconds};
    return value;
}

static bool host_date(guest *self, const wt_val *args, wt_val *result) {
    (void)args;
    uint64_t time = now(self), second = 1000000000;
    *result = date(EPOCH + time / second, (uint32_t)(time % second));
    return true;
}

static bool host_date_resolution(guest *self, const wt_val *args, wt_val *result) {
    (void)args;
    charge(self, self->limits.host_call);
    *result = date(0, RESOLUTION);
    return true;
}

/*
 * Return `count` random bytes, derived from the seed and the number of draws so far. The caller
 * frees them. Return NULL if the request is rejected or memory runs out.
 */
static uint8_t *draw_random(guest *self, uint64_t count, uint64_t cost) {
    if (count > self->limits.random_limit) {
        char message[WORDS];
        snprintf(message, sizeof message, "more than %llu random bytes at once",
                 (unsigned long long)self->limits.random_limit);
        fail_host_call(self, REFUSED, message);
        return NULL;
    }
    charge(self, self->limits.host_call + cost * count);
    self->draws++;
    for (size_t i = 0; i < sizeof self->draws; i++)
        self->seed[self->seed_size + i] = (uint8_t)(self->draws >> 8 * i);
    uint8_t *bytes = malloc(count + 1);
    if (bytes) shake128(self->seed, self->seed_size + sizeof self->draws, bytes, count);
    else fail_host_call(self, FAILED, "there is no memory left");
    return bytes;
}

static bool host_random_bytes(guest *self, const wt_val *args, wt_val *result) {
    uint64_t count = args->of.u64;
    uint8_t *bytes = draw_random(self, count, self->limits.random_byte);
    if (!bytes) return false;
    result->kind = WT_LIST;
    wt.wasmtime_component_vallist_new_uninit(&result->of.list, count);
    for (size_t i = 0; i < count; i++)
        result->of.list.data[i] = (wt_val){.kind = WT_U8, .of.u8 = bytes[i]};
    free(bytes);
    return true;
}

static bool host_random_number(guest *self, const wt_val *args, wt_val *result) {
    (void)args;
    uint64_t n = 0;
    uint8_t *bytes = draw_random(self, sizeof n, self->limits.random_byte);
    if (!bytes) return false;
    for (size_t i = 0; i < sizeof n; i++) n |= (uint64_t)bytes[i] << 8 * i;
    *result = number(n);
    free(bytes);
    return true;
}

static bool host_random_text(guest *self, const wt_val *args, wt_val *result) {
    uint32_t count = args->of.u32;
    uint8_t *bytes = draw_random(self, count, self->limits.text_byte);
    if (!bytes) return false;
    *result = (wt_val){.kind = WT_STRING};
    wt.wasm_byte_vec_new_uninitialized(&result->of.string, latin_size(bytes, count));
    latin_encode(bytes, count, result->of.string.data);
    free(bytes);
    return true;
}

static void append_output(stream_buffer *stream, const uint8_t *data, size_t size) {
    for (size_t i = 0; i < size; i++, stream->size++) {
        if (stream->size < KEPT) stream->head[stream->size] = data[i];
        else stream->tail[stream->size % KEPT] = data[i];
    }
}

static bool host_write(guest *self, const wt_val *args, wt_val *result) {
    (void)result;
    uint32_t target = args[0].of.u32;
    wt_bytes text = args[1].of.string;
    uint64_t length = characters(text.data, text.size);
    if (length > self->limits.text_limit) {
        char message[WORDS];
        snprintf(message, sizeof message, "writing more than %llu bytes at once",
                 (unsigned long long)self->limits.text_limit);
        return fail_host_call(self, REFUSED, message);
    }
    charge(self, self->limits.host_call + self->limits.text_byte * length);
    uint8_t *bytes = malloc(text.size + 1);
    if (!bytes) return fail_host_call(self, FAILED, "there is no memory left");
    size_t count = latin_decode(text.data, text.size, bytes);
    if (count != NO_BYTES && target >= 1 && target <= STREAMS) {
        append_output(&self->streams[target - 1], bytes, count);
        if (self->is_program) fwrite(bytes, 1, count, stderr);
    }
    free(bytes);
    return count != NO_BYTES ||
           fail_host_call(self, REFUSED, "writing characters that are no bytes");
}

static bool host_environment(guest *self, const wt_val *args, wt_val *result) {
    (void)args;
    static const char *const variables[][2] = ENVIRONMENT;
    enum { COUNT = sizeof variables / sizeof *variables };
    charge(self, self->limits.host_call);
    result->kind = WT_LIST;
    wt.wasmtime_component_vallist_new_uninit(&result->of.list, COUNT);
    for (size_t i = 0; i < COUNT; i++) {
        wt_val *pair = &result->of.list.data[i];
        pair->kind = WT_TUPLE;
        wt.wasmtime_component_valtuple_new_uninit(&pair->of.list, 2);
        for (size_t k = 0; k < 2; k++) pair->of.list.data[k] = text_value(variables[i][k]);
    }
    return true;
}

static bool host_arguments(guest *self, const wt_val *args, wt_val *result) {
    (void)args;
    charge(self, self->limits.host_call);
    result->kind = WT_LIST;
    wt.wasmtime_component_vallist_new_uninit(&result->of.list, 1);
    result->of.list.data[0] = text_value("agent");
    return true;
}

static bool host_directories(guest *self, const wt_val *args, wt_val *result) {
    (void)args;
    charge(self, self->limits.host_call);
    *result = (wt_val){.kind = WT_LIST};
    return true;
}

static bool host_initial_cwd(guest *self, const wt_val *args, wt_val *result) {
    (void)args;
    charge(self, self->limits.host_call);
    *result = (wt_val){.kind = WT_OPTION};
    return true;
}

static bool host_reject_wait(guest *self, const wt_val *args, wt_val *result) {
    (void)args, (void)result;
    return fail_host_call(self, REFUSED, "waiting on a clock of the system");
}

#define RANDOM "wasi:random/random@" WASI
#define DATE "wasi:clocks/wall-clock@" WASI
#define CLOCK "wasi:clocks/monotonic-clock@" WASI
#define PROCESS "wasi:cli/environment@" WASI

const import guest_imports[] = {
    {"", "host-clock", host_clock},
    {"", "host-sleep", host_sleep},
    {"", "host-random", host_random_text},
    {"", "host-write", host_write},
    {RANDOM, "get-random-bytes", host_random_bytes},
    {RANDOM, "get-random-u64", host_random_number},
    {DATE, "now", host_date},
    {DATE, "resolution", host_date_resolution},
    {CLOCK, "now", host_clock},
    {CLOCK, "resolution", host_resolution},
    {CLOCK, "subscribe-instant", host_reject_wait},
    {CLOCK, "subscribe-duration", host_reject_wait},
    {PROCESS, "get-environment", host_environment},
    {PROCESS, "get-arguments", host_arguments},
    {PROCESS, "initial-cwd", host_initial_cwd},
    {"wasi:filesystem/preopens@" WASI, "get-directories", host_directories},
    {NULL, NULL, NULL},
};
