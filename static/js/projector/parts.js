// The elements that several slides share.
import { element, svgElement } from "../viewer/elements.js";

export const box = (className, ...children) => element("div", { className }, ...children);
export const nameOf = (team) => element("bdi", {}, team.name);

export function emblemOf({ emblem: { colour, outline, motif } }) {
  const paths = [outline, motif].map((d) => svgElement("path", { d }));
  return svgElement("svg", { class: `emblem emblem-${colour}`, viewBox: "0 0 24 24", "aria-hidden": "true" }, ...paths);
}

export function slideHead(title, aside = "") {
  return element("header", { className: "slide-head" }, element("h1", {}, title), element("p", {}, aside));
}
