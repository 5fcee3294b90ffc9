// Entry point of the Play page, on which students edit and run their code in the browser. Connects the
// buttons to their tasks.
import { loadImage } from "../host/images.js";
import { preloadWorker } from "../host/run.js";
import { checkAndSubmit } from "./check.js";
import { fetchBytes } from "./engine-rpc.js";
import { config } from "./game.js";
import { setUpOpening } from "./open-team.js";
import { byId } from "./page.js";
import { openComparisonDialog } from "./run-comparison.js";
import { runMatch, setUpMatchSettings } from "./run-match.js";
import "./save-shortcut.js";
import { setUpSplitter } from "./splitter.js";
import { showStatus } from "./status.js";
import { isRunning, setBusy, stopTask } from "./tasks.js";
import { workspace } from "./workspace.js";

loadImage(config.images.plain).then(preloadWorker, (error) => isRunning() || showStatus(error.message, "bad"));
// Prefetch only. A failed download is retried when the file is needed.
fetchBytes(config.baseline).catch(() => {});

setUpSplitter(byId("split-columns"));
setUpSplitter(byId("split-rows"));

const debugging = byId("debug") && await import("./debug-match.js");
const run = debugging?.repeatMatch ?? runMatch;
if (!debugging) setUpMatchSettings();
await workspace.load();
setBusy(null);
byId("setup").addEventListener("submit", (event) => { event.preventDefault(); if (isRunning()) stopTask(); else run(); });
byId("hand-in").addEventListener("click", checkAndSubmit);
byId("compare").addEventListener("click", () => openComparisonDialog());
byId("play").addEventListener("keydown", ({ key, ctrlKey, metaKey }) => { if (key === "Enter" && (ctrlKey || metaKey)) run(); });
setUpOpening();
debugging?.showRecordedMatch();
