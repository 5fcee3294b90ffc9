// Updates the total of a grading scheme while the user types the values of its parts.
const section = document.querySelector("[data-scheme]");

function showTotal() {
  const parts = [...section.querySelectorAll("input")].map((input) => input.value.trim());
  // Only the server decides what an ambiguous number such as 1,000 means.
  const isPlain = parts.every((text) => /^\d*([.,]\d{0,2})?$/.test(text));
  const total = parts.reduce((sum, text) => sum + (Number(text.replace(",", ".")) || 0), 0);
  section.querySelector("output").textContent = isPlain ? String(Math.round(total * 100) / 100) : "?";
}

section.addEventListener("input", showTotal);
