// Updates the total of a grading's marks while the user types.
// Where the form chooses the graded tournament, shows the settings for runs only if it repeats.
const total = document.querySelector("[data-marks-total]");
const form = total.form;

function valuesOf(kind) {
  return [...form.querySelectorAll(`[data-marks=${kind}]`)].map((input) => input.value.trim());
}

function toNumber(text) {
  return Number(text.replace(",", ".")) || 0;
}

function showTotal() {
  const parts = valuesOf("part");
  const baselines = valuesOf("baseline");
  // Only the server decides what an ambiguous number such as 1,000 means.
  const isPlain = [...parts, ...baselines].every((text) => /^\d*([.,]\d{0,2})?$/.test(text));
  const sum = parts.reduce((sum, text) => sum + toNumber(text), Math.max(0, ...baselines.map(toNumber)));
  total.textContent = isPlain ? String(Math.round(sum * 100) / 100) : "?";
}

function showRunSettings() {
  for (const settings of form.querySelectorAll("[data-series]")) {
    const hasError = settings.querySelector("[aria-invalid]") !== null;
    settings.hidden = !(hasError || form.elements.source.value.startsWith("series-"));
  }
}

form.addEventListener("input", showTotal);
form.addEventListener("change", showTotal);
if (form.elements.source) {
  form.elements.source.addEventListener("change", showRunSettings);
  showRunSettings();
}
