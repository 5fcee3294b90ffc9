// Roster and submission imports. A file dropped anywhere on the page is submitted immediately, and the preview
// is refreshed whenever an option changes. Without this script, the user presses a button for each step.
const list = document.querySelector("[data-roster]");
const review = document.querySelector("[data-review]");

for (const name of list ? ["dragover", "dragleave", "drop"] : []) {
  document.addEventListener(name, (event) => {
    if (!event.dataTransfer.types.includes("Files")) return;
    event.preventDefault();
    list.querySelector(".drop").classList.toggle("is-over", name === "dragover");
    if (name !== "drop") return;
    list.elements.file.files = event.dataTransfer.files;
    list.requestSubmit();
  });
}

// Reject oversized pasted text in the browser, so that the user does not lose the text.
list?.elements.text?.addEventListener("input", ({ target }) => {
  const tooLarge = new Blob([target.value]).size > Number(target.dataset.maxBytes);
  target.setCustomValidity(tooLarge ? target.dataset.error : "");
});

let latestRequest = 0;
review?.addEventListener("change", async ({ target }) => {
  if (!target.matches("select, [type=radio], [name=assistants]")) return;
  const requestId = ++latestRequest;
  const request = fetch(location.href, { method: "POST", body: new FormData(review) });
  const html = await request.then((response) => response.text()).catch(() => "");
  if (requestId !== latestRequest) return;
  const page = new DOMParser().parseFromString(html, "text/html");
  const focused = document.activeElement.id;
  for (const part of page.querySelectorAll("[data-follows]")) {
    for (const box of part.querySelectorAll("[type=checkbox]")) box.checked = document.getElementById(box.id)?.checked ?? box.checked;
    document.getElementById(part.id).replaceWith(part);
  }
  document.getElementById(focused)?.focus();
});
