// Requests to the project, over a line that may be away for hours.
import { Trouble } from "../host/errors.js";

const PATIENCE = 120000; // ms for one request
const LONGEST_REST = 60; // seconds

// Waits so long, until the signal, or until the network is back.
export function rest(seconds, signal) {
  return new Promise((done) => {
    const over = new AbortController();
    const end = () => { over.abort(); clearTimeout(timer); done(); };
    const timer = setTimeout(end, signal?.aborted ? 0 : 1000 * seconds);
    signal?.addEventListener("abort", end, { signal: over.signal });
    window.addEventListener("online", end, { signal: over.signal });
  });
}

export const restAfter = (failures) => Math.min(LONGEST_REST, 2 ** failures) * (0.5 + Math.random() / 2);

// What `read(response)` makes of the answer; null if there is nothing at the path. Else throws Trouble.
export async function asked(path, read, options = {}) {
  try {
    const answer = await fetch(path, { ...options, credentials: "omit", signal: AbortSignal.timeout(PATIENCE) });
    if (answer.status === 404) return null;
    if (answer.ok) return await read(answer);
  } catch {
    // the same as an error of the server
  }
  throw new Trouble("network");
}

// Tries until the line lets it through, or until the signal.
export async function patiently(attempt, signal) {
  for (let failures = 1; ; failures++) {
    signal.throwIfAborted();
    try {
      return await attempt();
    } catch (error) {
      if (!["network", "crowded"].includes(error.kind)) throw error;
    }
    await rest(restAfter(failures), signal);
  }
}
