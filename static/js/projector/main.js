// Entry point of the projector view (templates/projector/page.html).
//
// The options and the place in the show are kept in the history entry, so that a reload continues from there. They
// are not in the URL, because the address bar might suggest one that opens at the podium.
import { Presenter } from "./presenter.js";
import { release } from "./release.js";
import { Reveal } from "./reveal.js";
import { Setup } from "./setup.js";

const SAVE_INTERVAL_MS = 1000; // Browsers limit how often a page may replace its history entry.

const part = (id) => document.getElementById(id);
const show = JSON.parse(part("show").textContent);
const version = part("reveal")?.dataset.version;
const setup = new Setup(show);
const state = { presenter: null, isRehearsal: false, problem: "", saved: {} };
const reveal = part("reveal") && new Reveal(part("reveal"), (problem) => showStatus({ problem }));

function showStatus(changes = {}) {
  const { presenter, isRehearsal, problem } = Object.assign(state, changes);
  part("status").textContent = [presenter?.isPaused && "Paused", isRehearsal ? "Rehearsal" : problem].filter(Boolean).join(" · ");
}

function savePlace(slide, frame) {
  if (!state.isRehearsal) reveal?.to(setup.plan.slides[slide].revealed);
  const now = performance.now();
  if (slide === state.saved.slide && now - state.saved.at < SAVE_INTERVAL_MS && frame < setup.plan.slides[slide].match?.playback?.moves) return;
  state.saved = { slide, at: now };
  window.history.replaceState({ options: setup.values, version, isRehearsal: state.isRehearsal, slide, frame }, "");
}

function keepAwake() {
  if (state.presenter) navigator.wakeLock?.request("screen").catch(() => {}); // Refused on low battery, for example.
}

function enterFullScreen() {
  document.documentElement.requestFullscreen?.().catch(() => {}); // The show also works in a window.
}

function begin(isRehearsal, slide, frame = 0) {
  [part("setup").hidden, part("screen").hidden] = [true, false];
  part("screen").classList.toggle("is-rehearsal", isRehearsal);
  part("screen").focus();
  showStatus({ isRehearsal, presenter: new Presenter(part("stage"), show, { ...setup.plan, onPlace: savePlace }) });
  state.presenter.goTo(slide, frame);
  keepAwake();
}

function backToSetup() {
  state.presenter.close();
  state.presenter = null;
  [part("setup").hidden, part("screen").hidden] = [false, true];
  window.history.replaceState(null, "");
}

function setPaused(isPaused, isBlank = false) {
  part("screen").classList.toggle("is-blank", isPaused && isBlank);
  state.presenter.setPaused(isPaused);
  showStatus();
}

// A paused show first resumes, so that nobody skips a slide that they cannot see.
const step = (direction) => () => (state.presenter.isPaused ? setPaused(false) : state.presenter[direction]());
const blank = () => setPaused(!part("screen").classList.contains("is-blank"), true);
const KEYS = {
  ...Object.fromEntries(["arrowright", "arrowdown", "pagedown", " ", "enter"].map((key) => [key, step("next")])),
  ...Object.fromEntries(["arrowleft", "arrowup", "pageup", "backspace"].map((key) => [key, step("previous")])),
  b: blank,
  ".": blank,
  p: () => setPaused(!state.presenter.isPaused),
  f: enterFullScreen,
  f5: enterFullScreen, // A clicker's button for starting a slide show.
  s: backToSetup,
};

document.addEventListener("keydown", (event) => {
  const action = KEYS[event.key?.toLowerCase()];
  const pressesButton = event.target.closest("button") && [" ", "Enter"].includes(event.key);
  if (!state.presenter || !action || pressesButton || event.ctrlKey || event.metaKey || event.altKey) return;
  event.preventDefault();
  if (!event.repeat) action();
});
document.addEventListener("visibilitychange", keepAwake);
part("screen").addEventListener("click", (event) => event.target.closest("form") || step("next")());
part("screen").addEventListener("submit", (event) => {
  event.preventDefault();
  release(event.target, (problem) => showStatus({ problem }));
});

setup.form.addEventListener("submit", (event) => {
  event.preventDefault();
  const choice = event.submitter.value;
  const slide = choice === "continue" ? setup.plan.slides.findIndex((one) => one.revealed >= reveal.count) : 0;
  enterFullScreen();
  begin(choice === "rehearse", slide);
});

async function open() {
  const place = window.history.state;
  if (place) setup.values = place.options;
  // The typeface's subsets load only when a name needs them, which may be after the network has gone.
  const names = Object.values(show.teams).map((team) => team.name).join("");
  await Promise.all([setup.prepare(), document.fonts.load("1em Inter", `${names}0–`).catch(() => {})]);
  // After a correction, the same place could reveal results that nobody has watched.
  if (place && setup.plan && place.version === version) begin(place.isRehearsal, place.slide, place.frame);
}

open();
