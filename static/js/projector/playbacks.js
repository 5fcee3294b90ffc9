// Loads the matches of a show in advance, so that it keeps playing without a network.
import { Film } from "../viewer/playback.js";
import { weightsOf } from "./pace.js";

const PARALLEL_REQUESTS = 4;
const scripts = new Map();

// A page that was opened from disk cannot fetch JSON, so a static report has a script for each pairing.
window.showPairing = (pairing) => {
  document.currentScript.pairing = pairing;
};

function loadScript(source) {
  return new Promise((resolve) => {
    const script = Object.assign(document.createElement("script"), { src: source });
    script.onload = script.onerror = () => resolve(script.pairing);
    document.head.append(script);
  });
}

// Return the playback document, or nothing if the replay is missing or damaged.
async function loadDocument({ source, number }) {
  if (!source) return null;
  if (source.endsWith(".js")) {
    if (!scripts.has(source)) scripts.set(source, loadScript(source));
    const pairing = await scripts.get(source);
    return pairing?.playbacks[pairing.matches.findIndex((one) => one.number === number)];
  }
  const response = await fetch(source);
  if (response.status === 404) return null;
  if (!response.ok) throw new Error(`The server returned error ${response.status}.`);
  return response.json();
}

// Set `playback` and `weights` on each match. `playback` is null if there is no replay.
export async function loadMatches(matches, onProgress) {
  const waiting = matches.filter((match) => match.playback === undefined);
  async function work() {
    for (let match = waiting.shift(); match; match = waiting.shift()) {
      const found = await loadDocument(match);
      match.playback = found ? new Film(found) : null;
      match.weights = found ? weightsOf(match.playback) : [];
      onProgress(matches.length - waiting.length);
    }
  }
  await Promise.all(Array.from({ length: PARALLEL_REQUESTS }, work));
}
