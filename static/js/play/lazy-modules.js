// Loads the parts of the Play page that are not needed until the user acts.
import { SandboxError } from "../host/errors.js";
import { rejectOnAbort } from "../host/run.js";
import { showStatus } from "./status.js";

const modules = new Map();

// Chromium remembers a failed import until the page is reloaded. The import therefore starts only after the
// site has answered, so that an attempt without a connection can be repeated.
async function importIfReachable(url) {
  const response = await fetch(url, { method: "HEAD", cache: "no-store" }).catch(() => null);
  if (!response || response.status >= 500) throw new SandboxError("network");
  return import(url).catch((cause) => { throw new Error("Part of this page could not be loaded. Check your connection and reload the page.", { cause }); });
}

// Return the module at `path`, which is relative to this folder. Throws an error with a message for the user,
// or the abort reason of `signal`.
export function loadModule(path, signal) {
  if (!modules.has(path)) {
    modules.set(path, importIfReachable(new URL(path, import.meta.url)));
    modules.get(path).catch(() => modules.delete(path));
  }
  return Promise.race([modules.get(path), rejectOnAbort(signal)]);
}

// Call `use(module)`, or show in the status line why the module could not be loaded.
export const withModule = (path, use) => loadModule(path).then(use, (error) => showStatus(error.message, "bad"));
