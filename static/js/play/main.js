// Entry point of the Play page, on which students edit and run their code in the browser. Connects the
// buttons to their tasks, and runs one task at a time.
import { loadImage } from "../host/images.js";
import { preloadWorker } from "../host/run.js";
import { pickFiles, uploadLimits, buildUpload, handleDrops } from "../file-picker.js";
import { element } from "../viewer/elements.js";
import { fetchBytes, loadingMessage } from "./engine-rpc.js";
import { Comparison } from "./compare.js";
import { button, faultCard, lacksNumpy, ownFrames, toast } from "./report.js";
import * as game from "./game.js";
import { SubmitDialog } from "./submit.js";
import { LiveViewer } from "./live-viewer.js";
import { Workspace } from "./workspace.js";

const byId = (id) => document.getElementById(id);
const page = byId("play"), findings = byId("findings"), limits = uploadLimits(page);
const workspace = new Workspace((message) => showStatus(message, "bad"));
const { versions } = workspace;
const viewer = new LiveViewer(byId("screen"));
const submitDialog = new SubmitDialog(byId("hand-in-dialog"));
const comparison = new Comparison(byId("compare-dialog"), byId("comparison"));
let running, forfeited;

function showStatus(message, tone = "") {
  if (byId("status").textContent !== message) byId("status").textContent = message;
  byId("status").className = tone && `play-outcome tone-${tone}`;
  if (tone) byId("status").scrollIntoView({ block: "nearest" });
}

function setBusy(controller) {
  running = controller;
  byId("bar").hidden = !controller;
  byId("start").classList.toggle("button-main", !controller);
  byId("start").lastChild.textContent = controller ? "Stop" : "Run";
  byId("start").disabled = false;
  byId("hand-in").disabled = byId("compare").disabled = Boolean(controller);
}

// Abort the running task, if any, and run `action(options)` instead. `options` is meant for `callEngine`.
// Errors are shown in the status line.
async function runTask(message, action) {
  running?.abort();
  const controller = new AbortController();
  const showProgress = (text, fraction) => {
    if (running !== controller) return;
    showStatus(text);
    byId("bar").value = fraction;
  };
  setBusy(controller);
  findings.replaceChildren();
  byId("comparison").hidden = true;
  workspace.editor.unmark();
  showProgress(message, 0);
  byId("status").parentElement.scrollIntoView({ block: "nearest" });
  try {
    await action({ signal: controller.signal, loading: (fraction) => showProgress(loadingMessage(fraction), fraction), progress: (fraction) => showProgress(message, fraction) });
  } catch (error) {
    if (running === controller) showStatus(...(controller.signal.aborted ? ["Stopped."] : [error.message, "bad"]));
  }
  if (running === controller) setBusy(null);
}

// Show an agent's error and any warnings. The failing line is highlighted automatically only if the draft
// that failed is still open.
function showReport(team, { fault, warnings }) {
  const goToLine = (frame) => { workspace.mark(frame, fault.message); workspace.editor.focus(); };
  findings.replaceChildren(...(fault ? [faultCard(fault, goToLine)] : []), ...warnings.map((message) => toast(message)));
  const [location] = fault ? ownFrames(fault) : [];
  if (location && team === versions.current) workspace.mark(location, fault.message);
}

function outcomeOf({ film: { end }, replay }, side) {
  const margin = replay.faults.length ? "forfeit" : Math.abs(end.score);
  if (!end.winner) return [replay.faults.length ? "could not start" : "drew", "warn"];
  return end.winner === side ? [`won by ${margin}`, "good"] : [`lost by ${margin}`, "bad"];
}

const play = () => runTask("Playing…", async (options) => {
  const team = versions.seal(), [{ value: url, text: opponent }] = byId("opponent").selectedOptions;
  const match = { opponent, board: byId("board").value, side: byId("side").value, seed: byId("seed").value.trim() || "1" };
  const onUpdate = (update) => { viewer.show(update, false); options.progress(update.film.moves / update.film.length); };
  viewer.clear(match.side);
  const played = await game.play(team, url, match, { ...options, onUpdate }).catch((error) => { viewer.markStopped(); throw error; });
  const [outcome, tone] = outcomeOf(played, match.side), against = `against ${url ? opponent : "itself"}`;
  forfeited = played.fault && team;
  showReport(team, played);
  viewer.show(played, true);
  showStatus(`${outcome[0].toUpperCase()}${outcome.slice(1)} ${against}.`, tone);
  versions.note(team, `${outcome} ${against}`);
});

const compare = (choice) => runTask("Comparing…", async (options) => {
  const onUpdate = ({ share }) => options.progress(share);
  const { verdict, headline } = await comparison.play(versions.seal(), choice, options, onUpdate);
  showStatus(headline, { better: "good", worse: "bad" }[verdict] ?? "warn");
});

// Check the open draft, then offer to submit it. The server repeats the check and makes the final decision,
// so the user can submit even if the check fails or cannot run in this browser.
const check = () => runTask("Checking…", async (options) => {
  const team = versions.seal(), { steps } = game.config;
  const onSubmitted = (url) => { versions.unsaved.delete(team); window.location.assign(url); };
  const offerSubmitAnyway = (verdict) => findings.append(element("p", {}, button("Submit anyway", () => submitDialog.open(team, verdict, onSubmitted))));
  const onUpdate = (update) => {
    const index = update.steps.findIndex(({ state }) => state === "running");
    if (index < 0) return;
    showStatus(`Checking: ${steps[update.steps[index].name].toLowerCase()}…`);
    byId("bar").value = index / update.steps.length;
  };
  const result = await game.check(team, byId("board").value, { ...options, onUpdate }).catch((error) => { offerSubmitAnyway("Your code was not checked in this browser."); throw error; });
  showReport(team, lacksNumpy(result.fault) ? { ...result, warnings: [] } : result);
  if (result.verdict !== "ready") {
    showStatus("Your code failed the check and was not submitted.", "bad");
    return offerSubmitAnyway("Your code failed the check in this browser.");
  }
  if (result.layout_fault) {
    showReport(team, { ...result, fault: result.layout_fault });
    showStatus("Your code was not submitted because it failed on every real layout that was tried.", "bad");
    return offerSubmitAnyway("Your code failed on every real layout that was tried. It passed only on a test layout with no inner walls.");
  }
  showStatus("Your code passed the check.", "good");
  submitDialog.open(team, `Your code passed the check${team === forfeited ? ", but it forfeited its last match because of an error" : ""}.`, onSubmitted);
});

const open = (picked, main = "") => runTask("Opening…", async (options) => {
  const file = await buildUpload(await picked, limits);
  const team = await game.open(file, main, options).catch((error) => {
    const choices = (error.choices ?? []).map((path) => button(path, () => open(picked, path)));
    if (choices.length) findings.append(element("p", { className: "row" }, ...choices));
    throw error;
  });
  workspace.add(team, file.name);
  showReport(team, team);
  showStatus(`Opened ${file.name}. Press Run to play a match.`);
});

const openUploaded = ({ source, name }) => runTask(`Opening ${name}…`, async (options) => {
  const team = await game.open(new File([await fetchBytes(source, options.signal)], "agent.zip"), "", options);
  const query = new URLSearchParams(window.location.search);
  workspace.show({ ...team, note: name });
  workspace.hasUpload = true;
  workspace.mark({ file: query.get("file"), line: parseInt(query.get("line"), 10) || 1 }, "");
  showStatus(`Opened ${name}. Your changes stay in this browser until you submit them.`);
  if (query.has("old")) comparison.openDialog(versions, compare, query.get("old"));
});

loadImage(game.config.images.plain).then(preloadWorker, (error) => running || showStatus(error.message, "bad"));
// Prefetch only. A failed download is retried when the file is needed.
fetchBytes(game.config.baseline).catch(() => {});
const preview = () => viewer.preview(byId("board").value, game.config.boards[byId("board").value]);

preview();
await workspace.load();
setBusy(null);
byId("setup").addEventListener("submit", (event) => { event.preventDefault(); if (running) running.abort(); else play(); });
byId("board").addEventListener("change", preview);
byId("hand-in").addEventListener("click", check);
byId("compare").addEventListener("click", () => comparison.openDialog(versions, compare));
byId("chosen").addEventListener("change", ({ target }) => { open(pickFiles(target.files)); target.value = ""; });
page.addEventListener("keydown", ({ key, ctrlKey, metaKey }) => { if (key === "Enter" && (ctrlKey || metaKey)) play(); });
handleDrops(page, limits, (picked) => open(picked));
if (page.dataset.source) openUploaded(page.dataset);
