// Sends requests to the game engine that runs in the browser's WebAssembly sandbox
// (pacman_engine/in_image/browser_api.py), and downloads the files that these requests need.
import { run } from "../host/run.js";
import { SandboxError } from "../host/errors.js";

// An error that the user can fix. If the team's main file is ambiguous, `choices` lists the candidates.
// If the team's code has a syntax error, `fault` describes it.
export class Refusal extends Error {
  constructor(message, choices = [], fault = null) {
    super(message);
    Object.assign(this, { choices, fault });
  }
}

// Send a request to the engine and return the parsed response. Throws SandboxError or Refusal.
//
// The last argument is { signal, loading, progress, onUpdate }. `onUpdate` receives partial responses, and
// the other options are passed to `run`.
export async function callEngine(images, request, files, { onUpdate, ...options }) {
  const slot = { images, request: "question", files: { ...files, question: new TextEncoder().encode(JSON.stringify(request)) } };
  const { word, rest } = await run(slot, { ...options, saved: (text) => onUpdate?.(JSON.parse(text)) });
  if (word !== "done") throw new SandboxError("broken", rest);
  const response = JSON.parse(rest);
  if (response.refused) throw new Refusal(response.refused, response.choices, response.fault);
  return response;
}

const cache = new Map();

// Return the bytes at a URL on this site. Successful downloads are cached for the lifetime of the page.
export async function fetchBytes(url, signal) {
  if (cache.has(url)) return cache.get(url);
  const throwNetworkError = () => { throw signal?.reason ?? new SandboxError("network"); };
  const response = await fetch(url, { signal, redirect: "manual" }).catch(throwNetworkError);
  if (response.status >= 500) throwNetworkError();
  if (!response.ok) throw new Refusal("A file that this page needs is no longer available to you. Reload the page.");
  cache.set(url, new Uint8Array(await response.arrayBuffer().catch(throwNetworkError)));
  return cache.get(url);
}

export const loadingMessage = (fraction) => (fraction < 1 ? "Downloading the sandbox (first time only)…" : "Preparing the sandbox…");
