// Collects the files that the user selected or dropped, and packs them into one upload.
//
// Picked files are a list of { path, open }, where `open()` resolves to the File with its current contents. A
// selected file cannot be read again after it has changed on disk. A dropped file can, if the browser
// supports file system entries.
import { listZip, zipSubset, zip } from "./zip.js";

const MAX_FILES = 50000;
const TRIM_THRESHOLD = 5e6; // Unneeded files are removed from uploads larger than this many bytes.
// Folders of a Python virtual environment, which are skipped if they are next to a pyvenv.cfg.
const VENV_FOLDERS = ["bin", "Scripts", "include", "Include", "share", "lib64"];

export class UnreadableError extends Error {}

export function pickFiles(files) {
  return [...files].map((file) => ({ path: file.name, open: async () => file }));
}

// Read the limits for `buildUpload` from an element's data attributes.
export function uploadLimits({ dataset }) {
  return { maxBytes: Number(dataset.most), tooLargeMessage: dataset.tooLarge, junk: dataset.junk.split(" "), forPeople: dataset.forPeople.split(" ") };
}

// Accept dropped files anywhere on the page, and highlight `zone` while files are being dragged. Otherwise a
// drop outside the zone would make the browser open the file and leave the page.
//
// `onDrop` receives a promise of the picked files, and the browser's FileList.
export function handleDrops(zone, { junk }, onDrop) {
  const hasFiles = (event) => event.dataTransfer?.types.includes("Files");
  for (const kind of ["dragenter", "dragover"])
    document.addEventListener(kind, (event) => { if (hasFiles(event)) { event.preventDefault(); zone.classList.add("is-over"); } });
  document.addEventListener("dragleave", (event) => { if (!event.relatedTarget) zone.classList.remove("is-over"); });
  document.addEventListener("drop", (event) => {
    zone.classList.remove("is-over");
    if (!hasFiles(event)) return;
    event.preventDefault();
    onDrop(listDropped(event.dataTransfer, junk), event.dataTransfer.files);
  }, { capture: true }); // Capture the event before an editor can paste the files.
}

// List the dropped files, including those in folders. Call this from the drop handler itself, because the
// browser discards the entries as soon as the handler returns.
async function listDropped(transfer, junk) {
  const entries = [...transfer.items].map((item) => item.webkitGetAsEntry?.()).filter(Boolean);
  if (!entries.length) return pickFiles(transfer.files);
  const found = [];
  for (const entry of entries) await walk(entry, "", junk, found);
  return found;
}

async function walk(entry, folder, junk, found) {
  const path = folder + entry.name;
  if (entry.isFile) found.push({ path, open: () => new Promise((resolve, reject) => entry.file(resolve, reject)) });
  if (found.length > MAX_FILES) throw new UnreadableError(`You dropped more than ${MAX_FILES} files. Drop only the folder that contains your agent.`);
  if (!entry.isDirectory || junk.includes(entry.name)) return;
  const reader = entry.createReader();
  const children = [];
  for (;;) {
    const batch = await new Promise((resolve, reject) => reader.readEntries(resolve, reject));
    if (!batch.length) break;
    children.push(...batch);
  }
  const skipped = children.some(({ name }) => name === "pyvenv.cfg") ? VENV_FOLDERS : [];
  for (const child of children) if (!skipped.includes(child.name)) await walk(child, `${path}/`, junk, found);
}

// Return the entries of `files` ({ path, text }) that need to be uploaded.
//
// The folders of development tools are left out. Documents, media and programs are also left out, unless a
// string in the Python code ends with their file extension. The server would discard the same files.
async function filterNeeded(files, { junk, forPeople }) {
  const candidates = files.filter(({ path }) => !path.split("/").some((part) => junk.includes(part)));
  const code = (await Promise.all(candidates.filter(({ path }) => path.endsWith(".py")).map((file) => file.text()))).join("\n").toLowerCase();
  const skipped = forPeople.filter((extension) => !code.includes(`${extension}"`) && !code.includes(`${extension}'`));
  return candidates.filter(({ path }) => !skipped.some((extension) => path.toLowerCase().endsWith(extension)));
}

// Remove unneeded files from a zip file. Return the file unchanged if this browser cannot read it as a zip.
async function trimZip(file, limits) {
  try {
    const all = await listZip(file);
    const kept = await filterNeeded(all, limits);
    return kept.length && kept.length < all.length ? new File([zipSubset(file, kept)], file.name) : file;
  } catch {
    return file;
  }
}

// Return the File to upload: either the single picked file or a zip of all picked files. The contents are
// read into memory, so they cannot change during the upload. Throws UnreadableError.
//
// `limits` has these properties:
// - maxBytes: the maximum size of the upload.
// - tooLargeMessage: the error message for a larger upload.
// - junk, forPeople: the folder names and the file extensions that are left out of large uploads.
export async function buildUpload(picked, limits) {
  if (!picked.length) throw new UnreadableError("Choose a file to submit.");
  const noun = picked.length === 1 ? "the file" : "your files";
  const size = () => opened.reduce((sum, { file }) => sum + file.size, 0);
  let opened = [];
  for (const { path, open } of picked) {
    const file = await tryRead(open, path, noun);
    opened.push({ path, file, text: () => file.text() });
  }
  if (size() > TRIM_THRESHOLD && picked.length > 1) opened = await tryRead(() => filterNeeded(opened, limits), "One of the files", noun);
  else if (size() > TRIM_THRESHOLD) opened[0].file = await trimZip(opened[0].file, limits);
  if (!opened.length || size() > limits.maxBytes) throw new UnreadableError(limits.tooLargeMessage);
  const files = [];
  for (const { path, file } of opened) files.push({ path, bytes: new Uint8Array(await tryRead(() => file.arrayBuffer(), path, noun)) });
  const [first] = files;
  if (files.length === 1 && !first.path.includes("/")) return new File([first.bytes], first.path);
  const name = first.path.includes("/") ? first.path.split("/")[0] : "files";
  return new File([zip(files)], `${name}.zip`);
}

async function tryRead(read, path, noun) {
  try {
    return await read();
  } catch {
    throw new UnreadableError(`${path} has changed since you chose it, or can no longer be read. Choose ${noun} again, then submit.`);
  }
}
