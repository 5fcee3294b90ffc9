// The form for a new layout: shows how it looks and what is wrong with it while it is being drawn.
// A chosen file goes into the text at once, where it can be mended. Without this script the site
// says the same when the form is sent.
const PAUSE = 300;

const form = document.querySelector("form[data-layout]");
const { file, text, name } = form.elements;
const place = form.querySelector("[data-looks]");
let turn = 0;
let timer;
let given = ""; // the name that came with a file

async function look() {
  const mine = ++turn;
  if (file.files.length && name.value === given) name.value = "";
  let answer;
  try {
    answer = await fetch(form.dataset.look, { method: "POST", body: new FormData(form) });
  } catch {
    return; // the site says it when the form is sent
  }
  const html = await answer.text();
  if (mine !== turn || !answer.ok || answer.redirected) return;
  place.innerHTML = html;
  const { say, text: read, name: called } = place.firstElementChild.dataset;
  document.getElementById("live-words").textContent = say;
  if (read === undefined) return;
  text.value = read;
  given = name.value = called;
  file.value = "";
}

text.addEventListener("input", () => {
  clearTimeout(timer);
  timer = setTimeout(look, PAUSE);
});
file.addEventListener("change", () => { if (file.files.length) look(); });
if (text.value && !place.querySelector("svg")) look(); // the browser brought it back
