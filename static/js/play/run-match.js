// Plays a match with the open draft and the selected settings.
import * as game from "./game.js";
import { viewer } from "./live-viewer.js";
import { byId } from "./page.js";
import { showProblems } from "./problems.js";
import { showStatus } from "./status.js";
import { runTask } from "./tasks.js";
import { workspace } from "./workspace.js";

// The draft that forfeited the latest match, if any.
export let forfeited;

function outcomeOf({ film: { end }, replay }, side) {
  const margin = replay.faults.length ? "forfeit" : Math.abs(end.score);
  if (!end.winner) return [replay.faults.length ? "could not start" : "drew", "warn"];
  return end.winner === side ? [`won by ${margin}`, "good"] : [`lost by ${margin}`, "bad"];
}

// Show a match while `start(team, options)` plays it with the open draft, and then its outcome. `against`
// describes the opponent. Returns the finished match.
export async function watchMatch(side, against, options, start) {
  const team = workspace.versions.seal();
  const onUpdate = (update) => { viewer.show(update, false); options.progress(update.film.moves / update.film.length); };
  viewer.clear(side);
  const played = await start(team, { ...options, onUpdate }).catch((error) => { viewer.markStopped(); throw error; });
  const [outcome, tone] = outcomeOf(played, side);
  forfeited = played.fault && team;
  showProblems(team, played);
  viewer.show(played, true);
  showStatus(`${outcome[0].toUpperCase()}${outcome.slice(1)} ${against}.`, tone);
  workspace.versions.note(team, `${outcome} ${against}`);
  return played;
}

export const runMatch = () => runTask("Playing…", (options) => {
  const [{ value: url, text: opponent }] = byId("opponent").selectedOptions;
  const match = { opponent, board: byId("board").value, side: byId("side").value, seed: byId("seed").value.trim() || "1" };
  return watchMatch(match.side, `against ${url ? opponent : "itself"}`, options, (team, live) => game.play(team, url, match, live));
});

// Connect the match settings, and show the selected layout. Not called while a recorded match is debugged.
export function setUpMatchSettings() {
  const preview = () => viewer.preview(byId("board").value, game.config.boards[byId("board").value]);
  byId("board").addEventListener("change", preview);
  preview();
}
