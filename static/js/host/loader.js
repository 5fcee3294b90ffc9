// A Worker that makes an image ready; all the memory that this takes ends with it.
// It is told { sha256 }, tells which { share } of the bytes is here, then { image } or { trouble }.
import { Store } from "../indexed-db.js";
import { hex } from "./bytes.js";
import { unpacked } from "./rewrite/image.js";
import { hasStacks } from "./rewrite/stacks.js";
import { lacking } from "./traps.js";
import { Trouble } from "./errors.js";

const MAKE = "0e6cef01"; // a digest of rewrite/, which a test knows: what others made is not used
const MOST_KEPT = 3;
const SILENCE = 60000; // ms
const TROUBLES = { 404: "replaced", 503: "crowded" };

const kept = new Store("images");
const cutOff = () => { throw new Trouble("network"); };

async function fetched(address, cache) {
  const line = new AbortController();
  let silent;
  const heard = () => { clearTimeout(silent); silent = setTimeout(() => line.abort(), SILENCE); };
  heard();
  const answer = await fetch(address, { signal: line.signal, cache }).catch(cutOff);
  const size = Number(answer.headers.get("Image-Length"));
  if (!answer.ok || !size) throw new Trouble(TROUBLES[answer.status] ?? "network");
  const bytes = new Uint8Array(size), pieces = answer.body.getReader();
  for (let at = 0; ;) {
    const { done, value } = await pieces.read().catch(cutOff);
    if (done ? at < size : at + value.length > size) throw new Trouble("damaged");
    if (done) return bytes;
    bytes.set(value, at);
    at += value.length;
    heard();
    postMessage({ share: at / size });
  }
}

// Without https browsers have no digests; there this script came the same way as the image.
const isNamed = async (bytes, sha256) => !crypto.subtle || hex(new Uint8Array(await crypto.subtle.digest("SHA-256", bytes))) === sha256;

// Not as streams: those keep a second copy.
async function compiled(image) {
  const modules = await Promise.all(image.modules.map(async (file) => WebAssembly.compile(await file.arrayBuffer())));
  return { ...image, modules, linking: new Uint8Array(await image.linking.arrayBuffer()) };
}

async function keep(key, image) {
  const others = (await kept.all()).sort((one, other) => other.at - one.at);
  for (const old of others.slice(MOST_KEPT - 1)) await kept.delete(old.key);
  await kept.put({ ...image, key, at: Date.now() });
}

// What cannot be kept is made again the next time.
async function load(sha256) {
  const key = `${sha256} ${MAKE} ${hasStacks}`;
  const known = await kept.get(key).then(compiled).catch(() => null);
  if (known) return known;
  for (const cache of ["default", "reload"]) {
    const bytes = await fetched(`/images/${sha256}.wasm`, cache);
    if (!(await isNamed(bytes, sha256))) continue;
    const image = unpacked(bytes, sha256);
    const [ready] = await Promise.all([compiled(image), keep(key, image).catch(() => {})]);
    return ready;
  }
  throw new Trouble("damaged");
}

onmessage = async ({ data: { sha256 } }) => {
  try {
    postMessage({ image: await load(sha256) });
  } catch (error) {
    postMessage({ trouble: error.kind ?? (lacking(error) || "broken"), words: error.message });
  }
};
