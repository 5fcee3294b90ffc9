// Suggests the rounds that suit the chosen format.
const form = document.querySelector("[data-suggested-rounds]");
const rounds = JSON.parse(form.dataset.suggestedRounds);

form.addEventListener("input", ({ target }) => {
  if (target.name === "system") {
    form.elements.rounds.value = rounds[target.value];
  }
});
