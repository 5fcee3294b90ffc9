// Renders the errors and warnings from a match or a check. Text from an agent is never parsed as HTML.
import { element } from "../viewer/elements.js";
import { config } from "./game.js";

const MAX_FRAMES = 4;

// Split a stored hint into its text and its link to the guide, as tournament/web/guide/hint_links.py does.
function readHint(stored) {
  const { byCode, byOldWording, fallback } = config.hintPlaces;
  const [, text, code] = /^(.*) \[([a-z\d-]+)\]$/s.exec(stored) ?? [];
  if (Object.hasOwn(byCode, code)) return { text, href: byCode[code] };
  return { text: stored, href: byOldWording.find(([pattern]) => new RegExp(pattern).test(stored))?.[1] ?? fallback };
}

// Render a warning. A hint code at the end of the text is not shown.
export const toast = (message, tone = "warn") => element("p", { className: `toast tone-${tone}` }, element("span", {}, readHint(message).text));

export function button(label, action) {
  const node = element("button", { type: "button", className: "button button-small" }, label);
  node.addEventListener("click", action);
  return node;
}

// Return the traceback frames that are in the team's own files, innermost first and without duplicates.
export function ownFrames({ traceback }) {
  const own = traceback.filter((frame) => frame.own).reverse();
  return [...new Map(own.map((frame) => [`${frame.file} ${frame.line}`, frame])).values()].slice(0, MAX_FRAMES);
}

export const lacksNumpy = (fault) => !config.images.numpy && /No module named 'numpy/.test(fault?.message);

// Render the hint for an agent's error. Return null if there is no hint.
export function hintParagraph(fault) {
  const { text, href } = readHint(fault.hint);
  const hint = lacksNumpy(fault) ? `numpy works on this page only after the server has set it up. ${config.withoutNumpy}` : text;
  if (!hint) return null;
  const more = element("a", { href, target: "_blank", className: "nowrap" }, "Learn more");
  return element("p", { className: "hint" }, element("strong", {}, "Hint:"), ` ${hint} `, more);
}

// Render an agent's error with its hint. `goToLine(frame)` is called when the user clicks a source line.
export function faultCard(fault, goToLine) {
  const card = element("div", { className: "card fault" }, element("p", { className: "fault-message" }, fault.message), hintParagraph(fault) ?? "");
  const buttons = ownFrames(fault).map((frame) => button(`${frame.file}, line ${frame.line}`, () => goToLine(frame)));
  if (buttons.length) card.append(element("div", { className: "row" }, ...buttons));
  return card;
}
