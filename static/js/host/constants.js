// Constants that all implementations of the sandbox runtime share. They have the same names as in
// pymw_bridge/interpreter, and a test checks that the values match.
export const WASMTIME = "50.0.1";
export const WASI = "0.2.9";

export const FUEL_PER_SECOND = 10000000000n;
export const BIRTH_FUEL = FUEL_PER_SECOND;
export const TICK = 10n;
export const EPOCH = 1700000000n;
export const RESOLUTION = 1000;
export const HOST_CALL = 100000;
export const RANDOM_BYTE = 10000;
export const TEXT_BYTE = 10;
export const RANDOM_LIMIT = 65536;
export const TEXT_LIMIT = 65536;

export const MEMORY = 268435456;
export const KEPT = 65536;
export const ENVIRONMENT = [["HOME", "/home"], ["TMPDIR", "/tmp"], ["TZ", "UTC"], ["LANG", "C.UTF-8"]];

// A call into the sandbox times out after WALL_FACTOR times its budget in reference seconds, plus WALL_SPARE
// seconds. A reference second is FUEL_PER_SECOND WebAssembly instructions.
export const WALL_FACTOR = 30;
export const WALL_SPARE = 60;
