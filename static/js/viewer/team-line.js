// The line above the board, with the names of the two teams.
import { element } from "./elements.js";

export const mark = (side) =>
  element("span", { className: `viewer-dot viewer-${side} ${side === "red" ? "viewer-round" : ""}` });

export const teamName = (playback, side) => element("span", { className: "viewer-name" }, playback.team(side));

// `middle` goes between the two names.
export function teamLine(playback, middle) {
  const team = (side, ...parts) =>
    element("span", { className: `viewer-team viewer-team-${side}`, title: playback.team(side) }, ...parts);
  const names = ["red", "blue"].map((side) => teamName(playback, side));
  return element(
    "div",
    { className: "viewer-line" },
    team("red", mark("red"), names[0]),
    middle,
    team("blue", names[1], mark("blue")),
  );
}
