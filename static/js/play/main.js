// Entry point of the Play page, on which students edit and run their code in the browser. Connects the
// buttons to their tasks.
import { loadImage } from "../host/images.js";
import { preloadWorker } from "../host/run.js";
import { fetchBytes } from "./engine-rpc.js";
import { config } from "./game.js";
import { loadModule, withModule } from "./lazy-modules.js";
import { viewer } from "./live-viewer.js";
import { setUpOpening } from "./open-team.js";
import { byId } from "./page.js";
import { runMatch, setUpMatchSettings } from "./run-match.js";
import "./save-shortcut.js";
import { setUpSplitter } from "./splitter.js";
import { showStatus } from "./status.js";
import { isRunning, runTask, setBusy, stopTask } from "./tasks.js";
import { workspace } from "./workspace.js";

const image = loadImage(config.images.plain);
image.catch((error) => isRunning() || showStatus(error.message, "bad"));
// Prefetch only. A failed download is retried when the file is needed.
fetchBytes(config.baseline).catch(() => {});
// The scripts that run and show a match are prefetched when the user first presses a key or clicks.
new Promise((resolve) => { for (const type of ["keydown", "pointerdown"]) byId("play").addEventListener(type, resolve, { once: true, capture: true }); })
  .then(() => Promise.all([viewer.prepare(), image.then(preloadWorker)]))
  .catch(() => {});

setUpSplitter(byId("split-columns"));
setUpSplitter(byId("split-rows"));

const debugging = byId("debug") && await import("./debug-match.js");
const run = debugging?.repeatMatch ?? runMatch;
if (!debugging) setUpMatchSettings();
await workspace.load();
setBusy(null);
byId("setup").addEventListener("submit", (event) => { event.preventDefault(); if (isRunning()) stopTask(); else run(); });
byId("hand-in").addEventListener("click", () => runTask("Checking…", async (options) => (await loadModule("./check.js", options.signal)).checkAndSubmit(options)));
byId("compare").addEventListener("click", () => withModule("./run-comparison.js", (module) => module.openComparisonDialog()));
byId("play").addEventListener("keydown", ({ key, ctrlKey, metaKey }) => { if (key === "Enter" && (ctrlKey || metaKey)) run(); });
setUpOpening();
debugging?.showRecordedMatch();
