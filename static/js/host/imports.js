// All that a guest is linked to: clocks, randomness and output, as functions of fuel and seed.
import { isLatin, latin } from "./bytes.js";
import { ENVIRONMENT, EPOCH, RESOLUTION, TICK, WASI } from "./constants.js";
import { shake128 } from "./shake128.js";

const SECOND = 1000000000n;

// The guest asked for what it is not given; it is ended.
export class Refused extends Error {}

// Python counts a pair of surrogates as one character.
const isLonger = (text, most) => text.length > most && (text.length > 2 * most || [...text].length > most);
const system = (part, functions) => Object.fromEntries(Object.entries(functions).map(([name, one]) => [`wasi:${part}@${WASI}#${name}`, one]));

// By name, as `lower` takes them.
export function guestImports(guest, seed, terms) {
  let draws = 0n;
  const charge = (fuel = 0) => guest.charge(BigInt(terms.hostCall) + BigInt(fuel));
  const charged = (value) => () => { charge(); return value; };
  const now = () => { charge(); return guest.now(); };
  const refuse = () => { throw new Refused("waiting on a clock of the system"); };

  function date() {
    const time = now();
    return { seconds: EPOCH + time / SECOND, nanoseconds: Number(time % SECOND) };
  }

  function draw(count, cost) {
    if (count > terms.randomLimit) throw new Refused(`more than ${terms.randomLimit} random bytes at once`);
    charge(cost * Number(count));
    return shake128([...seed, ...new Uint8Array(BigUint64Array.of(++draws).buffer)], Number(count));
  }

  function write(stream, text) {
    if (isLonger(text, terms.textLimit)) throw new Refused(`writing more than ${terms.textLimit} bytes at once`);
    charge(terms.textByte * text.length);
    if (!isLatin(text)) throw new Refused("writing characters that are no bytes");
    guest.printed[stream - 1]?.add(text);
  }

  return {
    "host-clock": [[], "u64", now],
    "host-sleep": [["u64"], "", (time) => charge(time * TICK)],
    "host-random": [["u32"], "text", (count) => latin(draw(count, terms.textByte))],
    "host-write": [["u32", "text"], "", write],
    ...system("random/random", {
      "get-random-bytes": [["u64"], "bytes", (count) => draw(count, terms.randomByte)],
      "get-random-u64": [[], "u64", () => new BigUint64Array(draw(8, terms.randomByte).buffer)[0]],
    }),
    ...system("clocks/wall-clock", {
      now: [[], "date", date],
      resolution: [[], "date", charged({ seconds: 0n, nanoseconds: RESOLUTION })],
    }),
    ...system("clocks/monotonic-clock", {
      now: [[], "u64", now],
      resolution: [[], "u64", charged(BigInt(RESOLUTION))],
      "subscribe-instant": [["u64"], "u32", refuse],
      "subscribe-duration": [["u64"], "u32", refuse],
    }),
    ...system("cli/environment", {
      "get-environment": [[], "texts", charged(ENVIRONMENT)],
      "get-arguments": [[], "texts", charged(["agent"])],
      "initial-cwd": [[], "none", charged()],
    }),
    ...system("filesystem/preopens", { "get-directories": [[], "texts", charged([])] }),
  };
}
