// The settings of a match on the Play page: opponent, layout, side and seed. They are kept in the page's URL
// and in the browser, and the URL takes precedence.
import { element } from "../viewer/elements.js";
import { config } from "./game.js";
import { viewer } from "./live-viewer.js";
import { byId, queryParameter, setQuery } from "./page.js";
import { Remembered } from "./remembered.js";

const stored = new Remembered(`play-settings of ${config.storage.own.name}`, {});
const MAX_QUOTED_LENGTH = 60;

// Return the ladder's radio buttons and the options for the other opponents.
export const opponentChoices = () => [...byId("settings").querySelectorAll("[data-url]")];

// Return { name, label, url, description }. `url` is empty if the team plays against itself.
export const opponentOf = ({ value, dataset }) => ({ name: value, ...dataset });

// Return the selected { opponent, board, side, seed }.
export function matchSettings() {
  const opponent = opponentOf(byId("settings").querySelector("[data-url]:checked"));
  return { opponent, board: byId("board").value, side: byId("side").value, seed: byId("seed").value.trim() || byId("seed").defaultValue };
}

function chooseOption(select, value) {
  const exists = [...select.options].some((option) => option.value === value);
  if (exists) select.value = value;
  return exists;
}

function chooseOpponent(name) {
  if (!opponentChoices().some(({ value }) => value === name)) return false;
  for (const radio of byId("ladder").querySelectorAll("input")) radio.checked = radio.value === name;
  if (!chooseOption(byId("other-opponent"), name)) byId("other-opponent").value = "";
  return true;
}

// For each URL parameter, `choose(value)` selects the value and returns whether it is valid.
const PARAMETERS = {
  opponent: { problem: "is not available", choose: chooseOpponent },
  layout: { problem: "is not available", choose: (value) => chooseOption(byId("board"), value) },
  side: { problem: "is not red or blue", choose: (value) => chooseOption(byId("side"), value) },
  seed: {
    problem: "is too long or has characters that cannot be printed",
    choose: (value) => value.length <= byId("seed").maxLength && !/\p{C}/u.test(value) && Boolean(byId("seed").value = value),
  },
};

function selectedValues() {
  const { opponent, board, side, seed } = matchSettings();
  return { opponent: opponent.name, layout: board, side, seed };
}

function applySelection() {
  const settings = matchSettings();
  byId("seed").value = settings.seed;
  byId("layout-label").textContent = settings.board;
  viewer.preview(settings);
  setQuery(selectedValues());
  stored.set(selectedValues());
}

export function selectOpponent(name) {
  chooseOpponent(name);
  applySelection();
}

// Select the values in the URL or from the previous visit, and report those that are not valid.
function restoreSelection() {
  const messages = [];
  for (const [name, { choose, problem }] of Object.entries(PARAMETERS)) {
    const value = String(queryParameter(name) || (stored.get()[name] ?? ""));
    if (!value || choose(value)) continue;
    messages.push(`The ${name} “${value.slice(0, MAX_QUOTED_LENGTH)}” ${problem}, so the ${name} is now “${selectedValues()[name]}”.`);
  }
  byId("settings-notice").hidden = !messages.length;
  byId("settings-notice").firstChild.replaceChildren(...messages.map((message) => element("p", {}, message)));
}

function setUpPopovers() {
  const menu = byId("layout-menu"), notice = byId("settings-notice");
  const close = () => {
    const hadFocus = [menu, notice].some((node) => node.contains(document.activeElement));
    menu.open = false;
    notice.hidden = true;
    if (hadFocus) menu.querySelector("summary").focus();
  };
  document.addEventListener("focusin", ({ target }) => { menu.open &&= menu.contains(target) || (target.tabIndex < 0 && target.contains(menu)); });
  document.addEventListener("pointerdown", ({ target }) => { menu.open &&= menu.contains(target); });
  byId("setup").addEventListener("submit", close);
  byId("settings").addEventListener("keydown", ({ key }) => key === "Escape" && close());
  byId("settings").addEventListener("click", ({ target }) => {
    if (target.closest("summary")) notice.hidden = true;
    if (target.closest("[data-all-layouts], #settings-notice button")) close();
  });
}

export function setUpSettings() {
  restoreSelection();
  applySelection();
  setUpPopovers();
  byId("settings").addEventListener("change", ({ target }) => (target.matches("[name=opponent], #other-opponent") ? selectOpponent(target.value) : applySelection()));
}
