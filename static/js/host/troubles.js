// Why this browser comes to no result, with the way out. None of it is a guest's fault.
import { hasStacks } from "./rewrite/stacks.js";

const SENTENCES = {
  old: "This browser cannot run the sandbox: it is too old, or WebAssembly is switched off. Chrome, Edge and Firefox from 114 on can, and Safari from 17.4.",
  network: "The site cannot be reached just now. Check your network, then try again.",
  crowded: "Too many are fetching the sandbox just now. Try again in a minute.",
  replaced: "The site has another sandbox by now. Load this page again.",
  damaged: "The sandbox did not arrive whole. Try again.",
  memory: "This device gives the page too little memory, as older iPhones do; that is no fault of the code. Close other tabs and try again, or use a computer.",
  stack: `The code nests calls more deeply than the stack of this browser allows; the server's is larger. ${hasStacks
    ? "Look for a recursion without end, or run it on the server or at home."
    : "Chrome and Edge from 137, Firefox from 153 and Safari from 27 have more."}`,
  slow: "This device took far longer than the code may, so it was given up; that is no fault of the code. Try again when it has less to do.",
};

export class Trouble extends Error {
  constructor(kind, words = "") {
    super(SENTENCES[kind] ?? `The sandbox failed in this browser (${words}). Load this page again, or try another browser.`);
    this.kind = kind;
  }
}
