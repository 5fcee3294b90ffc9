// Web Worker that runs one program at a time for run.js. The Worker has no access to the page, and its
// Content Security Policy blocks network access.
import { FUEL_PER_SECOND, WALL_FACTOR, WALL_SPARE } from "./constants.js";
import { runProgram } from "./program.js";
import { exhaustedResource } from "./traps.js";

const REPORT_INTERVAL_MS = 1000;
let lastReport = { fuel: 0n, at: 0 };

// Post the wall-clock timeout for a guest call, unless a recently posted timeout already covers the call.
function calling(fuel) {
  const at = performance.now();
  if (fuel <= lastReport.fuel && at - lastReport.at < REPORT_INTERVAL_MS) return;
  lastReport = { fuel, at };
  postMessage({ seconds: (WALL_FACTOR * Number(fuel)) / Number(FUEL_PER_SECOND) + WALL_SPARE });
}

onmessage = async ({ data: { request, ...inputs } }) => {
  const slot = { ...inputs, calling, progress: (share) => postMessage({ share }), saved: (text) => postMessage({ text }) };
  try {
    postMessage(await runProgram(slot, request));
  } catch (error) {
    postMessage({ trouble: exhaustedResource(error) || "broken", words: error.message });
  }
};
onmessageerror = () => postMessage({ trouble: "old" });
