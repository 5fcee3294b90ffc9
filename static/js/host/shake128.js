// SHAKE128, the source of all random numbers in the sandbox. Each 64-bit word is stored as two 32-bit array
// elements.
const RATE = 168;

// Keccak's tables are computed instead of listed. `moves` holds the source, destination and rotation of 24 of
// the words, and `roundConstants` holds the constant for each round.
const moves = new Int32Array(72), roundConstants = new Int32Array(48);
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
  roundConstants.set(halves, 2 * round);
}

const column = new Int32Array(10), moved = new Int32Array(50);

function permute(state) {
  for (let round = 0; round < 48; round += 2) {
    for (let x = 0; x < 10; x++)
      column[x] = state[x] ^ state[x + 10] ^ state[x + 20] ^ state[x + 30] ^ state[x + 40];
    for (let x = 0; x < 10; x += 2) {
      const before = (x + 8) % 10;
      const after = (x + 2) % 10;
      const low = column[before] ^ ((column[after] << 1) | (column[after + 1] >>> 31));
      const high = column[before + 1] ^ ((column[after + 1] << 1) | (column[after] >>> 31));
      for (let i = x; i < 50; i += 10) {
        state[i] ^= low;
        state[i + 1] ^= high;
      }
    }
    moved[0] = state[0];
    moved[1] = state[1];
    for (let t = 0; t < 72; t += 3) {
      const from = moves[t], to = moves[t + 1], bits = moves[t + 2];
      const swapped = bits >> 5;
      const by = bits & 31;
      const low = state[from + swapped];
      const high = state[from + 1 - swapped];
      moved[to] = by ? (low << by) | (high >>> (32 - by)) : low;
      moved[to + 1] = by ? (high << by) | (low >>> (32 - by)) : high;
    }
    for (let at = 0; at < 50; at += at & 1 ? 9 : 1) { // Visit the low and the high half of each row.
      const a = moved[at], b = moved[at + 2], c = moved[at + 4], d = moved[at + 6], e = moved[at + 8];
      state[at] = a ^ (~b & c);
      state[at + 2] = b ^ (~c & d);
      state[at + 4] = c ^ (~d & e);
      state[at + 6] = d ^ (~e & a);
      state[at + 8] = e ^ (~a & b);
    }
    state[0] ^= roundConstants[round];
    state[1] ^= roundConstants[round + 1];
  }
}

// Return `count` pseudo-random bytes derived from the bytes in `seed`.
export function shake128(seed, count) {
  const state = new Int32Array(50);
  const bytes = new Uint8Array(state.buffer);
  let at = 0;
  for (const byte of seed) {
    bytes[at++] ^= byte;
    if (at === RATE) {
      permute(state);
      at = 0;
    }
  }
  bytes[at] ^= 0x1f;
  bytes[RATE - 1] ^= 0x80;
  const output = new Uint8Array(count);
  for (let start = 0; start < count; start += RATE) {
    permute(state);
    output.set(bytes.subarray(0, Math.min(RATE, count - start)), start);
  }
  return output;
}
