// SHAKE128, which decides all randomness of a guest. A word of 64 bits is two of an array of 32.
const RATE = 168;

// Where 24 of the words go, by how many bits, and what each round adds: found, not listed.
const moves = new Int32Array(72), added = new Int32Array(48);
for (let t = 0, x = 1, y = 0; t < 24; t++) {
  const from = x + 5 * y;
  [x, y] = [y, (2 * x + 3 * y) % 5];
  moves.set([2 * from, 2 * (x + 5 * y), (((t + 1) * (t + 2)) / 2) % 64], 3 * t);
}
for (let round = 0, bits = 1; round < 24; round++) {
  const halves = [0, 0];
  for (let j = 0; j < 7; j++) {
    const bit = 2 ** j - 1;
    if (bits & 1) halves[bit >> 5] ^= 1 << (bit & 31);
    bits = ((bits << 1) ^ ((bits >> 7) * 0x171)) & 255;
  }
  added.set(halves, 2 * round);
}

const column = new Int32Array(10), moved = new Int32Array(50);

function mix(words) {
  for (let round = 0; round < 48; round += 2) {
    for (let x = 0; x < 10; x++)
      column[x] = words[x] ^ words[x + 10] ^ words[x + 20] ^ words[x + 30] ^ words[x + 40];
    for (let x = 0; x < 10; x += 2) {
      const before = (x + 8) % 10;
      const after = (x + 2) % 10;
      const one = column[before] ^ ((column[after] << 1) | (column[after + 1] >>> 31));
      const two = column[before + 1] ^ ((column[after + 1] << 1) | (column[after] >>> 31));
      for (let i = x; i < 50; i += 10) {
        words[i] ^= one;
        words[i + 1] ^= two;
      }
    }
    moved[0] = words[0];
    moved[1] = words[1];
    for (let t = 0; t < 72; t += 3) {
      const from = moves[t], to = moves[t + 1], bits = moves[t + 2];
      const swapped = bits >> 5;
      const by = bits & 31;
      const one = words[from + swapped];
      const two = words[from + 1 - swapped];
      moved[to] = by ? (one << by) | (two >>> (32 - by)) : one;
      moved[to + 1] = by ? (two << by) | (one >>> (32 - by)) : two;
    }
    for (let at = 0; at < 50; at += at & 1 ? 9 : 1) { // each half of each row
      const a = moved[at], b = moved[at + 2], c = moved[at + 4], d = moved[at + 6], e = moved[at + 8];
      words[at] = a ^ (~b & c);
      words[at + 2] = b ^ (~c & d);
      words[at + 4] = c ^ (~d & e);
      words[at + 6] = d ^ (~e & a);
      words[at + 8] = e ^ (~a & b);
    }
    words[0] ^= added[round];
    words[1] ^= added[round + 1];
  }
}

// So many bytes from a seed, a Uint8Array.
export function shake128(seed, count) {
  const words = new Int32Array(50);
  const bytes = new Uint8Array(words.buffer);
  let at = 0;
  for (const byte of seed) {
    bytes[at++] ^= byte;
    if (at === RATE) {
      mix(words);
      at = 0;
    }
  }
  bytes[at] ^= 0x1f;
  bytes[RATE - 1] ^= 0x80;
  const made = new Uint8Array(count);
  for (let start = 0; start < count; start += RATE) {
    mix(words);
    made.set(bytes.subarray(0, Math.min(RATE, count - start)), start);
  }
  return made;
}
