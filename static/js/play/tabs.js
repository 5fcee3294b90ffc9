// Pointer and keyboard handling for a list of tabs. Each tab is a button, identified by its `value`.

export function markSelected(list, value) {
  for (const tab of list.children) {
    tab.setAttribute("aria-selected", String(tab.value === value));
    tab.tabIndex = tab.value === value ? 0 : -1;
  }
}

// Call `select(value)` when the user chooses a tab. `select` may replace the tabs.
export function setUpTabs(list, select) {
  const choose = ({ value }) => {
    select(value);
    list.querySelector("[aria-selected=true]").focus();
  };
  list.addEventListener("click", ({ target }) => {
    const tab = target.closest("[role=tab]");
    if (tab) choose(tab);
  });
  list.addEventListener("keydown", (event) => {
    const tabs = [...list.children], current = tabs.indexOf(event.target);
    const index = { ArrowLeft: current - 1, ArrowRight: (current + 1) % tabs.length, Home: 0, End: -1 }[event.key];
    if (index === undefined || event.altKey) return;
    event.preventDefault();
    choose(tabs.at(index));
  });
}
