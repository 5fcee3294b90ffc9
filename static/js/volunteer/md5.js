// MD5 (RFC 1321), which BOINC uses for file checksums. Browsers have no built-in MD5.
import { hex } from "../host/bytes.js";

const ROTATIONS = [7, 12, 17, 22, 5, 9, 14, 20, 4, 11, 16, 23, 6, 10, 15, 21];
const SINES = Int32Array.from({ length: 64 }, (_, step) => Math.floor(2 ** 32 * Math.abs(Math.sin(step + 1))));
const ORDER = SINES.map((_, step) => [step, 5 * step + 1, 3 * step + 5, 7 * step][step >> 4] % 16);

export function md5(bytes) {
  const padded = new Uint8Array((bytes.length + 72) & ~63);
  padded.set(bytes);
  padded[bytes.length] = 0x80;
  new DataView(padded.buffer).setBigUint64(padded.length - 8, BigInt(8 * bytes.length), true);
  const words = new Int32Array(padded.buffer), sums = Int32Array.of(0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476);
  for (let offset = 0; offset < words.length; offset += 16) {
    let [a, b, c, d] = sums;
    for (let step = 0; step < 64; step++) {
      const mixed = step < 16 ? (b & c) | (~b & d) : step < 32 ? (d & b) | (~d & c) : step < 48 ? b ^ c ^ d : c ^ (b | ~d);
      const sum = (a + mixed + SINES[step] + words[offset + ORDER[step]]) | 0, rotation = ROTATIONS[4 * (step >> 4) + (step & 3)];
      [a, d, c, b] = [d, c, b, (b + ((sum << rotation) | (sum >>> (32 - rotation)))) | 0];
    }
    [a, b, c, d].forEach((part, index) => { sums[index] += part; });
  }
  return hex(new Uint8Array(sums.buffer));
}
