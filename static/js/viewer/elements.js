// Helpers that create HTML elements, SVG elements and icons. Strings are never parsed as HTML.
const SVG = "http://www.w3.org/2000/svg";

export function element(name, properties = {}, ...children) {
  const node = document.createElement(name);
  for (const [property, value] of Object.entries(properties)) {
    if (property in node) node[property] = value;
    else node.setAttribute(property, value);
  }
  node.append(...children);
  return node;
}

export function svgElement(name, attributes = {}, ...children) {
  const node = document.createElementNS(SVG, name);
  for (const [attribute, value] of Object.entries(attributes)) node.setAttribute(attribute, value);
  node.append(...children);
  return node;
}

// SVG paths of the icons, on a 24 by 24 grid. Icons listed in FILLED are filled, and the rest are outlines.
const ICON_PATHS = {
  play: "M7 4.5v15l12-7.5z",
  pause: "M7 5h3.5v14H7zM13.5 5H17v14h-3.5z",
  next: "M6 5v14l9-7zM17 5h2v14h-2z",
  previous: "M18 5v14l-9-7zM5 5h2v14H5z",
  mine: "M5 6v12l7-6zM12 6v12l7-6z",
  link: "M10 14a4 4 0 0 0 6 .4l3-3a4 4 0 0 0-5.7-5.7l-1.5 1.5M14 10a4 4 0 0 0-6-.4l-3 3a4 4 0 0 0 5.7 5.7l1.5-1.5",
  large: "M4 9V4h5M20 9V4h-5M4 15v5h5M20 15v5h-5",
  details: "M5 20v-8M12 20V4M19 20V9",
  home: "M12 4l8 7h-2.5v8h-11v-8H4z",
  lead: "M6 3v18M6 4h13l-4 4.5 4 4.5H6",
  death: "M6 6l12 12M18 6L6 18",
  capsule: "M12 5a7 7 0 1 0 .01 0z",
  fault: "M12 3l10 18H2zM12 10v5M12 17.5v.5",
  parting: "M12 21v-9M12 12L5 4M12 12l7-8",
  slow: "M12 4a8 8 0 1 0 .01 0zM12 8v4.5l3 2",
  warning: "M12 4a8 8 0 1 0 .01 0zM12 8v4.5l3 2",
};
const FILLED = new Set(["play", "pause", "next", "previous", "mine", "home", "lead"]);

export function icon(name) {
  const kind = FILLED.has(name) ? "viewer-icon viewer-icon-filled" : "viewer-icon";
  return svgElement("svg", { viewBox: "0 0 24 24", class: kind, "aria-hidden": "true" }, svgElement("path", { d: ICON_PATHS[name] }));
}
