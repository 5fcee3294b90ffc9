// Updates a form's preview while the user types. The element with `data-previews="ID …"` contains the
// fields to watch. The form is posted as its "preview" button would post it, and the elements with
// those IDs are refilled from the response.
const DELAY_MS = 500;

// Return the page that a button with name="preview" and this value would load.
export async function fetchPreview(form, value = "1") {
  const body = new URLSearchParams(new FormData(form));
  body.set("preview", value);
  const response = await fetch(form.action, { method: "POST", body });
  return new DOMParser().parseFromString(await response.text(), "text/html");
}

for (const fields of document.querySelectorAll("[data-previews]")) {
  const form = fields.closest("form");
  const ids = fields.dataset.previews.split(" ");
  let timer;
  let latest = 0;

  const update = async () => {
    const request = ++latest;
    try {
      const page = await fetchPreview(form);
      for (const id of request === latest ? ids : []) {
        const fresh = page.getElementById(id);
        if (fresh) document.getElementById(id).replaceChildren(...fresh.childNodes);
      }
    } catch {
      // The preview stays as it is, and the button still works.
    }
  };

  fields.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(update, DELAY_MS);
  });
}
