// The match summary: the teams, the current score, the result and the analysis. If an agent's error decided the
// match, the error is shown above the board.
import { analysisTable, findingParagraph } from "./analysis.js";
import { element, icon } from "./elements.js";
import { failingEntry } from "./error-card.js";
import { mark, teamLine, teamName } from "./team-line.js";

const MAX_NAME_LENGTH = 40;

const truncate = (text) => (text.length > MAX_NAME_LENGTH ? `${text.slice(0, MAX_NAME_LENGTH - 1)}…` : text);

// Format a sentence from a playback document. The sentence is stored as [side, rest], and starts with the
// team name of that side.
export const formatSentence = (playback, [side, rest]) => (side ? truncate(playback.team(side)) : "") + rest;

const leadParts = (score) => (score ? [mark(score > 0 ? "red" : "blue"), `+${Math.abs(score)}`] : ["0"]);

// Return the parts of the result. The name is a separate element, so that only the name is cut short.
function resultParts(playback) {
  const [side, rest] = playback.end.headline;
  return side ? [mark(side), teamName(playback, side), rest] : [rest];
}

export class Summary {
  constructor(player) {
    const { playback } = player, { headline, reason } = playback.end;
    this.playback = playback;
    this.lead = element("span", { className: "viewer-lead" });
    this.line = teamLine(playback, this.lead);
    const decided = playback.decided && this.decided((move) => player.jump(move));
    const ended = element("p", {}, element("strong", {}, `${formatSentence(playback, headline)}.`));
    const sides = ["red", "blue"].filter((side) => playback.finding(side));
    this.findings = Object.fromEntries(sides.map((side) => [side, findingParagraph(player, side)]));
    const findings = Object.values(this.findings);
    this.element = element("section", { className: "viewer-summary", "aria-label": "Result" }, ended, ...findings);
    if (playback.fault) this.faultLine(decided);
    else if (reason[1]) ended.append(` ${formatSentence(playback, reason)}.`);
    if (decided && !playback.fault && !findings.length) this.element.append(element("p", {}, decided));
    this.table = analysisTable(player);
    this.element.append(this.table);
    if (playback.rules) this.element.append(element("p", { className: "viewer-soft" }, `Rules: ${playback.rules.full_title}`));
    if (playback.remark) this.element.append(element("p", { className: "viewer-soft" }, `This match is shown using the current rules. ${playback.remark}`));
  }

  decided(jump) {
    const { move, text } = this.playback.decided;
    const button = element("button", { type: "button", className: "link" }, `${formatSentence(this.playback, text)}.`);
    button.addEventListener("click", () => jump(move));
    return button;
  }

  // Create the line about the error that decided the match. `showError` adds the message and source line
  // later.
  faultLine(decided) {
    this.error = element("span");
    this.fault = element("p", { className: "viewer-verdict" }, icon("fault"), element("span", {}, decided, this.error));
  }

  // Show the error message and source line from the failing team's debug log, for visitors who may read it.
  showError({ fault }) {
    if (!fault || !this.error || fault.move !== this.playback.fault[0] || fault.agent !== this.playback.fault[2]) return;
    const own = failingEntry(fault);
    this.error.replaceChildren(` ${fault.message} `, ...(own ? [element("code", {}, own.split("\n")[0].replace(/ in \S+$/, ""))] : []));
  }

  // Show the lead in `frame`, or the result with the winner's name if `isResult` is true.
  show(frame, isResult) {
    const shown = isResult ? this.playback.end : this.playback.score[frame];
    if (shown === this.shown) return;
    this.shown = shown;
    this.lead.classList.toggle("viewer-result", isResult);
    this.lead.replaceChildren(...(isResult ? resultParts(this.playback) : leadParts(shown)));
  }
}
