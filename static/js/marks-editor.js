// The editor of a grading's marks (templates/grades/_marks.html). It works without this script, which
// saves the page loads for its buttons, and adds an empty column when a table's last one is used.
import { fetchPreview } from "./form-preview.js";

const editor = document.getElementById("marks-editor");
const form = editor.closest("form");
const MAX_COLUMNS = 21; // One more than the server accepts, so that it can explain the limit.
let isBusy = false;

async function applyButton(button) {
  const fresh = await fetchPreview(form, button.value).then(
    (page) => page.getElementById(editor.id),
    () => null,
  );
  if (!fresh) {
    form.requestSubmit(button); // The page that loads explains the failure.
    return;
  }
  editor.replaceChildren(...fresh.childNodes);
  const parts = [...editor.querySelectorAll(".marks-part")];
  const [action, number] = button.value.split(":");
  const part = { template: parts[0], expand: parts[number] }[action] ?? parts.at(-1);
  const input = part?.querySelector("[data-rows] input") ?? part?.querySelector("input[type=text]");
  (input ?? editor.querySelector("button")).focus();
  input?.select();
  editor.dispatchEvent(new Event("input", { bubbles: true }));
}

function addColumnAfter(column) {
  const number = column.parentElement.children.length - 1;
  if (column.nextElementSibling || number >= MAX_COLUMNS) {
    return;
  }
  const next = column.cloneNode(true);
  for (const input of next.children) {
    input.name = input.name.replace(/\d+$/, number);
    input.id = input.id.replace(/\d+$/, number);
    input.setAttribute("aria-label", input.getAttribute("aria-label").replace(/\d+$/, number + 1));
    input.removeAttribute("aria-invalid");
    input.value = "";
  }
  column.after(next);
}

// Where the form chooses the graded tournament, the settings for runs apply only if it repeats.
function showRunSettings() {
  for (const settings of form.querySelectorAll("[data-series]")) {
    const hasError = settings.querySelector("[aria-invalid]") !== null;
    settings.hidden = !(hasError || form.elements.source.value.startsWith("series-"));
  }
}

editor.addEventListener("click", async (event) => {
  const button = event.target.closest("button[name=preview]");
  if (!button) {
    return;
  }
  event.preventDefault();
  if (!isBusy) {
    isBusy = true;
    await applyButton(button);
    isBusy = false;
  }
});
editor.addEventListener("input", (event) => {
  const column = event.target.closest("[data-rows] > div");
  if (column) {
    addColumnAfter(column);
  }
});
if (form.elements.source) {
  form.elements.source.addEventListener("change", showRunSettings);
  showRunSettings();
}
