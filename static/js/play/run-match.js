// Plays a match with the open draft and the selected settings.
import * as game from "./game.js";
import { recordWin, setUpLadder } from "./ladder.js";
import { loadModule } from "./lazy-modules.js";
import { viewer } from "./live-viewer.js";
import { matchSettings, setUpSettings } from "./match-settings.js";
import { against, outcomeOf } from "./outcome.js";
import { showProblems } from "./problems.js";
import { showStatus } from "./status.js";
import { runTask } from "./tasks.js";
import { workspace } from "./workspace.js";

// The draft that forfeited the latest match, if any.
export let forfeited;

// Show a match while `start(team, options)` plays it with the open draft, and then its outcome. `opponent`
// describes the opponent. After a win, `onWin()` may return a button to show. Returns the finished match.
export async function watchMatch(side, opponent, options, start, onWin) {
  const team = workspace.versions.seal();
  // The viewer keeps the previous match until this one has started, because it may never start.
  let hasStarted = false, pending;
  const show = (update, isOver) => {
    if (!hasStarted) viewer.clear(side);
    hasStarted = true;
    viewer.show(update, isOver);
  };
  const onUpdate = (update) => {
    pending = viewer.isReady ? null : update;
    if (!pending) show(update, false);
    options.progress(update.film.moves / update.film.length);
  };
  // The viewer is loaded while the match starts, and then catches up with the latest update.
  const viewerReady = viewer.prepare(options.signal).then(() => pending && show(pending, false));
  const [played] = await Promise.all([start(team, { ...options, onUpdate }), viewerReady]).catch((error) => {
    if (hasStarted) viewer.markStopped();
    throw error;
  });
  const { score, text, tone } = outcomeOf(played, side);
  forfeited = played.fault && team;
  show(played, true);
  showProblems(team, played);
  showStatus(`${text[0].toUpperCase()}${text.slice(1)} ${opponent}.`, tone, score > 0 ? onWin?.() : undefined);
  workspace.versions.note(team, `${text} ${opponent}`);
  return played;
}

export const runMatch = () => runTask("Playing…", (options) => {
  const settings = matchSettings(), { side, opponent } = settings;
  return watchMatch(side, against(opponent), options, (team, live) => game.play(team, settings, live), () => recordWin(opponent, runMatch));
});

const runAllLayouts = () => runTask("Playing on all layouts…", async (options) => {
  const [module] = await Promise.all([loadModule("./all-layouts.js", options.signal), viewer.prepare(options.signal)]);
  await module.playAllLayouts(options, runAllLayouts);
});

// Connect the match settings, and show the selected layout. Not called while a recorded match is debugged.
export function setUpMatchSettings() {
  setUpSettings();
  setUpLadder();
  for (const button of document.querySelectorAll("[data-all-layouts]")) button.addEventListener("click", runAllLayouts);
}
