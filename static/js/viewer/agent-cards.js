// The cards in the debug panel. Each card shows one agent's output and time use up to the current move.
import { formatDuration } from "./charts.js";
import { element } from "./elements.js";
import { isRed } from "./palette.js";

const CALL_LABELS = { load: "While loading", create: "In createTeam", start: "Before the first move", final: "After the last move", match: "Whole match" };
const sum = (numbers) => numbers.reduce((total, number) => total + (number ?? 0), 0);

export class AgentCards {
  constructor(log, jump) {
    Object.assign(this, { log, jump, key: "" });
    this.cards = log.numbers.map((number) => this.card(number));
    this.element = element("div", { className: "viewer-notebook" }, ...this.cards.map(({ section }) => section));
  }

  card(number) {
    const [when, time, output] = ["viewer-when", "viewer-time", "viewer-output"].map((className) => element("div", { className }));
    const mark = element("span", { className: `viewer-dot viewer-agent-${number} ${isRed(number) ? "viewer-round" : ""}` });
    const title = element("h3", {}, mark, `Agent ${number}`);
    return { number, when, time, output, section: element("section", { className: "viewer-card" }, element("header", {}, title, when), time, output) };
  }

  show(frame) {
    for (const card of this.cards) {
      const turn = this.log.turn(card.number, frame);
      const move = this.log.agents[card.number].turns[turn];
      const passed = frame - move;
      card.when.textContent = turn < 0 ? "has not moved yet" : passed ? `last moved at move ${move}` : `choosing move ${move}`;
      card.section.classList.toggle("viewer-now", passed === 0);
      const key = `${turn} ${frame === this.log.playback.moves}`;
      if (card.key === key) continue;
      card.key = key;
      this.showTime(card, turn);
      card.output.replaceChildren(...this.output(card.number, frame, move));
    }
  }

  showTime({ number, time }, turn) {
    const { limits, agents } = this.log;
    const seconds = agents[number].seconds[turn];
    if (seconds === undefined || seconds === null) return void time.replaceChildren();
    const total = sum(agents[number].seconds.slice(0, turn + 1));
    const bar = element("meter", { min: 0, max: limits.move, high: limits.warning, optimum: 0, value: seconds });
    bar.setAttribute("aria-label", "Time used for this move");
    time.replaceChildren(bar, element("span", {}, `This move: ${formatDuration(seconds)} of ${limits.move} s`), element("span", {}, `Total: ${formatDuration(total)} of ${limits.total} s`));
  }

  output(number, frame, move) {
    const calls = this.log.recentOutput(number, frame);
    if (!calls.length) return [];
    const isNow = calls[0].move === move;
    const silent = isNow ? [] : [element("p", { className: "viewer-soft" }, "No output for this move.")];
    return [...silent, ...calls.map((call) => this.renderCall(call, call.move === move))];
  }

  renderCall(call, isNow) {
    const label = element("button", { type: "button", className: "link" }, CALL_LABELS[call.call] ?? `Move ${call.move}`);
    label.addEventListener("click", () => this.jump(call.move));
    const texts = ["stdout", "stderr"].filter((name) => call[name]).map((name) => element("pre", { className: `viewer-${name}`, tabIndex: 0 }, call[name]));
    const cut = call.cut ? [element("p", { className: "viewer-soft" }, "Some output was omitted because it was too long.")] : [];
    return element("div", { className: isNow ? "viewer-said" : "viewer-said viewer-past" }, label, ...texts, ...cut);
  }
}
