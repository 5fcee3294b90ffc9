// The board before the first match: the teams, the layout, the food and the agents at their start.
import { Board } from "../viewer/board.js";
import { element } from "../viewer/elements.js";
import { Film } from "../viewer/playback.js";
import { teamLine } from "../viewer/team-line.js";
import { config } from "./game.js";

export class Preview {
  constructor({ opponent, board: name, side }) {
    const start = Film.start(config.boards[name], { red: opponent.label, blue: opponent.label, [side]: "Your team" });
    const board = this.board = new Board(start);
    board.canvas.setAttribute("aria-label", `The start of a match on the layout ${name}. Press Shift and an arrow key for coordinates.`);
    board.canvas.tabIndex = 0;
    board.canvas.addEventListener("keydown", (event) => board.cursor.handleKey(event, { x: 1, y: 1 }));
    const description = element("p", {}, element("strong", {}, opponent.label), element("span", { className: "soft" }, opponent.description));
    this.element = element("div", { className: "viewer-stage play-preview" }, teamLine(start, element("span", { className: "soft" }, "vs")), board.element, description);
  }

  fit() {
    const { clientWidth, clientHeight } = this.board.element;
    if (this.board.fit(clientWidth, clientHeight)) this.board.draw(0, Infinity, null);
  }
}
