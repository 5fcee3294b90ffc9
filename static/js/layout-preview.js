// Live preview for the new-layout form, which shows the layout and its errors while the user types.
//
// The contents of a selected file are copied into the text area, where they can be edited. Without this
// script, the server reports the same errors when the form is submitted.
const DEBOUNCE_MS = 300;

const form = document.querySelector("form[data-layout]");
const { file, text, name } = form.elements;
const preview = form.querySelector("[data-looks]");
let latestRequest = 0;
let timer;
let nameFromFile = ""; // The layout name that was filled in from the last selected file.

async function updatePreview() {
  const requestId = ++latestRequest;
  if (file.files.length && name.value === nameFromFile) name.value = "";
  let response;
  try {
    response = await fetch(form.dataset.look, { method: "POST", body: new FormData(form) });
  } catch {
    return; // The server reports any errors when the form is submitted.
  }
  const html = await response.text();
  if (requestId !== latestRequest || !response.ok || response.redirected) return;
  preview.innerHTML = html;
  const { say, text: fileText, name: fileName } = preview.firstElementChild.dataset;
  document.getElementById("live-words").textContent = say;
  if (fileText === undefined) return;
  text.value = fileText;
  nameFromFile = name.value = fileName;
  file.value = "";
}

text.addEventListener("input", () => {
  clearTimeout(timer);
  timer = setTimeout(updatePreview, DEBOUNCE_MS);
});
file.addEventListener("change", () => { if (file.files.length) updatePreview(); });
// The browser restored the form's text, so show a preview of it.
if (text.value && !preview.querySelector("svg")) updatePreview();
