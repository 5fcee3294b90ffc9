// How values cross the border between JavaScript and the memory of a guest (the canonical ABI).
// What a guest does wrong here is a trap.
import { hasStacks } from "./rewrite/stacks.js";

const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const encoder = new TextEncoder();

class Border {
  constructor({ memory, realloc }) {
    Object.assign(this, { memory, realloc });
  }

  // A view, which ends when the memory grows.
  at(start, count, Kind = Uint8Array) {
    const { buffer } = this.memory, each = Kind.BYTES_PER_ELEMENT;
    if (start % each || (start >>> 0) + (count >>> 0) * each > buffer.byteLength) throw new WebAssembly.RuntimeError("pointer out of bounds");
    return new Kind(buffer, start >>> 0, count >>> 0);
  }

  text(start, size) {
    const bytes = this.at(start, size);
    try {
      return decoder.decode(bytes);
    } catch (error) {
      throw error instanceof TypeError ? new WebAssembly.RuntimeError("invalid utf-8") : error;
    }
  }

  // Into memory that the guest allots: [where, how many].
  put(bytes) {
    const start = this.realloc(0, 0, 1, bytes.length);
    this.at(start, bytes.length).set(bytes);
    return [start, bytes.length];
  }

  pair(at, both) {
    this.at(at, 2, Uint32Array).set(both);
  }
}

// What functions take, from the core values that are left.
const TAKEN = {
  u32: (border, values) => values.shift() >>> 0,
  u64: (border, values) => BigInt.asUintN(64, values.shift()),
  f64: (border, values) => values.shift(),
  text: (border, values) => border.text(values.shift(), values.shift()),
};

// What they give, if it is more than one core value: put at an address.
const GIVEN = {
  bytes: (border, at, value) => border.pair(at, border.put(value)),
  text: (border, at, value) => GIVEN.bytes(border, at, encoder.encode(value)),
  texts(border, at, values) { // or pairs of them
    const texts = values.flat();
    const start = border.realloc(0, 0, 4, 8 * texts.length);
    texts.forEach((text, place) => GIVEN.text(border, start + 8 * place, text));
    border.pair(at, [start, values.length]);
  },
  date(border, at, { seconds, nanoseconds }) {
    border.at(at, 1, BigUint64Array)[0] = seconds;
    border.at(at + 8, 1, Uint32Array)[0] = nanoseconds;
  },
  none: (border, at) => border.at(at, 1).set([0]),
};

// Goes on with a value: at once, or when its promise is kept. Calls are promises where guests have stacks.
export const then = (value, next, failed) => (value instanceof Promise ? value.then(next, failed) : next(value));

// A host function for core modules. `given` has by name: what it takes, what it gives, the function, and
// whether that calls a guest.
export function lower(name, given, own) {
  if (!Object.hasOwn(given, name)) return () => { throw new WebAssembly.RuntimeError(`unknown import \`${name}\` has not been defined`); };
  const [takes, gives, call, waits] = given[name];
  const border = new Border(own);
  const lowered = (...values) => {
    const result = call(...takes.map((type) => TAKEN[type](border, values)));
    return GIVEN[gives] ? then(result, (value) => GIVEN[gives](border, values[0], value)) : result;
  };
  return waits && hasStacks ? new WebAssembly.Suspending(lowered) : lowered;
}

// A function of a guest, which takes a text and gives one.
export function lift(call, own) {
  const border = new Border(own);
  const enter = hasStacks ? WebAssembly.promising(call) : call;
  return (text) => then(enter(...border.put(encoder.encode(text))), (at) => {
    const reply = border.text(...border.at(at, 2, Uint32Array));
    own.after?.(at);
    return reply;
  });
}
