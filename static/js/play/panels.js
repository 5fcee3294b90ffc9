// The tabs under the board: "console", "problems", "results" and "rules".
import { byId, isSideBySide } from "./page.js";
import { markSelected, setUpTabs } from "./tabs.js";

const tabs = [...byId("tabs").children];
const compact = new Intl.NumberFormat("en", { notation: "compact" });

export const isPanelOpen = (name) => !byId(`panel-${name}`).hidden;

// Open a tab without scrolling the page.
export function selectPanel(name) {
  const hadFocus = tabs.some(({ value }) => value !== name && byId(`panel-${value}`).contains(document.activeElement));
  markSelected(byId("tabs"), name);
  for (const { value } of tabs) byId(`panel-${value}`).hidden = value !== name;
  if (hadFocus) byId(`tab-${name}`).focus({ preventScroll: true });
}

// Open a tab, and scroll to it on a narrow screen. Scrolling waits for the next frame, so that it overrides
// the scrolling to the board or the status line.
export function showPanel(name) {
  selectPanel(name);
  if (!isSideBySide()) requestAnimationFrame(() => byId("panels").scrollIntoView({ block: "center" }));
}

// Show a number on the Console or Problems tab, or hide it if it is 0. `tone` is "bad", "warn" or "soft".
export function setCount(name, count, tone = "soft") {
  Object.assign(byId(`tab-${name}`).lastElementChild, { hidden: !count, textContent: count ? compact.format(count) : "", className: `play-count tone-${tone}` });
}

setUpTabs(byId("tabs"), selectPanel);
