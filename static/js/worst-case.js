// Shows a tournament's worst-case cost in CPU hours while the user fills in the tournament form.
//
// The server uses the same formula (tournament/pipeline/planning/worst_case.py). This script only saves the
// user from submitting the form to see the result.
const AGENTS = 4;
const MATCHES = 3;

const box = document.querySelector("[data-worst-case]");
const form = box?.closest("form");

const checkedValues = (name) => [...form.querySelectorAll(`[name="${name}"]:checked`)].map((checkbox) => checkbox.value);
// `form.elements[name]` would fail for the field named "length", because it returns the number of elements.
const input = (name) => form.querySelector(`[name="${name}"]`);
// Parse a number field as number_fields.py does. A comma is a decimal separator, and only integers can have
// thousands separators.
const value = (name) => {
  const { value: text, inputMode } = input(name);
  return Number.parseFloat(inputMode === "numeric" ? text.replace(/[.,'\s](?=\d{3}\b)/g, "") : text.replace(",", "."));
};
const roundRobins = (teams) => (value("rounds") * teams * (teams - 1)) / 2;

/** Return [number of teams, number of built-in baseline teams] for the selected entrants. */
function countEntrants() {
  const [kind] = checkedValues("field");
  if (kind !== "chosen") return [Number(box.dataset.teams), kind === "all" ? Number(box.dataset.baselines) : checkedValues("baselines").length];
  const baselines = checkedValues("teams").filter((key) => form.querySelector(`[name="baselines"][value="${key}"]`)).length;
  return [checkedValues("teams").length - baselines, baselines];
}

function countJobs(teams, baselines) {
  const [system] = checkedValues("system");
  if (system === "baselines") return teams * baselines * value("rounds");
  if (system === "knockout") {
    const seeds = Math.min(teams, value("top") || teams);
    return Math.max(0, seeds - 1) + Number(input("third_place").checked && seeds >= 4);
  }
  if (system === "swiss") return teams * baselines + Math.floor(teams / 2) * Math.min(value("rounds"), teams - 1 + (teams % 2));
  if (system !== "groups") return roundRobins(teams + baselines);
  const groups = Math.ceil(teams / Math.max(1, value("group_size")));
  const sizes = Array.from({ length: groups }, (_, index) => Math.floor((teams + index) / groups));
  const final = groups > 1 ? sizes.reduce((sum, size) => sum + Math.min(size, value("finalists")), 0) : 0;
  return [...sizes, final].reduce((sum, size) => sum + roundRobins(size), teams * baselines);
}

/** Return enough rounds to leave only one team unbeaten (Swiss), or to play every layout (baselines). */
function enoughRounds(system) {
  if (system === "swiss") return Math.max(3, Math.ceil(Math.log2(countEntrants()[0])));
  const layouts = checkedValues("layouts").length + (input("mazes").value.match(/\d+/g)?.length ?? 0);
  return system === "baselines" ? Math.max(1, Math.ceil(layouts / 2)) : 1;
}

function suggestRounds({ target }) {
  if (target.name !== "system") return;
  input("rounds").value = Math.min(input("rounds").dataset.max ?? input("rounds").max, enoughRounds(target.value));
}

function formatHours(hours) {
  if (hours < 10) return hours.toFixed(1);
  const digits = 10 ** Math.max(0, String(Math.floor(hours)).length - 2);
  return String(Math.round(hours / digits) * digits).replace(/\B(?=(\d{3})+$)/g, "\u202f");
}

function show() {
  const jobs = countJobs(...countEntrants());
  const moves = Math.min(value("total"), (value("length") / AGENTS) * value("move"));
  const hours = (jobs * MATCHES * AGENTS * (value("startup") + moves)) / 3600;
  box.querySelector("[data-hours]").textContent = Number.isFinite(hours) && hours >= 0 ? formatHours(hours) : "?";
  box.querySelector("[data-jobs]").textContent = Number.isFinite(jobs) ? String(jobs) : "?";
}

if (form) {
  form.addEventListener("input", suggestRounds);
  form.addEventListener("input", show);
  show();
}
