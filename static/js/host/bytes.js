// Bytes as WebAssembly's binary format has them, and as the characters that cross a guest's border.
const names = new TextDecoder();

export const ofAnotherMake = (what) => new Error(`unsupported runtime image: ${what}`);

export function latin(bytes) {
  let text = "";
  for (let at = 0; at < bytes.length; at += 8192) text += String.fromCharCode.apply(null, bytes.subarray(at, at + 8192));
  return text;
}

export function unlatin(text) {
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at);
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
    if (this.at >= this.bytes.length) throw ofAnotherMake("it ends too early");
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

  // As many bytes as the number before them says.
  sized() {
    const size = this.number();
    if (this.at + size > this.bytes.length) throw ofAnotherMake("it ends too early");
    return this.bytes.subarray(this.at, (this.at += size));
  }

  rest() {
    return this.bytes.subarray(this.at);
  }

  name() {
    return names.decode(this.sized());
  }

  list(read) {
    const found = [];
    for (let left = this.number(); left > 0; left--) found.push(read(found.length));
    return found;
  }
}

export class Writer {
  constructor(size = 256) {
    this.buffer = new Uint8Array(size);
    this.at = 0;
  }

  room(more) {
    if (this.at + more <= this.buffer.length) return;
    const larger = new Uint8Array(this.buffer.length * 2 + more);
    larger.set(this.buffer);
    this.buffer = larger;
  }

  copy(bytes, from = 0, to = bytes.length) {
    this.room(to - from);
    if (to - from > 64) this.buffer.set(bytes.subarray(from, to), this.at);
    else for (let at = from; at < to; at++) this.buffer[this.at + at - from] = bytes[at];
    this.at += to - from;
    return this;
  }

  byte(value) {
    this.room(1);
    this.buffer[this.at++] = value;
    return this;
  }

  bytes(...values) {
    for (const value of values) this.byte(value);
    return this;
  }

  // Constants have a sign, so their last byte holds less.
  number(value, most = 127) {
    for (; value > most; value >>>= 7) this.byte((value & 127) | 128);
    return this.byte(value);
  }

  // An instruction with the number that follows it.
  with(code, value) {
    return this.byte(code).number(value);
  }

  sized(bytes) {
    return this.number(bytes.length).copy(bytes);
  }

  name(text) {
    return this.sized(unlatin(text));
  }

  done() {
    return this.buffer.subarray(0, this.at);
  }
}

const HEAD = 8;

// Of a module or a component: [[id, content], …].
export function sections(bytes) {
  const from = new Reader(bytes, HEAD), found = [];
  while (from.at < bytes.length) found.push([from.byte(), from.sized()]);
  return found;
}

// A file like `bytes` with other sections, as a Blob.
export function withSections(bytes, others) {
  const parts = others.flatMap(([id, content]) => [new Writer(8).with(id, content.length).done(), content]);
  return new Blob([bytes.subarray(0, HEAD), ...parts], { type: "application/wasm" });
}

// A section that is a list, with more items (Writers) at its end.
export function longer(section, ...items) {
  const from = new Reader(section);
  const out = new Writer().number(from.number() + items.length).copy(from.rest());
  for (const item of items) out.copy(item.done());
  return out.done();
}
