// The tabs under the editor: "console", "problems", "results" and "rules".
import { byId, isSideBySide } from "./page.js";

const tabs = [...byId("tabs").children];
const compact = new Intl.NumberFormat("en", { notation: "compact" });

export const isPanelOpen = (name) => !byId(`panel-${name}`).hidden;

// Open a tab without scrolling the page.
export function selectPanel(name) {
  const hadFocus = tabs.some(({ value }) => value !== name && byId(`panel-${value}`).contains(document.activeElement));
  for (const tab of tabs) {
    const isSelected = tab.value === name;
    tab.setAttribute("aria-selected", String(isSelected));
    tab.tabIndex = isSelected ? 0 : -1;
    byId(`panel-${tab.value}`).hidden = !isSelected;
  }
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

byId("tabs").addEventListener("click", ({ target }) => {
  const tab = target.closest("[role=tab]");
  if (tab) selectPanel(tab.value);
});
byId("tabs").addEventListener("keydown", (event) => {
  const current = tabs.indexOf(event.target);
  const index = { ArrowLeft: current - 1, ArrowRight: (current + 1) % tabs.length, Home: 0, End: -1 }[event.key];
  if (index === undefined || event.altKey) return;
  event.preventDefault();
  selectPanel(tabs.at(index).value);
  tabs.at(index).focus();
});
