// Runs the program of an image beside the page, and keeps the wall clock behind its fuel.
import { WALL_SPARE } from "./constants.js";
import { forgetImages, loadImage } from "./images.js";
import { Trouble } from "./errors.js";
import { Asked } from "./worker-client.js";

// In Safari's engine modules stay ten times slower for good if a Worker ends while they warm up. So there
// a Worker runs the next program too, and one that had to be ended takes the modules with it.
const KEEPS_WORKERS = navigator.vendor.startsWith("Apple");
let idle = [];

// Has the next Worker fetch its scripts now.
export function standBy() {
  idle = idle.filter(({ isLost }) => !isLost);
  if (!idle.length) idle.push(new Asked("worker.js"));
}

const stopped = (signal) => new Promise((done, fail) => { signal?.addEventListener("abort", () => fail(signal.reason)); });

// `slot`: { images, request, files }, see program.js, with the images by name. `loading(share)` hears of their
// download. Gives { word, rest }; throws Trouble, or the reason of the signal that stopped it.
export async function run(slot, { loading, progress, saved, signal } = {}) {
  const images = [];
  for (const name of new Set(slot.images)) images.push(await Promise.race([loadImage(name, loading), stopped(signal)]));
  standBy();
  const worker = idle.pop();
  let answer, left = 2 * WALL_SPARE; // ticks, of which a laptop that sleeps has none
  const watch = setInterval(() => { if (--left < 0) worker.fail(new Trouble("slow")); }, 1000);
  const hear = (told) => {
    if ("seconds" in told) left = told.seconds;
    if ("share" in told) progress?.(told.share);
    if ("text" in told) saved?.(told.text);
    return "word" in told && told;
  };
  try {
    progress?.(0);
    answer = await worker.ask({ ...slot, images }, hear, signal);
    return answer;
  } finally {
    clearInterval(watch);
    if (KEEPS_WORKERS && answer) idle.push(worker);
    else worker.end();
    if (KEEPS_WORKERS && !answer) forgetImages();
    standBy();
  }
}
