// The settings of a match on the Play page: opponent, layout, side and seed. They are kept in the page's URL
// and in the browser, and the URL takes precedence.
import { element } from "../viewer/elements.js";
import { config } from "./game.js";
import { viewer } from "./live-viewer.js";
import { byId, queryParameter, setQuery } from "./page.js";
import { Remembered } from "./remembered.js";

const stored = new Remembered("play-settings", {});
const MAX_QUOTED_LENGTH = 60;

export const opponentInputs = () => [...byId("settings").querySelectorAll("[name=opponent]")];

// Return { name, label, url }. `url` is empty if the team plays against itself.
export const opponentOf = ({ value, dataset }) => ({ name: value, label: dataset.label, url: dataset.url });

// Return the selected { opponent, board, side, seed }.
export function matchSettings() {
  const opponent = opponentOf(opponentInputs().find(({ checked }) => checked));
  return { opponent, board: byId("board").value, side: byId("side").value, seed: byId("seed").value.trim() || byId("seed").defaultValue };
}

function chooseOption(select, value) {
  const exists = [...select.options].some((option) => option.value === value);
  if (exists) select.value = value;
  return exists;
}

// For each URL parameter, `choose(value)` selects the value and returns whether it is valid.
const PARAMETERS = {
  opponent: {
    problem: "is not available",
    choose: (value) => opponentInputs().some((input) => input.value === value && (input.checked = true)),
  },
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
  const { opponent, board, side, seed } = matchSettings();
  byId("seed").value = seed;
  byId("opponent-label").textContent = opponent.label;
  byId("layout-label").textContent = board;
  byId("side-label").textContent = `· ${side} · seed ${seed}`;
  viewer.preview(board, config.boards[board]);
  setQuery(selectedValues());
  stored.set(selectedValues());
}

export function selectOpponent(name) {
  PARAMETERS.opponent.choose(name);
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
  const menus = [...byId("settings").querySelectorAll("details")], notice = byId("settings-notice");
  const close = () => {
    const hadFocus = [...menus, notice].find((node) => node.contains(document.activeElement));
    for (const menu of menus) menu.open = false;
    notice.hidden = true;
    if (hadFocus) (hadFocus.querySelector("summary") ?? menus[0].querySelector("summary")).focus();
  };
  const closeOthers = ({ target }) => { for (const menu of menus) menu.open &&= menu.contains(target) || (target.tabIndex < 0 && target.contains(menu)); };
  document.addEventListener("focusin", closeOthers);
  document.addEventListener("pointerdown", ({ target }) => { for (const menu of menus) menu.open &&= menu.contains(target); });
  byId("setup").addEventListener("submit", close);
  byId("settings").addEventListener("keydown", ({ key }) => key === "Escape" && close());
  byId("settings").addEventListener("click", ({ target, detail }) => {
    if (target.closest("summary")) notice.hidden = true;
    // The arrow keys also send clicks to radio buttons, with a `detail` of 0.
    if (target.closest("[data-all-layouts], #settings-notice button") || (detail && target.closest(".play-opponent"))) close();
  });
}

export function setUpSettings() {
  restoreSelection();
  applySelection();
  setUpPopovers();
  byId("settings").addEventListener("change", applySelection);
}
