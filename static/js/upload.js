// The drop zone: files and folders may be dropped on its page, several are packed into one zip, and
// sending shows a progress bar. Without this script the same form sends one file.
import { Unreadable, chosen, limitOf, oneFile, takeDrops } from "./file-picker.js";
import { send } from "./post-file.js";

const NAMES_SHOWN = 3;
const SENDING = "Uploading…";

function size(bytes) {
  return bytes < 1024 ? `${bytes} B` : bytes < 1048576 ? `${(bytes / 1024).toFixed(1)} kB` : `${(bytes / 1048576).toFixed(1)} MB`;
}

function names(picked) {
  const tops = [...new Set(picked.map(({ path }) => path.replace(/\/.*/, "/")))];
  const more = tops.length - NAMES_SHOWN;
  const shown = tops.slice(0, NAMES_SHOWN).join(", ") + (more > 0 ? ` and ${more} more` : "");
  const packed = picked.length > 1 || shown.endsWith("/");
  return packed ? `${shown} · ${picked.length} file${picked.length === 1 ? "" : "s"}, uploaded as one zip file` : shown;
}

function prepare(form) {
  const zone = form.querySelector("[data-drop]");
  const input = zone?.querySelector("input[type=file]");
  const name = zone?.querySelector("[data-drop-name]");
  if (!input || !name) return;
  const bar = form.querySelector("[data-upload-bar]");
  const button = form.querySelector("button:not([type=button])");
  let picked = null;

  function say(words, link = "") {
    const place = form.querySelector("[data-upload-words]");
    place.textContent = words;
    place.classList.toggle("errorlist", words !== SENDING);
    const help = form.querySelector(`[data-upload-link="${link}"]`);
    if (help) place.append(" ", help.content.cloneNode(true));
  }
  // The files of which one is to play, if the site had to ask.
  function offer(choices) {
    const place = form.querySelector("[data-upload-choice]");
    const select = place.querySelector("select");
    place.hidden = !choices.length;
    select.replaceChildren(...["", ...choices].map((path) => new Option(path || "Choose a file", path)));
    if (choices.length) select.focus();
  }
  function busy(yes) { bar.hidden = !yes; bar.value = 0; button.disabled = yes; }

  async function pick(found) {
    picked = found;
    say("");
    offer([]);
    try {
      const files = await found;
      const one = files.length === 1 && !files[0].path.includes("/") ? ` · ${size((await files[0].open()).size)}` : "";
      if (picked === found) name.textContent = files.length ? names(files) + one : "";
    } catch (error) {
      if (picked !== found) return;
      name.textContent = "";
      say(error instanceof Unreadable ? error.message : "The dropped files could not be read. Select them with the file picker instead.");
    }
  }

  async function submit() {
    busy(true);
    say(SENDING);
    try {
      const file = await oneFile((await picked) ?? [], limitOf(form));
      const { location, words, link, choices } = await send(form, file, (share) => { bar.value = share; });
      if (location) return window.location.assign(location);
      say(words, link);
      if (choices?.length) offer(choices);
    } catch (error) {
      if (!(error instanceof Unreadable)) throw error;
      say(error.message);
      input.value = ""; // else some browsers do not notice that the same file is chosen again
      name.textContent = "";
    }
    busy(false);
  }

  input.multiple = true;
  zone.querySelector("[data-drop-more]").hidden = false;
  input.addEventListener("change", () => pick(Promise.resolve(chosen(input.files))));
  takeDrops(zone, limitOf(form), (found, files) => { input.files = files; pick(found); });
  form.addEventListener("submit", (event) => { event.preventDefault(); submit(); });
  // On the way back, or after a reload, the browser brings the page or at least its file again.
  window.addEventListener("pageshow", (event) => {
    if (event.persisted) { busy(false); say(""); }
    else if (!picked && input.files.length) pick(Promise.resolve(chosen(input.files)));
  });
}

document.querySelectorAll("form[data-upload]").forEach(prepare);
