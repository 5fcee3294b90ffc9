// Passes values between JavaScript and the memory of a sandboxed guest, following the canonical ABI of the
// WebAssembly component model. An invalid pointer or string from the guest causes a trap.
import { hasStacks } from "./features.js";

const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const encoder = new TextEncoder();

class GuestMemory {
  constructor({ memory, realloc }) {
    Object.assign(this, { memory, realloc });
  }

  // Return a bounds-checked view of the guest's memory. The view becomes invalid when the memory grows.
  view(start, count, ArrayType = Uint8Array) {
    const { buffer } = this.memory, itemSize = ArrayType.BYTES_PER_ELEMENT;
    if (start % itemSize || (start >>> 0) + (count >>> 0) * itemSize > buffer.byteLength) throw new WebAssembly.RuntimeError("pointer out of bounds");
    return new ArrayType(buffer, start >>> 0, count >>> 0);
  }

  text(start, size) {
    const bytes = this.view(start, size);
    try {
      return decoder.decode(bytes);
    } catch (error) {
      throw error instanceof TypeError ? new WebAssembly.RuntimeError("invalid utf-8") : error;
    }
  }

  // Copy `bytes` into memory that the guest allocates, and return [pointer, length].
  put(bytes) {
    const start = this.realloc(0, 0, 1, bytes.length);
    this.view(start, bytes.length).set(bytes);
    return [start, bytes.length];
  }

  writePair(pointer, values) {
    this.view(pointer, 2, Uint32Array).set(values);
  }
}

// Argument readers by type. Each reader consumes its core WebAssembly values from the front of `values`.
const ARGUMENT_READERS = {
  u32: (memory, values) => values.shift() >>> 0,
  u64: (memory, values) => BigInt.asUintN(64, values.shift()),
  f64: (memory, values) => values.shift(),
  text: (memory, values) => memory.text(values.shift(), values.shift()),
};

// Result writers by type, for results that do not fit into one core value and are stored at a pointer.
const RESULT_WRITERS = {
  bytes: (memory, pointer, value) => memory.writePair(pointer, memory.put(value)),
  text: (memory, pointer, value) => RESULT_WRITERS.bytes(memory, pointer, encoder.encode(value)),
  texts(memory, pointer, values) { // Also accepts a list of string pairs.
    const texts = values.flat();
    const start = memory.realloc(0, 0, 4, 8 * texts.length);
    texts.forEach((text, index) => RESULT_WRITERS.text(memory, start + 8 * index, text));
    memory.writePair(pointer, [start, values.length]);
  },
  date(memory, pointer, { seconds, nanoseconds }) {
    memory.view(pointer, 1, BigUint64Array)[0] = seconds;
    memory.view(pointer + 8, 1, Uint32Array)[0] = nanoseconds;
  },
  none: (memory, pointer) => memory.view(pointer, 1).set([0]),
};

// Call `next` with a value that may be a promise, synchronously if it is not. Guest calls return promises in
// browsers that support stack switching (see rewrite/stacks.js).
export const andThen = (value, next, onError) => (value instanceof Promise ? value.then(next, onError) : next(value));

// Wrap the host function `name` so that a core module can import it.
//
// `hostFunctions` maps each name to [parameter types, result type, function, callsGuest]. `callsGuest` is
// true if the function itself calls into a guest.
export function lower(name, hostFunctions, options) {
  if (!Object.hasOwn(hostFunctions, name)) return () => { throw new WebAssembly.RuntimeError(`unknown import \`${name}\` has not been defined`); };
  const [parameterTypes, resultType, call, callsGuest] = hostFunctions[name];
  const memory = new GuestMemory(options);
  const lowered = (...values) => {
    const result = call(...parameterTypes.map((type) => ARGUMENT_READERS[type](memory, values)));
    return RESULT_WRITERS[resultType] ? andThen(result, (value) => RESULT_WRITERS[resultType](memory, values[0], value)) : result;
  };
  return callsGuest && hasStacks ? new WebAssembly.Suspending(lowered) : lowered;
}

// Wrap a function that a guest exports as a JavaScript function that takes a string and returns a string.
export function lift(call, options) {
  const memory = new GuestMemory(options);
  const enter = hasStacks ? WebAssembly.promising(call) : call;
  return (text) => andThen(enter(...memory.put(encoder.encode(text))), (pointer) => {
    const reply = memory.text(...memory.view(pointer, 2, Uint32Array));
    options.after?.(pointer);
    return reply;
  });
}
