// Web Worker that downloads, rewrites, caches and compiles a runtime image, the WebAssembly build of CPython
// and the game engine. Terminating the Worker frees the memory that these steps needed.
//
// The Worker receives `{ sha256 }`. It posts `{ share }` with the downloaded fraction. Its last message is
// either `{ image }` or `{ trouble, words }`, which are an error kind and an error message.
import { Store } from "../indexed-db.js";
import { hex } from "./bytes.js";
import { unpackImage } from "./rewrite/image.js";
import { hasStacks } from "./features.js";
import { exhaustedResource } from "./traps.js";
import { SandboxError } from "./errors.js";

// Digest of bytes.js and rewrite/, which a test checks. The digest is part of the cache key, so images that
// another version of the rewriter produced are not used.
const MAKE = "623151f9";
const MAX_CACHED_IMAGES = 3;
const STALL_TIMEOUT_MS = 60000; // Abort a download after this many milliseconds without data.
const ERROR_KINDS = { 404: "replaced", 503: "crowded" };

const imageCache = new Store("images");
const throwNetworkError = () => { throw new SandboxError("network"); };

async function download(url, cache) {
  const controller = new AbortController();
  let timer;
  const resetTimer = () => { clearTimeout(timer); timer = setTimeout(() => controller.abort(), STALL_TIMEOUT_MS); };
  resetTimer();
  const response = await fetch(url, { signal: controller.signal, cache }).catch(throwNetworkError);
  const size = Number(response.headers.get("Image-Length"));
  if (!response.ok || !size) throw new SandboxError(ERROR_KINDS[response.status] ?? "network");
  const bytes = new Uint8Array(size), reader = response.body.getReader();
  for (let offset = 0; ;) {
    const { done, value } = await reader.read().catch(throwNetworkError);
    if (done ? offset < size : offset + value.length > size) throw new SandboxError("damaged");
    if (done) return bytes;
    bytes.set(value, offset);
    offset += value.length;
    resetTimer();
    postMessage({ share: offset / size });
  }
}

// Check the image's digest. Browsers provide `crypto.subtle` only over HTTPS. Over plain HTTP the check is
// skipped, because this script was delivered just as insecurely as the image.
const matchesDigest = async (bytes, sha256) => !crypto.subtle || hex(new Uint8Array(await crypto.subtle.digest("SHA-256", bytes))) === sha256;

// Compile the image's modules. Streaming compilation is avoided because it keeps a second copy in memory.
async function compileImage(image) {
  const modules = await Promise.all(image.modules.map(async (file) => WebAssembly.compile(await file.arrayBuffer())));
  return { ...image, modules, linking: new Uint8Array(await image.linking.arrayBuffer()) };
}

async function cacheImage(key, image) {
  const others = (await imageCache.all()).sort((a, b) => b.at - a.at);
  for (const old of others.slice(MAX_CACHED_IMAGES - 1)) await imageCache.delete(old.key);
  await imageCache.put({ ...image, key, at: Date.now() });
}

// Return the compiled image, from the cache if possible. If caching fails, the image is rebuilt next time.
async function load(sha256) {
  const key = `${sha256} ${MAKE} ${hasStacks}`;
  const cached = await imageCache.get(key).then(compileImage).catch(() => null);
  if (cached) return cached;
  for (const cache of ["default", "reload"]) {
    const bytes = await download(`/images/${sha256}.wasm`, cache);
    if (!(await matchesDigest(bytes, sha256))) continue;
    const image = unpackImage(bytes, sha256);
    const [ready] = await Promise.all([compileImage(image), cacheImage(key, image).catch(() => {})]);
    return ready;
  }
  throw new SandboxError("damaged");
}

onmessage = async ({ data: { sha256 } }) => {
  try {
    postMessage({ image: await load(sha256) });
  } catch (error) {
    postMessage({ trouble: error.kind ?? (exhaustedResource(error) || "broken"), words: error.message });
  }
};
