// Errors that prevent this browser from running the sandbox or finishing a job. The sandboxed code is never
// at fault for these errors. Each message includes advice for the user.
import { hasStacks } from "./features.js";

const MESSAGES = {
  old: "This browser cannot run the sandbox because it is too old or WebAssembly is turned off. Use Chrome, Edge or Firefox 114 or later, or Safari 17.4 or later.",
  network: "Cannot reach the site. Check your connection, then try again.",
  crowded: "Too many people are downloading the sandbox right now. Try again in a minute.",
  replaced: "The site's sandbox has been updated. Reload the page.",
  damaged: "The sandbox download was incomplete or damaged. Try again.",
  memory: "This device does not give the page enough memory, which is common on older iPhones. The team's code is not the cause. Close other tabs and try again, or use a computer.",
  stack: `The code's calls are nested too deeply for this browser's stack, which is smaller than the server's. ${hasStacks
    ? "Check for infinite recursion, or run the code on the server or with pacman-engine on your own computer."
    : "For a larger stack, use Chrome or Edge 137, Firefox 153, Safari 27 or a later version."}`,
  slow: "The match was stopped because this device was running too slowly. The team's code is not the cause. Try again when the device is less busy.",
};

export class SandboxError extends Error {
  constructor(kind, detail = "") {
    super(MESSAGES[kind] ?? `The sandbox failed in this browser (${detail}). Reload the page or try another browser.`);
    this.kind = kind;
  }
}
