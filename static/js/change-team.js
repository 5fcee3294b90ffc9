// A student moves to a team from the list or to a new one, so the form never shows both.
// Without this script, a typed name wins.
const { team, name } = document.querySelector("#change-team").elements;
let chosen = team.selectedIndex;

// An empty list would post "No team", so the choice returns when the name is erased.
function showChoice() {
  team.selectedIndex = name.value.trim() ? -1 : chosen;
}

name.addEventListener("input", showChoice);
team.addEventListener("change", () => {
  chosen = team.selectedIndex;
  name.value = "";
});
// The browser's Back button restores the fields without an input event.
addEventListener("pageshow", () => {
  if (team.selectedIndex >= 0) chosen = team.selectedIndex;
  showChoice();
});
