// A Worker that runs one program for run.js. It has neither the page nor, by its policy, the network.
import { FUEL_PER_SECOND, WALL_FACTOR, WALL_SPARE } from "./constants.js";
import { runProgram } from "./program.js";
import { lacking } from "./traps.js";

const OFTEN = 1000; // ms
let told = { fuel: 0n, at: 0 };

// Tells how long a call may take, unless what was told a moment ago is enough for it.
function calling(fuel) {
  const at = performance.now();
  if (fuel <= told.fuel && at - told.at < OFTEN) return;
  told = { fuel, at };
  postMessage({ seconds: (WALL_FACTOR * Number(fuel)) / Number(FUEL_PER_SECOND) + WALL_SPARE });
}

onmessage = async ({ data: { request, ...given } }) => {
  const slot = { ...given, calling, progress: (share) => postMessage({ share }), saved: (text) => postMessage({ text }) };
  try {
    postMessage(await runProgram(slot, request));
  } catch (error) {
    postMessage({ trouble: lacking(error) || "broken", words: error.message });
  }
};
onmessageerror = () => postMessage({ trouble: "old" });
