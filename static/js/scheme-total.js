// Updates the sum of a grading scheme's parts, or of the gradebook's weights, while the user types.
// Shows the settings of a series only while a series is chosen.
const section = document.querySelector("[data-scheme]");
const source = document.querySelector("[name=source]");
const seriesSettings = document.querySelector("[data-series]");

function valuesOf(selector) {
  return [...section.querySelectorAll(selector)].map((input) => input.value.replace(/%\s*$/, "").trim());
}

function toNumber(text) {
  return Number(text.replace(",", ".")) || 0;
}

function showTotal() {
  const parts = valuesOf("[name^=for_], [name^=weight_]");
  const thresholds = valuesOf("[name^=threshold_]");
  // Only the server decides what an ambiguous number such as 1,000 means.
  const isPlain = [...parts, ...thresholds].every((text) => /^\d*([.,]\d{0,2})?$/.test(text));
  const total = parts.reduce((sum, text) => sum + toNumber(text), Math.max(0, ...thresholds.map(toNumber)));
  section.querySelector("output").textContent = isPlain ? String(Math.round(total * 100) / 100) : "?";
}

function showSeriesSettings() {
  const hasError = seriesSettings.querySelector("[aria-invalid]") !== null;
  seriesSettings.hidden = !(hasError || source.value.startsWith("series-"));
}

section.addEventListener("input", showTotal);
if (seriesSettings) {
  source.addEventListener("change", showSeriesSettings);
  showSeriesSettings();
}
