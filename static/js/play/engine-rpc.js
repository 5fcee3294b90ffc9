// Questions to the game inside an image (pacman_engine/in_image/browser_api.py), and the files that they need.
import { run } from "../host/run.js";
import { Trouble } from "../host/errors.js";

// What the visitor can put right. `choices` are files of which one could play.
export class Refusal extends Error {
  constructor(sentence, choices = []) {
    super(sentence);
    this.choices = choices;
  }
}

// `work`: { signal, loading, progress, told }; `told` gets the answer so far. Throws Trouble or Refusal.
export async function ask(images, question, files, { told, ...work }) {
  const slot = { images, request: "question", files: { ...files, question: new TextEncoder().encode(JSON.stringify(question)) } };
  const { word, rest } = await run(slot, { ...work, saved: (text) => told?.(JSON.parse(text)) });
  if (word !== "done") throw new Trouble("broken", rest);
  const answer = JSON.parse(rest);
  if (answer.refused) throw new Refusal(answer.refused, answer.choices);
  return answer;
}

const known = new Map();

// The bytes at an address of the site, fetched once.
export async function fetched(address, signal) {
  if (known.has(address)) return known.get(address);
  const cutOff = () => { throw signal?.reason ?? new Trouble("network"); };
  const answer = await fetch(address, { signal, redirect: "manual" }).catch(cutOff);
  if (answer.status >= 500) cutOff();
  if (!answer.ok) throw new Refusal("A file that this page needs is no longer available to you. Reload the page.");
  known.set(address, new Uint8Array(await answer.arrayBuffer().catch(cutOff)));
  return known.get(address);
}

export const loadingWords = (share) => (share < 1 ? "Downloading the sandbox (first time only)…" : "Preparing the sandbox…");
