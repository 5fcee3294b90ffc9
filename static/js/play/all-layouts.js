// Plays the open draft against the selected opponent on every layout, and lists the matches in the Results
// panel.
import { element } from "../viewer/elements.js";
import * as game from "./game.js";
import { nameOf } from "./labels.js";
import { nextOpponentStep } from "./ladder.js";
import { viewer } from "./live-viewer.js";
import { matchSettings } from "./match-settings.js";
import { against, outcomeOf } from "./outcome.js";
import { byId } from "./page.js";
import { showPanel } from "./panels.js";
import { showProblems } from "./problems.js";
import { button, ownFrames, placeOf } from "./report.js";
import { shrinkPane } from "./splitter.js";
import { showStatus } from "./status.js";
import { isRunning } from "./tasks.js";
import { workspace } from "./workspace.js";

const MATCH_PERCENT = 40; // The match pane's share of the height while the user reads the table.

const section = byId("all-layouts");
const signed = (number) => (number < 0 ? `−${-number}` : `${number ? "+" : ""}${number}`);

function errorText(fault) {
  const [frame] = ownFrames(fault);
  return frame ? `${fault.message} (${placeOf(frame)})` : fault.message;
}

// The table of one run. It replaces the previous table only when `show` is called.
class ResultsTable {
  outcomes = [];

  constructor(team, settings, boards) {
    Object.assign(this, { team, settings });
    this.rows = boards.map((board) => element("tr", {}, element("th", { scope: "row" }, board)));
    this.markUnplayed("Waiting");
  }

  count(tone) {
    return this.outcomes.filter((outcome) => outcome.tone === tone).length;
  }

  get totals() {
    return `${this.count("good")} won, ${this.count("warn")} drawn, ${this.count("bad")} lost`;
  }

  show() {
    if (this.isShown) return;
    this.isShown = true;
    section.querySelector("h2").textContent = `${nameOf(this.team)} ${against(this.settings.opponent)}`;
    section.querySelector("tbody").replaceChildren(...this.rows);
    this.showTotals();
    section.hidden = false;
    byId("results").prepend(section);
    showPanel("results");
    byId("panel-results").scrollTop = 0;
    shrinkPane(byId("split-rows"), MATCH_PERCENT);
  }

  showTotals() {
    const { side, seed } = this.settings, score = this.outcomes.reduce((sum, outcome) => sum + outcome.score, 0);
    section.querySelector("[data-totals]").textContent = this.totals;
    section.querySelector("[data-settings]").textContent = `· ${this.outcomes.length} of ${this.rows.length} matches · total score ${signed(score)} · as ${side} · seed ${seed}`;
  }

  fill(row, { label, tone = "soft", score = "", moves = "", error = "", action = "" }) {
    const cell = (className, content, title = "") => element("td", { className, title }, content);
    row.replaceChildren(row.firstChild, cell(`nowrap tone-${tone}`, label), cell("num", score), cell("num", moves), cell("play-result-error tone-bad", error, error), cell("tight", action));
  }

  markUnplayed(label, count = Infinity) {
    for (const row of this.rows.slice(this.outcomes.length, this.outcomes.length + count)) this.fill(row, { label });
  }

  add(played) {
    const row = this.rows[this.outcomes.length], outcome = outcomeOf(played, this.settings.side);
    const action = button("Watch", () => this.watch(row, played));
    action.setAttribute("aria-label", `Watch the match on ${row.firstChild.textContent}`);
    this.fill(row, { ...outcome, score: signed(outcome.score), moves: played.film.moves, error: played.fault ? errorText(played.fault) : "", action });
    this.outcomes.push(outcome);
    this.showTotals();
  }

  watch(row, played) {
    const { side, opponent } = this.settings;
    this.rows.forEach((one) => (one === row ? one.setAttribute("aria-current", "true") : one.removeAttribute("aria-current")));
    viewer.clear(side);
    viewer.show(played, true);
    showProblems(this.team, played);
    if (!isRunning()) showStatus(`${nameOf(this.team)} ${against(opponent)} on ${row.firstChild.textContent}.`);
  }
}

// `options` comes from `runTask`. `runAgain()` starts another run, against the next opponent after a win.
export async function playAllLayouts(options, runAgain) {
  const team = workspace.versions.seal(), settings = matchSettings(), boards = Object.keys(game.config.boards);
  const table = new ResultsTable(team, settings, boards);
  try {
    for (const [index, board] of boards.entries()) {
      const progress = (share) => options.progress((index + share) / boards.length);
      const onUpdate = ({ film }) => { table.show(); progress(film.moves / film.length); };
      table.markUnplayed("Playing…", 1);
      const played = await game.play(team, { ...settings, board }, { ...options, loading: index ? undefined : options.loading, progress, onUpdate });
      table.show();
      table.add(played);
    }
  } finally {
    table.markUnplayed("Not played");
  }
  const lead = table.count("good") - table.count("bad"), summary = `${table.totals} ${against(settings.opponent)}`;
  const next = lead > 0 && nextOpponentStep(settings.opponent, runAgain);
  showStatus(`${summary}.`, lead > 0 ? "good" : lead < 0 ? "bad" : "warn", next && button(next.label, next.action));
  workspace.versions.note(team, summary);
}
