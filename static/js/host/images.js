// Images that are ready to make guests: rewritten once for a browser, compiled once for a page.
import { Trouble } from "./errors.js";
import { Asked } from "./worker-client.js";

const TRIES = 40; // while the site is crowded
// (global i32 (i32.add (i32.const 0) (i32.const 0))): the youngest thing that images need
const PROBE = Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0, 6, 9, 1, 127, 0, 65, 0, 65, 0, 106, 11);

const loading = new Map();

// Throws Trouble in a browser that can run none.
export function requireSandbox() {
  if (!globalThis.Worker || !globalThis.WebAssembly?.validate(PROBE)) throw new Trouble("old");
}

// The image of this name; `progress(share)` hears of its download. Throws Trouble.
export function loadImage(sha256, progress) {
  if (!loading.has(sha256)) {
    const image = load(sha256, (share) => loading.get(sha256)?.progress?.(share));
    image.catch(() => loading.delete(sha256));
    loading.set(sha256, { image });
  }
  return Object.assign(loading.get(sha256), { progress }).image;
}

export const forgetImages = () => loading.clear();

async function load(sha256, progress) {
  requireSandbox();
  const hear = ({ image, share }) => { progress(share ?? 1); return image; };
  for (let tried = 1; ; tried++) {
    const loader = new Asked("loader.js");
    try {
      return await loader.ask({ sha256 }, hear);
    } catch (error) {
      if (error.kind !== "crowded" || tried === TRIES) throw error;
      await new Promise((done) => { setTimeout(done, 500 + 3000 * Math.random()); });
    } finally {
      loader.end();
    }
  }
}
