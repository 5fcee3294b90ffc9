// The card in the debug panel that shows a team's error: message, line, variables, link to the editor, hint and traceback.
import { element } from "./elements.js";

// Return the innermost traceback entry in the team's own code. Only those entries have a second line, the code.
export const failingEntry = ({ where }) => where.findLast((entry) => entry.includes("\n")) ?? where.at(-1);

// `fault` comes from a debug log. `editorUrl` is undefined on pages that are not part of a site.
export function errorCard(fault, editorUrl) {
  const header = element("header", {}, element("h3", {}, "Error"), element("span", { className: "viewer-when" }, `agent ${fault.agent}, move ${fault.move}`));
  const card = element("section", { className: "viewer-card viewer-fault" }, header, element("strong", {}, fault.message));
  const more = fault.more ? [" ", element("a", { href: fault.more }, "Learn more")] : [];
  const code = (text) => element("pre", { tabIndex: 0 }, text);
  if (fault.where.length) card.append(code(failingEntry(fault)));
  if (fault.variables?.length) card.append(code(fault.variables.join("\n")));
  if (editorUrl) card.append(element("a", { href: editorUrl, className: "button button-small button-main" }, "Debug"));
  if (fault.hint) card.append(element("p", {}, "Hint: ", fault.hint, ...more));
  if (fault.where.length > 1) card.append(element("details", {}, element("summary", {}, "Traceback"), code(fault.where.join("\n"))));
  return card;
}
