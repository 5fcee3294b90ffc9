// Plays a match with the open draft and the selected settings.
import * as game from "./game.js";
import { recordWin, setUpLadder } from "./ladder.js";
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
  let hasStarted = false;
  const show = (update, isOver) => {
    if (!hasStarted) viewer.clear(side);
    hasStarted = true;
    viewer.show(update, isOver);
  };
  const onUpdate = (update) => { show(update, false); options.progress(update.film.moves / update.film.length); };
  const played = await start(team, { ...options, onUpdate }).catch((error) => {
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

async function runAllLayouts() {
  const module = await import("./all-layouts.js").catch(() => showStatus("Cannot reach the site. Check your connection and reload the page.", "bad"));
  module?.runAllLayouts();
}

// Connect the match settings, and show the selected layout. Not called while a recorded match is debugged.
export function setUpMatchSettings() {
  setUpSettings();
  setUpLadder();
  for (const button of document.querySelectorAll("[data-all-layouts]")) button.addEventListener("click", runAllLayouts);
}
