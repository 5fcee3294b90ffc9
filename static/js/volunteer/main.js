// Entry point for volunteer computing in a browser tab. Drives the controls in
// templates/volunteers/_browser_computing.html.
import { requireSandbox } from "../host/images.js";
import { SandboxError } from "../host/errors.js";
import { Client } from "./client.js";
import { computer } from "./host-info.js";

const MEMORY_BYTES_PER_JOB = 2 ** 30;
const byName = (name) => document.getElementById(`tab-${name}`);
const totals = { jobs: 0, seconds: 0, credit: 0 };
const label = byName("button").textContent;
let client, wakeLock;

const isOn = () => Boolean(client && !client.isStopped);
const setText = (name, text) => { if (byName(name).textContent !== text) byName(name).textContent = text; };

function show() {
  const { running, message } = client, bars = byName("bars");
  setText("button", isOn() ? "Stop computing" : label);
  byName("button").classList.toggle("button-main", !isOn());
  setText("status", running.some(({ progress }) => progress < 1) ? "Computing." : `${isOn() ? "Waiting for work." : "Stopped."} ${message}`);
  while (bars.children.length > running.length) bars.lastChild.remove();
  running.forEach(({ progress }, index) => {
    const bar = bars.children[index] ?? bars.appendChild(document.createElement("progress"));
    bar.setAttribute("aria-label", `Job ${index + 1}`);
    bar.value = progress;
  });
  byName("given").hidden = false;
  setText("jobs", String(totals.jobs));
  setText("jobs-label", totals.jobs === 1 ? "completed job" : "completed jobs");
  setText("time", totals.seconds < 100 ? `${Math.round(totals.seconds)} s` : `${Math.round(totals.seconds / 60)} min`);
  setText("credit", totals.credit.toFixed(2));
  if (!isOn()) keepAwake();
}

// Acquire or release the screen wake lock. Browsers release the lock whenever the page is hidden.
function keepAwake() {
  wakeLock?.then((lock) => lock?.release());
  const isWanted = isOn() && byName("awake").checked && !document.hidden;
  wakeLock = isWanted ? navigator.wakeLock.request("screen").catch(() => { byName("awake").checked = false; }) : null;
}

async function attach(form) {
  requireSandbox();
  const response = await fetch(form.action, { method: "POST", body: new FormData(form) }).catch(() => null);
  if (!(response?.status < 500)) throw new SandboxError("network");
  const account = await response.json().catch(() => ({ error: "You have been signed out. Reload this page and sign in again." }));
  if (account.error) throw new Error(account.error);
  return account;
}

async function start(form) {
  client = new Client(await attach(form), Number(byName("cores").value), totals, show);
  const working = client.run();
  // Browsers do not freeze a tab that holds a lock.
  navigator.locks?.request("computing", { mode: "shared" }, () => working).catch(() => {});
  keepAwake();
  show();
}

const defaultCores = Math.max(1, Math.floor(Math.min(computer.cores / 2, computer.memory / MEMORY_BYTES_PER_JOB)));
for (let cores = 1; cores <= computer.cores; cores++) byName("cores").add(new Option(`${cores} of ${computer.cores}`, cores, false, cores === defaultCores));
byName("cores").addEventListener("change", ({ target }) => client?.setCores(Number(target.value)));
byName("awake").parentElement.hidden = !navigator.wakeLock;
byName("awake").addEventListener("change", keepAwake);
document.addEventListener("visibilitychange", keepAwake);
window.addEventListener("pagehide", () => client?.leave());

let starting;
byName("form").addEventListener("submit", (event) => {
  event.preventDefault();
  if (isOn()) client.stop();
  else starting ??= start(event.target).catch((error) => setText("status", error.message)).finally(() => { starting = null; });
});
byName("form").hidden = false;
