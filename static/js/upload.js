// Upload form with drag and drop and a progress bar. Files and folders can be dropped anywhere on the page,
// and multiple files are packed into one zip. Without this script, the form uploads a single file.
import { UnreadableError, pickFiles, uploadLimits, buildUpload, handleDrops } from "./file-picker.js";
import { postFile } from "./post-file.js";

const MAX_NAMES_SHOWN = 3;
const SENDING = "Uploading…";

function formatSize(bytes) {
  return bytes < 1024 ? `${bytes} B` : bytes < 1048576 ? `${(bytes / 1024).toFixed(1)} kB` : `${(bytes / 1048576).toFixed(1)} MB`;
}

function describeFiles(picked) {
  const topLevel = [...new Set(picked.map(({ path }) => path.replace(/\/.*/, "/")))];
  const more = topLevel.length - MAX_NAMES_SHOWN;
  const listing = topLevel.slice(0, MAX_NAMES_SHOWN).join(", ") + (more > 0 ? ` and ${more} more` : "");
  const packed = picked.length > 1 || listing.endsWith("/");
  return packed ? `${listing} · ${picked.length} file${picked.length === 1 ? "" : "s"}, uploaded as one zip file` : listing;
}

function prepare(form) {
  const zone = form.querySelector("[data-drop]");
  const input = zone?.querySelector("input[type=file]");
  const name = zone?.querySelector("[data-drop-name]");
  if (!input || !name) return;
  const bar = form.querySelector("[data-upload-bar]");
  const button = form.querySelector("button:not([type=button])");
  let picked = null;

  function showStatus(message, link = "") {
    const container = form.querySelector("[data-upload-words]");
    container.textContent = message;
    container.classList.toggle("errorlist", message !== SENDING);
    const help = form.querySelector(`[data-upload-link="${link}"]`);
    if (help) container.append(" ", help.content.cloneNode(true));
  }
  // Show the candidates for the team's main file, which the server returns if it cannot choose between them.
  function showChoices(choices) {
    const container = form.querySelector("[data-upload-choice]");
    const select = container.querySelector("select");
    container.hidden = !choices.length;
    select.replaceChildren(...["", ...choices].map((path) => new Option(path || "Choose a file", path)));
    if (choices.length) select.focus();
  }
  function setBusy(isBusy) { bar.hidden = !isBusy; bar.value = 0; button.disabled = isBusy; }

  async function pick(found) {
    picked = found;
    showStatus("");
    showChoices([]);
    try {
      const files = await found;
      const sizeLabel = files.length === 1 && !files[0].path.includes("/") ? ` · ${formatSize((await files[0].open()).size)}` : "";
      if (picked === found) name.textContent = files.length ? describeFiles(files) + sizeLabel : "";
    } catch (error) {
      if (picked !== found) return;
      name.textContent = "";
      showStatus(error instanceof UnreadableError ? error.message : "The dropped files could not be read. Select them with the file picker instead.");
    }
  }

  async function submit() {
    setBusy(true);
    showStatus(SENDING);
    try {
      const file = await buildUpload((await picked) ?? [], uploadLimits(form));
      const { location, message, link, choices } = await postFile(form, file, (fraction) => { bar.value = fraction; });
      if (location) return window.location.assign(location);
      showStatus(message, link);
      if (choices?.length) showChoices(choices);
    } catch (error) {
      if (!(error instanceof UnreadableError)) throw error;
      showStatus(error.message);
      // Clear the input, or some browsers fire no event when the same file is selected again.
      input.value = "";
      name.textContent = "";
    }
    setBusy(false);
  }

  input.multiple = true;
  zone.querySelector("[data-drop-more]").hidden = false;
  input.addEventListener("change", () => pick(Promise.resolve(pickFiles(input.files))));
  handleDrops(zone, uploadLimits(form), (found, files) => { input.files = files; pick(found); form.scrollIntoView({ block: "center" }); });
  form.addEventListener("submit", (event) => { event.preventDefault(); submit(); });
  // After back navigation or a reload, the browser may restore the whole page or only the selected file.
  window.addEventListener("pageshow", (event) => {
    if (event.persisted) { setBusy(false); showStatus(""); }
    else if (!picked && input.files.length) pick(Promise.resolve(pickFiles(input.files)));
  });
}

document.querySelectorAll("form[data-upload]").forEach(prepare);
