// The description of this computer that the tab sends to the BOINC project, and the tab's BOINC host
// identity.
import { hex } from "../host/bytes.js";

const BROWSERS = { Edge: /Edg/, Firefox: /Firefox|FxiOS/, Chrome: /Chrom|CriOS/, Safari: /Safari/ };
const SYSTEMS = { Android: /Android/, iOS: /iPhone|iPad/, ChromeOS: /CrOS/, Windows: /Windows/, macOS: /Mac/, Linux: /Linux/ };
const DEFAULT_MEMORY_GB = 2; // Used if the browser does not report the memory size.

const matchUserAgent = (names, fallback) => Object.keys(names).find((name) => names[name].test(navigator.userAgent)) ?? fallback;
const system = matchUserAgent(SYSTEMS, "another system");

export const computer = {
  name: `${matchUserAgent(BROWSERS, "A browser")} on ${system}`,
  system,
  cores: navigator.hardwareConcurrency || 1,
  memory: (navigator.deviceMemory ?? DEFAULT_MEMORY_GB) * 2 ** 30,
};

// Return this browser's BOINC host record for a user, as { id, calls, cpid } with a `save()` method.
//
// Without local storage, the browser becomes a new host each time. A second tab also becomes a separate host,
// as a copied BOINC client does.
export function loadHost(person) {
  const name = `host of ${person}`;
  const host = { id: 0, calls: 0, cpid: hex(crypto.getRandomValues(new Uint8Array(16))) };
  const ignoreErrors = (action) => { try { action(); } catch { /* Continue without storage. */ } };
  ignoreErrors(() => Object.assign(host, JSON.parse(localStorage.getItem(name))));
  host.save = () => ignoreErrors(() => localStorage.setItem(name, JSON.stringify(host)));
  return host;
}
