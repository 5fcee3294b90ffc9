// Helpers for the Play page's elements and its URL.
export const byId = (id) => document.getElementById(id);

// Return true if the editor is beside the board. On narrow screens, the parts of the page are stacked.
export const isSideBySide = () => byId("split-columns").offsetWidth > 0;

export const queryParameter = (name) => new URLSearchParams(window.location.search).get(name);

// Change parameters in the page's URL without adding a history entry. A null value removes its parameter.
export function setQuery(parameters) {
  const url = new URL(window.location);
  for (const [name, value] of Object.entries(parameters)) {
    if (value === null) url.searchParams.delete(name);
    else url.searchParams.set(name, value);
  }
  window.history.replaceState(null, "", url);
}
