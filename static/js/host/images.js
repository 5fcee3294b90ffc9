// Loads runtime images, the WebAssembly builds of CPython and the game engine in which agents run. An image
// is rewritten to count its instructions (see rewrite/) once per browser, and is compiled once per page.
import { SandboxError } from "./errors.js";
import { WorkerClient } from "./worker-client.js";

const MAX_ATTEMPTS = 40; // Download attempts while the server is too busy to send the image.
// A tiny module that tests for extended constant expressions, the newest WebAssembly feature that images
// need:
//     (global i32 (i32.add (i32.const 0) (i32.const 0)))
const PROBE = Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0, 6, 9, 1, 127, 0, 65, 0, 65, 0, 106, 11);

const loading = new Map();

// Throw SandboxError if this browser cannot run runtime images.
export function requireSandbox() {
  if (!globalThis.Worker || !globalThis.WebAssembly?.validate(PROBE)) throw new SandboxError("old");
}

// Return a promise of the compiled image with this SHA-256 digest. `progress(fraction)` is called during the
// download. Rejects with SandboxError.
export function loadImage(sha256, progress) {
  if (!loading.has(sha256)) {
    const image = load(sha256, (fraction) => loading.get(sha256)?.progress?.(fraction));
    image.catch(() => loading.delete(sha256));
    loading.set(sha256, { image });
  }
  return Object.assign(loading.get(sha256), { progress }).image;
}

export const clearImageCache = () => loading.clear();

async function load(sha256, progress) {
  requireSandbox();
  const onMessage = ({ image, share }) => { progress(share ?? 1); return image; };
  for (let attempt = 1; ; attempt++) {
    const loader = new WorkerClient("loader.js");
    try {
      return await loader.request({ sha256 }, onMessage);
    } catch (error) {
      if (error.kind !== "crowded" || attempt === MAX_ATTEMPTS) throw error;
      await new Promise((resolve) => { setTimeout(resolve, 500 + 3000 * Math.random()); });
    } finally {
      loader.terminate();
    }
  }
}
