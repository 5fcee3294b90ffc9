// The only host functions that a sandboxed guest can call: clocks, random numbers and output. Their results
// depend only on the guest's fuel use (instruction count) and its random seed.
import { isLatin, latin } from "./bytes.js";
import { ENVIRONMENT, EPOCH, RESOLUTION, TICK, WASI } from "./constants.js";
import { shake128 } from "./shake128.js";

const SECOND = 1000000000n;

// Thrown when a guest requests something that is not allowed. The guest is then terminated.
export class RequestRefused extends Error {}

// Measure the length in code points, as Python does, so that a surrogate pair counts as one character.
const isLonger = (text, maxLength) => text.length > maxLength && (text.length > 2 * maxLength || [...text].length > maxLength);
const wasiImports = (interfaceName, functions) => Object.fromEntries(Object.entries(functions).map(([name, definition]) => [`wasi:${interfaceName}@${WASI}#${name}`, definition]));

// Return a guest's host functions by name, in the format that `lower` in abi.js expects.
export function guestImports(guest, seed, limits) {
  let counter = 0n;
  const charge = (fuel = 0) => guest.charge(BigInt(limits.hostCall) + BigInt(fuel));
  const charged = (value) => () => { charge(); return value; };
  const now = () => { charge(); return guest.now(); };
  const refuse = () => { throw new RequestRefused("waiting on a clock of the system"); };

  function date() {
    const time = now();
    return { seconds: EPOCH + time / SECOND, nanoseconds: Number(time % SECOND) };
  }

  function randomBytes(count, cost) {
    if (count > limits.randomLimit) throw new RequestRefused(`more than ${limits.randomLimit} random bytes at once`);
    charge(cost * Number(count));
    return shake128([...seed, ...new Uint8Array(BigUint64Array.of(++counter).buffer)], Number(count));
  }

  function write(stream, text) {
    if (isLonger(text, limits.textLimit)) throw new RequestRefused(`writing more than ${limits.textLimit} bytes at once`);
    charge(limits.textByte * text.length);
    if (!isLatin(text)) throw new RequestRefused("writing characters that are no bytes");
    guest.outputs[stream - 1]?.add(text);
  }

  return {
    "host-clock": [[], "u64", now],
    "host-sleep": [["u64"], "", (time) => charge(time * TICK)],
    "host-random": [["u32"], "text", (count) => latin(randomBytes(count, limits.textByte))],
    "host-write": [["u32", "text"], "", write],
    ...wasiImports("random/random", {
      "get-random-bytes": [["u64"], "bytes", (count) => randomBytes(count, limits.randomByte)],
      "get-random-u64": [[], "u64", () => new BigUint64Array(randomBytes(8, limits.randomByte).buffer)[0]],
    }),
    ...wasiImports("clocks/wall-clock", {
      now: [[], "date", date],
      resolution: [[], "date", charged({ seconds: 0n, nanoseconds: RESOLUTION })],
    }),
    ...wasiImports("clocks/monotonic-clock", {
      now: [[], "u64", now],
      resolution: [[], "u64", charged(BigInt(RESOLUTION))],
      "subscribe-instant": [["u64"], "u32", refuse],
      "subscribe-duration": [["u64"], "u32", refuse],
    }),
    ...wasiImports("cli/environment", {
      "get-environment": [[], "texts", charged(ENVIRONMENT)],
      "get-arguments": [[], "texts", charged(["agent"])],
      "initial-cwd": [[], "none", charged()],
    }),
    ...wasiImports("filesystem/preopens", { "get-directories": [[], "texts", charged([])] }),
  };
}
