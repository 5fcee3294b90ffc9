// What a match or a check found, as elements. Whatever an agent has said stays text.
import { element } from "../viewer/elements.js";
import { given } from "./game.js";

const MOST_FRAMES = 4;

// Splits a stored hint into its text and its link to the guide, as tournament/web/guide/hint_links.py does.
function readHint(stored) {
  const { byCode, byOldWording, fallback } = given.hintPlaces;
  const [, text, code] = /^(.*) \[([a-z\d-]+)\]$/s.exec(stored) ?? [];
  if (Object.hasOwn(byCode, code)) return { text, href: byCode[code] };
  return { text: stored, href: byOldWording.find(([pattern]) => new RegExp(pattern).test(stored))?.[1] ?? fallback };
}

// A warning may end with a hint code, which is not shown.
export const toast = (words, tone = "warn") => element("p", { className: `toast tone-${tone}` }, element("span", {}, readHint(words).text));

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
  const { text, href } = readHint(fault.hint);
  const hint = lacksNumpy(fault) ? `numpy works on this page only after the server has set it up. ${given.withoutNumpy}` : text;
  if (hint) {
    const more = element("a", { href, target: "_blank", className: "nowrap" }, "Learn more");
    card.append(element("p", { className: "hint" }, element("strong", {}, "Hint:"), ` ${hint} `, more));
  }
  const places = placesOf(fault).map((frame) => button(`${frame.file}, line ${frame.line}`, () => go(frame)));
  if (places.length) card.append(element("div", { className: "row" }, ...places));
  return card;
}
