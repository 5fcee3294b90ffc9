/*
 * Constants that the C and Python sandbox runtimes share, under their Python names (see
 * pymw_bridge/interpreter). A test checks that the values match.
 */
#pragma once

#define WASMTIME "50.0.1"
#define WASI "0.2.9"

#define FUEL_PER_SECOND 10000000000ull
#define TICK 10
#define EPOCH 1700000000
#define HOST_CALL 100000
#define RANDOM_BYTE 10000
#define TEXT_BYTE 10
#define RANDOM_LIMIT 65536
#define TEXT_LIMIT 65536

#define MEMORY 268435456
#define TABLE_ELEMENTS 50000
#define INSTANCES 200
#define TABLES 50
#define MEMORIES 10
#define BIRTH_FUEL FUEL_PER_SECOND
#define WASM_STACK 67108864
#define THREAD_STACK 268435456

/*
 * A call into the sandbox times out after WALL_FACTOR times its budget in reference seconds
 * (10^10 instructions each), plus WALL_SPARE seconds.
 */
#if !defined(WALL_FACTOR) /* tests override both */
#define WALL_FACTOR 30
#define WALL_SPARE 60
#endif

#define RESOLUTION 1000
#define ENVIRONMENT {{"HOME", "/home"}, {"TMPDIR", "/tmp"}, {"TZ", "UTC"}, {"LANG", "C.UTF-8"}}

#define KEPT 65536
