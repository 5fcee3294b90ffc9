// Minimal zip support: writes uncompressed archives, which any program can open, and lists or copies the
// entries of existing archives.
const CRC_TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  for (let bit = 0; bit < 8; bit++) byte = byte & 1 ? 0xedb88320 ^ (byte >>> 1) : byte >>> 1;
  return byte;
});
const LOCAL = 0x04034b50, CENTRAL = 0x02014b50, END = 0x06054b50;
const UTF8 = 0x0800; // Flag for file names in UTF-8.
const NEW_YEAR_1980 = 0x0021; // A fixed date, so that the same files always produce the same zip.

function crc32(bytes) {
  let crc = -1;
  for (const byte of bytes) crc = CRC_TABLE[(crc ^ byte) & 255] ^ (crc >>> 8);
  return ~crc >>> 0;
}

// Pack fields, each given as [size in bytes, value], into a little-endian zip record.
function record(...fields) {
  const view = new DataView(new ArrayBuffer(fields.reduce((sum, [size]) => sum + size, 0)));
  let offset = 0;
  for (const [size, value] of fields) {
    if (size === 4) view.setUint32(offset, value, true); else view.setUint16(offset, value, true);
    offset += size;
  }
  return view.buffer;
}

// Return an uncompressed zip as a Blob. `files` is a list of { path, bytes }, where `bytes` is a Uint8Array.
// The total size must be below 4 GB.
export function zip(files) {
  const parts = [], index = [];
  let offset = 0;
  for (const { path, bytes } of files) {
    const name = new TextEncoder().encode(path);
    const commonFields = [[2, UTF8], [2, 0], [2, 0], [2, NEW_YEAR_1980], [4, crc32(bytes)],
      [4, bytes.length], [4, bytes.length], [2, name.length], [2, 0]];
    const head = record([4, LOCAL], [2, 20], ...commonFields);
    parts.push(head, name, bytes);
    index.push(record([4, CENTRAL], [2, 20], [2, 20], ...commonFields, [2, 0], [2, 0], [2, 0], [4, 0], [4, offset]), name);
    offset += head.byteLength + name.length + bytes.length;
  }
  return new Blob([...parts, ...index, endRecord(files.length, index, offset)], { type: "application/zip" });
}

// List the entries of a zip File or Blob as { path, text, from, to, record }.
//
// `text()` resolves to the entry's contents, `from` and `to` are its byte range in the archive, and `record`
// is its central directory record. Throws if the blob is not an ordinary zip file.
export async function listZip(blob) {
  const view = async (from, to) => new DataView(await blob.slice(from, to).arrayBuffer());
  const tail = await view(Math.max(0, blob.size - 65557), blob.size);
  let end = tail.byteLength - 22;
  while (tail.getUint32(end, true) !== END) end--;
  const start = tail.getUint32(end + 16, true);
  const index = await view(start, start + tail.getUint32(end + 12, true));
  if ((await view(0, 4)).getUint32(0, true) !== LOCAL || index.getUint32(0, true) !== CENTRAL) throw new RangeError("no plain zip");
  const found = [];
  for (let offset = 0; offset < index.byteLength;) {
    const [method, compressedSize, from] = [index.getUint16(offset + 10, true), index.getUint32(offset + 20, true), index.getUint32(offset + 42, true)];
    const name = index.getUint16(offset + 28, true), size = 46 + name + index.getUint16(offset + 30, true) + index.getUint16(offset + 32, true);
    const path = new TextDecoder().decode(index.buffer.slice(offset + 46, offset + 46 + name)).replaceAll("\\", "/");
    const text = async () => {
      const head = await view(from, from + 30);
      const data = from + 30 + head.getUint16(26, true) + head.getUint16(28, true);
      const bytes = blob.slice(data, data + compressedSize);
      return new Response(method ? bytes.stream().pipeThrough(new DecompressionStream("deflate-raw")) : bytes).text();
    };
    found.push({ path, text, from, record: index.buffer.slice(offset, offset + size) });
    offset += size;
  }
  const sorted = [...found].sort((a, b) => a.from - b.from);
  sorted.forEach((file, position) => { file.to = sorted[position + 1]?.from ?? start; });
  return found;
}

// Return a new zip with only `files`, which are entries from `listZip(blob)`. Nothing is recompressed.
export function zipSubset(blob, files) {
  const parts = [], index = [];
  let offset = 0;
  for (const { from, to, record: old } of files) {
    parts.push(blob.slice(from, to));
    new DataView(old).setUint32(42, offset, true);
    index.push(old);
    offset += to - from;
  }
  return new Blob([...parts, ...index, endRecord(files.length, index, offset)], { type: "application/zip" });
}

function endRecord(count, index, offset) {
  const size = index.reduce((sum, part) => sum + part.byteLength, 0);
  return record([4, END], [2, 0], [2, 0], [2, count], [2, count], [4, size], [4, offset], [2, 0]);
}
