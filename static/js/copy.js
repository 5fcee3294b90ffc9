// Copy-to-clipboard buttons. A button with data-copy="#id" copies the value or text of that element. The
// buttons do not work without JavaScript, so they are hidden until this script shows them.
async function copy(button) {
  const source = document.querySelector(button.dataset.copy);
  if (!source) return;
  const text = "value" in source ? source.value : [...source.querySelectorAll("li")].map((l) => l.textContent).join("\n") || source.textContent;
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    source.select?.();
    document.execCommand("copy");
  }
  const label = button.textContent;
  button.textContent = "Copied";
  setTimeout(() => { button.textContent = label; }, 1500);
}

function showButtons() {
  document.querySelectorAll("[data-copy][hidden]").forEach((button) => { button.hidden = false; });
}

document.addEventListener("click", (event) => {
  const button = event.target.closest("[data-copy]");
  if (button) { event.preventDefault(); copy(button); }
});
document.addEventListener("live:changed", showButtons);
showButtons();
