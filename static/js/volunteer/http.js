// HTTP requests to the BOINC project, with retries for a connection that may be down for hours.
import { SandboxError } from "../host/errors.js";

const REQUEST_TIMEOUT_MS = 120000;
const MAX_BACKOFF_SECONDS = 60;

// Wait for `seconds`. Return early if `signal` is aborted or the browser comes back online.
export function sleep(seconds, signal) {
  return new Promise((resolve) => {
    const listeners = new AbortController();
    const end = () => { listeners.abort(); clearTimeout(timer); resolve(); };
    const timer = setTimeout(end, signal?.aborted ? 0 : 1000 * seconds);
    signal?.addEventListener("abort", end, { signal: listeners.signal });
    window.addEventListener("online", end, { signal: listeners.signal });
  });
}

export const backoffSeconds = (failures) => Math.min(MAX_BACKOFF_SECONDS, 2 ** failures) * (0.5 + Math.random() / 2);

// Fetch `path` and return the result of `read(response)`, or null for a 404 response. Throws SandboxError for
// any other failure.
export async function sendRequest(path, read, options = {}) {
  try {
    const response = await fetch(path, { ...options, credentials: "omit", signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
    if (response.status === 404) return null;
    if (response.ok) return await read(response);
  } catch {
    // Treated in the same way as a server error.
  }
  throw new SandboxError("network");
}

// Call `attempt` until it succeeds or `signal` is aborted. Only network and server-busy errors are retried,
// with exponential backoff.
export async function withRetries(attempt, signal) {
  for (let failures = 1; ; failures++) {
    signal.throwIfAborted();
    try {
      return await attempt();
    } catch (error) {
      if (!["network", "crowded"].includes(error.kind)) throw error;
    }
    await sleep(backoffSeconds(failures), signal);
  }
}
