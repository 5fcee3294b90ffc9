// Compute in this tab: the controls of templates/volunteers/_tab.html.
import { requireSandbox } from "../host/images.js";
import { Trouble } from "../host/errors.js";
import { Client } from "./client.js";
import { computer } from "./host-info.js";

const FOR_A_JOB = 2 ** 30; // bytes of memory
const part = (name) => document.getElementById(`tab-${name}`);
const given = { jobs: 0, seconds: 0, credit: 0 };
const label = part("button").textContent;
let client, awake;

const isOn = () => Boolean(client && !client.isStopped);
const write = (name, words) => { if (part(name).textContent !== words) part(name).textContent = words; };

function show() {
  const { running, words } = client, bars = part("bars");
  write("button", isOn() ? "Stop computing" : label);
  part("button").classList.toggle("button-main", !isOn());
  write("status", running.some(({ share }) => share < 1) ? "Computing." : `${isOn() ? "Waiting for work." : "Stopped."} ${words}`);
  while (bars.children.length > running.length) bars.lastChild.remove();
  running.forEach(({ share }, place) => {
    const bar = bars.children[place] ?? bars.appendChild(document.createElement("progress"));
    bar.setAttribute("aria-label", `Job ${place + 1}`);
    bar.value = share;
  });
  part("given").hidden = false;
  write("jobs", String(given.jobs));
  write("jobs-label", given.jobs === 1 ? "completed job" : "completed jobs");
  write("time", given.seconds < 100 ? `${Math.round(given.seconds)} s` : `${Math.round(given.seconds / 60)} min`);
  write("credit", given.credit.toFixed(2));
  if (!isOn()) keepAwake();
}

// A browser takes the lock back whenever the page is hidden.
function keepAwake() {
  awake?.then((lock) => lock?.release());
  const isWanted = isOn() && part("awake").checked && !document.hidden;
  awake = isWanted ? navigator.wakeLock.request("screen").catch(() => { part("awake").checked = false; }) : null;
}

async function attach(form) {
  requireSandbox();
  const answer = await fetch(form.action, { method: "POST", body: new FormData(form) }).catch(() => null);
  if (!(answer?.status < 500)) throw new Trouble("network");
  const account = await answer.json().catch(() => ({ error: "You have been signed out. Reload this page and sign in again." }));
  if (account.error) throw new Error(account.error);
  return account;
}

async function start(form) {
  client = new Client(await attach(form), Number(part("cores").value), given, show);
  const working = client.work();
  navigator.locks?.request("computing", { mode: "shared" }, () => working).catch(() => {}); // a tab with a lock is not frozen
  keepAwake();
  show();
}

const half = Math.max(1, Math.floor(Math.min(computer.cores / 2, computer.memory / FOR_A_JOB)));
for (let cores = 1; cores <= computer.cores; cores++) part("cores").add(new Option(`${cores} of ${computer.cores}`, cores, false, cores === half));
part("cores").addEventListener("change", ({ target }) => client?.allow(Number(target.value)));
part("awake").parentElement.hidden = !navigator.wakeLock;
part("awake").addEventListener("change", keepAwake);
document.addEventListener("visibilitychange", keepAwake);
window.addEventListener("pagehide", () => client?.leave());

let starting;
part("form").addEventListener("submit", (event) => {
  event.preventDefault();
  if (isOn()) client.stop();
  else starting ??= start(event.target).catch((error) => write("status", error.message)).finally(() => { starting = null; });
});
part("form").hidden = false;
