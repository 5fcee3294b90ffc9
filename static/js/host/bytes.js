// Readers and writers for the WebAssembly binary format. Also converts between bytes and the Latin-1 strings
// that carry binary data into and out of the sandbox.
const decoder = new TextDecoder();

export const unsupportedImage = (detail) => new Error(`unsupported runtime image: ${detail}`);

export function latin(bytes) {
  let text = "";
  for (let index = 0; index < bytes.length; index += 8192) text += String.fromCharCode.apply(null, bytes.subarray(index, index + 8192));
  return text;
}

export function unlatin(text) {
  const bytes = new Uint8Array(text.length);
  for (let index = 0; index < text.length; index++) bytes[index] = text.charCodeAt(index);
  return bytes;
}

export const isLatin = (text) => !/[^\0-\xff]/.test(text);
export const hex = (bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");

export class Reader {
  constructor(bytes, at = 0) {
    this.bytes = bytes;
    this.at = at;
  }

  byte() {
    if (this.at >= this.bytes.length) throw unsupportedImage("it ends too early");
    return this.bytes[this.at++];
  }

  number() {
    let byte = this.byte(), value = byte & 127;
    for (let scale = 128; byte > 127; scale *= 128) {
      byte = this.byte();
      value += (byte & 127) * scale;
    }
    return value;
  }

  // Read a length-prefixed sequence of bytes.
  sized() {
    const size = this.number();
    if (this.at + size > this.bytes.length) throw unsupportedImage("it ends too early");
    return this.bytes.subarray(this.at, (this.at += size));
  }

  rest() {
    return this.bytes.subarray(this.at);
  }

  name() {
    return decoder.decode(this.sized());
  }

  list(read) {
    const items = [];
    for (let left = this.number(); left > 0; left--) items.push(read(items.length));
    return items;
  }
}

export class Writer {
  constructor(size = 256) {
    this.buffer = new Uint8Array(size);
    this.at = 0;
  }

  reserve(extra) {
    if (this.at + extra <= this.buffer.length) return;
    const larger = new Uint8Array(this.buffer.length * 2 + extra);
    larger.set(this.buffer);
    this.buffer = larger;
  }

  copy(bytes, from = 0, to = bytes.length) {
    this.reserve(to - from);
    if (to - from > 64) this.buffer.set(bytes.subarray(from, to), this.at);
    else for (let index = from; index < to; index++) this.buffer[this.at + index - from] = bytes[index];
    this.at += to - from;
    return this;
  }

  byte(value) {
    this.reserve(1);
    this.buffer[this.at++] = value;
    return this;
  }

  bytes(...values) {
    for (const value of values) this.byte(value);
    return this;
  }

  // Write a non-negative LEB128 number. For signed constants, pass 63 as `maxLastByte` to keep the sign bit
  // clear.
  number(value, maxLastByte = 127) {
    for (; value > maxLastByte; value >>>= 7) this.byte((value & 127) | 128);
    return this.byte(value);
  }

  // Write an opcode followed by its numeric operand.
  with(code, value) {
    return this.byte(code).number(value);
  }

  sized(bytes) {
    return this.number(bytes.length).copy(bytes);
  }

  name(text) {
    return this.sized(unlatin(text));
  }

  finish() {
    return this.buffer.subarray(0, this.at);
  }
}

const HEADER_SIZE = 8;

// Split a module or a component into its sections, each as [id, content].
export function sections(bytes) {
  const reader = new Reader(bytes, HEADER_SIZE), items = [];
  while (reader.at < bytes.length) items.push([reader.byte(), reader.sized()]);
  return items;
}

// Return a Blob that has the header of `bytes`, followed by `newSections`.
export function withSections(bytes, newSections) {
  const parts = newSections.flatMap(([id, content]) => [new Writer(8).with(id, content.length).finish(), content]);
  return new Blob([bytes.subarray(0, HEADER_SIZE), ...parts], { type: "application/wasm" });
}

// Return a copy of a list section with `items`, which are Writers, appended.
export function appendItems(section, ...items) {
  const reader = new Reader(section);
  const out = new Writer().number(reader.number() + items.length).copy(reader.rest());
  for (const item of items) out.copy(item.finish());
  return out.finish();
}
