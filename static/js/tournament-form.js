// Suggests the rounds that suit the chosen format, and hides results when a tournament becomes graded.
const form = document.querySelector("[data-suggested-rounds]");
const rounds = JSON.parse(form.dataset.suggestedRounds);

form.addEventListener("input", ({ target }) => {
  const { release } = form.elements;
  if (target.name === "system") {
    form.elements.rounds.value = rounds[target.value];
  } else if (target.name === "graded" && target.checked && release.value === "now") {
    release.value = "manual";
  }
});
