// The card in the debug panel that shows a team's error: message, hint, link to the editor and traceback.
import { element } from "./elements.js";

// `fault` comes from a debug log. `editorUrl` is undefined on pages that are not part of a site.
export function errorCard(fault, editorUrl) {
  const header = element("header", {}, element("h3", {}, "Error"), element("span", { className: "viewer-when" }, `agent ${fault.agent}, move ${fault.move}`));
  const card = element("section", { className: "viewer-card viewer-fault" }, header, element("strong", {}, fault.message));
  const more = fault.more ? [" ", element("a", { href: fault.more }, "Learn more")] : [];
  if (fault.hint) card.append(element("p", {}, "Hint: ", fault.hint, ...more));
  if (editorUrl) card.append(element("a", { href: editorUrl, className: "button button-small button-main" }, "Debug this match"));
  if (fault.where.length) card.append(element("pre", { tabIndex: 0 }, fault.where.join("\n")));
  return card;
}
