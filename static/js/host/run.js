// Runs the main program of a runtime image (CPython and the game engine in WebAssembly) in a Web Worker. The
// fuel limit on instructions normally stops runaway code, and a wall-clock timeout is the fallback.
import { WALL_SPARE } from "./constants.js";
import { clearImageCache, loadImage } from "./images.js";
import { SandboxError } from "./errors.js";
import { WorkerClient } from "./worker-client.js";

// In Safari's engine, modules stay ten times slower permanently if a Worker is terminated while they are
// warming up. In Safari, Workers are therefore reused, and the compiled modules are discarded whenever a
// Worker has to be terminated.
const REUSE_WORKERS = navigator.vendor.startsWith("Apple");
let idle = [];

// Start an idle Worker if there is none, so that its scripts are loaded before the next run.
export function preloadWorker() {
  idle = idle.filter(({ hasFailed }) => !hasFailed);
  if (!idle.length) idle.push(new WorkerClient("worker.js"));
}

export const rejectOnAbort = (signal) => new Promise((resolve, reject) => { signal?.addEventListener("abort", () => reject(signal.reason)); });

// Run a program and return its reply as { word, rest }, which are the status line and the remaining text.
//
// `slot` is { images, request, files }, as described in program.js, except that `images` contains SHA-256
// digests. `loading(fraction)` is called while the images are downloaded. Throws SandboxError, or the abort
// reason of `signal`.
export async function run(slot, { loading, progress, saved, signal } = {}) {
  const images = [];
  for (const name of new Set(slot.images)) images.push(await Promise.race([loadImage(name, loading), rejectOnAbort(signal)]));
  preloadWorker();
  const worker = idle.pop();
  // Count timer ticks instead of reading a clock, so that time in sleep mode does not count.
  let reply, secondsLeft = 2 * WALL_SPARE;
  const watchdog = setInterval(() => { if (--secondsLeft < 0) worker.fail(new SandboxError("slow")); }, 1000);
  const onMessage = (message) => {
    if ("seconds" in message) secondsLeft = message.seconds;
    if ("share" in message) progress?.(message.share);
    if ("text" in message) saved?.(message.text);
    return "word" in message && message;
  };
  try {
    progress?.(0);
    reply = await worker.request({ ...slot, images }, onMessage, signal);
    return reply;
  } finally {
    clearInterval(watchdog);
    if (REUSE_WORKERS && reply) idle.push(worker);
    else worker.terminate();
    if (REUSE_WORKERS && !reply) clearImageCache();
    preloadWorker();
  }
}
