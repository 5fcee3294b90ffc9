// Renders the errors and warnings from a match or a check. Text from an agent is never parsed as HTML.
import { element } from "../viewer/elements.js";
import { config, libraryNeedsNumpy, missesNumpy } from "./game.js";

const MAX_FRAMES = 4;
// The kinds of error that always belong to one agent, and not to the team's start-up.
const AGENT_FAULTS = ["crash", "illegal", "move_time", "warnings", "total_time"];

// Split a stored hint into its text and its link to the guide, as tournament/web/guide/hint_links.py does.
function readHint(stored) {
  const { byCode, byOldWording, fallback } = config.hintPlaces;
  const [, text, code] = /^(.*) \[([a-z\d-]+)\]$/s.exec(stored) ?? [];
  if (Object.hasOwn(byCode, code)) return { text, href: byCode[code] };
  return { text: stored, href: byOldWording.find(([pattern]) => new RegExp(pattern).test(stored))?.[1] ?? fallback };
}

// Render a warning. A hint code at the end of the text is not shown.
export const toast = (message, tone = "warn") => element("p", { className: `toast tone-${tone}` }, element("span", {}, readHint(message).text));

export function button(label, action, className = "button button-small") {
  const node = element("button", { type: "button", className }, label);
  node.addEventListener("click", action);
  return node;
}

// Return the traceback frames that are in the team's own files, innermost first and without duplicates.
export function ownFrames({ traceback }) {
  const own = traceback.filter((frame) => frame.own).reverse();
  const isFirst = (frame, index) => own.findIndex(({ file, line }) => file === frame.file && line === frame.line) === index;
  return own.filter(isFirst).slice(0, MAX_FRAMES);
}

export const lacksNumpy = (fault) => !config.images.numpy && missesNumpy(fault);

// Render the hint for an agent's error. Return null if there is no hint.
function hintParagraph(fault) {
  const { text, href } = readHint(fault.hint);
  let hint = text;
  if (lacksNumpy(fault)) hint = `numpy works on this page only after the server has set it up. ${config.withoutNumpy}`;
  else if (libraryNeedsNumpy && missesNumpy(fault)) hint = "The course library uses numpy here. Try again, and this page will load numpy.";
  if (!hint) return null;
  const more = element("a", { href, target: "_blank", className: "nowrap" }, "Learn more");
  return element("p", { className: "hint" }, element("strong", {}, "Hint:"), ` ${hint} `, more);
}

export const placeOf = ({ file, line }) => `${file}, line ${line}`;

// Render an agent's error: exception, line, Debug button, hint and traceback. `debug(frame)` is called with a
// frame of the traceback. An error without a line has no button. `verdict` is a sentence to put first.
export function faultCard(fault, debug, { verdict, move } = {}) {
  const frames = ownFrames(fault), [frame] = frames;
  const codeOf = ({ code }) => (code ? element("code", { title: code.trim() }, code.trim()) : "");
  const agent = AGENT_FAULTS.includes(fault.kind) && `agent\u00a0${fault.agent}`;
  const place = [frame && placeOf(frame), agent, move && `at\u00a0move\u00a0${move}`].filter(Boolean).join(", ");
  const error = element(
    "div",
    { role: "alert" },
    verdict ? element("p", {}, element("strong", {}, verdict)) : "",
    element("p", { className: "play-exception", tabIndex: 0 }, fault.message),
    element("p", { className: "play-place" }, place, frame ? codeOf(frame) : ""),
  );
  const entries = frames.map((one) => element("p", {}, button(placeOf(one), () => debug(one), "link"), codeOf(one)));
  const traceback = frames.length > 1 ? element("details", {}, element("summary", {}, "Traceback"), ...entries) : "";
  const action = frame ? button("Debug", () => debug(frame), "button button-small button-main") : "";
  return element("div", { className: "play-failure" }, error, action, hintParagraph(fault) ?? "", traceback);
}
