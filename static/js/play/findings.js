// What a match or a check found, as elements. Whatever an agent has said stays text.
import { element } from "../viewer/elements.js";
import { given } from "./game.js";

const MOST_FRAMES = 4;

export const toast = (words, tone = "warn") => element("p", { className: `toast tone-${tone}` }, element("span", {}, words));

export function button(words, act) {
  const made = element("button", { type: "button", className: "button button-small" }, words);
  made.addEventListener("click", act);
  return made;
}

// The lines of the team's own files that led to a fault, each once, the last one first.
export function placesOf({ traceback }) {
  const own = traceback.filter((frame) => frame.own).reverse();
  return [...new Map(own.map((frame) => [`${frame.file} ${frame.line}`, frame])).values()].slice(0, MOST_FRAMES);
}

export const lacksNumpy = (fault) => !given.images.numpy && /No module named 'numpy/.test(fault?.message);

// `go(frame)` brings the visitor to a line.
export function faultCard(fault, go) {
  const card = element("div", { className: "card fault" }, element("p", { className: "fault-message" }, fault.message));
  const hint = lacksNumpy(fault) ? `This page has no numpy until the server has. ${given.withoutNumpy}` : fault.hint;
  if (hint) {
    const [, href] = given.hintPlaces.find(([words]) => new RegExp(words).test(fault.hint));
    const more = element("a", { href, target: "_blank", className: "nowrap" }, "More in the guide");
    card.append(element("p", { className: "hint" }, element("strong", {}, "What helps:"), ` ${hint} `, more));
  }
  const places = placesOf(fault).map((frame) => button(`${frame.file}, line ${frame.line}`, () => go(frame)));
  if (places.length) card.append(element("div", { className: "row" }, ...places));
  return card;
}
