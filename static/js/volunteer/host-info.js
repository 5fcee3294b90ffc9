// What a tab tells the project of its computer, and which host that is.
import { hex } from "../host/bytes.js";

const BROWSERS = { Edge: /Edg/, Firefox: /Firefox|FxiOS/, Chrome: /Chrom|CriOS/, Safari: /Safari/ };
const SYSTEMS = { Android: /Android/, iOS: /iPhone|iPad/, ChromeOS: /CrOS/, Windows: /Windows/, macOS: /Mac/, Linux: /Linux/ };
const GIGABYTES = 2; // where the browser does not tell

const among = (names, otherwise) => Object.keys(names).find((name) => names[name].test(navigator.userAgent)) ?? otherwise;
const system = among(SYSTEMS, "another system");

export const computer = {
  name: `${among(BROWSERS, "A browser")} on ${system}`,
  system,
  cores: navigator.hardwareConcurrency || 1,
  memory: (navigator.deviceMemory ?? GIGABYTES) * 2 ** 30,
};

// { id, calls, cpid } of this browser for a person. Where nothing can be kept it is a new host each time;
// a second tab becomes another one, as the copy of a client does.
export function hostOf(person) {
  const name = `host of ${person}`;
  const host = { id: 0, calls: 0, cpid: hex(crypto.getRandomValues(new Uint8Array(16))) };
  const ifAllowed = (act) => { try { act(); } catch { /* it goes on without */ } };
  ifAllowed(() => Object.assign(host, JSON.parse(localStorage.getItem(name))));
  host.keep = () => ifAllowed(() => localStorage.setItem(name, JSON.stringify(host)));
  return host;
}
