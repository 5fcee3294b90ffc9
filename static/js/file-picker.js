// What somebody chose or dropped: [{ path, open }, …]; `open()` gives the File as it is now.
// A chosen file that was changed cannot be read again; a dropped one can, where the browser has entries.
import { listed, part, zip } from "./zip.js";

const MOST = 50000;
const MUCH = 5e6; // bytes from which on it is worth a look at what need not be sent
const OF_ENVIRONMENT = ["bin", "Scripts", "include", "Include", "share", "lib64"]; // beside pyvenv.cfg

export class Unreadable extends Error {}

export function chosen(files) {
  return [...files].map((file) => ({ path: file.name, open: async () => file }));
}

// What `oneFile` keeps to, from the data of an element.
export function limitOf({ dataset }) {
  return { most: Number(dataset.most), words: dataset.tooLarge, junk: dataset.junk.split(" "), forPeople: dataset.forPeople.split(" ") };
}

// The whole page takes drops: beside the zone the browser would open the file and leave the page.
// `take` gets the promise of what was picked, and the browser's own list.
export function takeDrops(zone, { junk }, take) {
  const hasFiles = (event) => event.dataTransfer?.types.includes("Files");
  for (const kind of ["dragenter", "dragover"])
    document.addEventListener(kind, (event) => { if (hasFiles(event)) { event.preventDefault(); zone.classList.add("is-over"); } });
  document.addEventListener("dragleave", (event) => { if (!event.relatedTarget) zone.classList.remove("is-over"); });
  document.addEventListener("drop", (event) => {
    zone.classList.remove("is-over");
    if (!hasFiles(event)) return;
    event.preventDefault();
    take(dropped(event.dataTransfer, junk), event.dataTransfer.files);
  }, { capture: true }); // before an editor pastes them
}

// Call it while the drop is being handled: the browser forgets the entries right after.
async function dropped(transfer, junk) {
  const entries = [...transfer.items].map((item) => item.webkitGetAsEntry?.()).filter(Boolean);
  if (!entries.length) return chosen(transfer.files);
  const found = [];
  for (const entry of entries) await walk(entry, "", junk, found);
  return found;
}

async function walk(entry, folder, junk, found) {
  const path = folder + entry.name;
  if (entry.isFile) found.push({ path, open: () => new Promise((done, fail) => entry.file(done, fail)) });
  if (found.length > MOST) throw new Unreadable(`You dropped more than ${MOST} files. Drop only the folder that contains your agent.`);
  if (!entry.isDirectory || junk.includes(entry.name)) return;
  const reader = entry.createReader();
  const inside = [];
  for (;;) {
    const some = await new Promise((done, fail) => reader.readEntries(done, fail));
    if (!some.length) break;
    inside.push(...some);
  }
  const left = inside.some(({ name }) => name === "pyvenv.cfg") ? OF_ENVIRONMENT : [];
  for (const inner of inside) if (!left.includes(inner.name)) await walk(inner, `${path}/`, junk, found);
}

// What is worth sending of `files` ({ path, text }). The site leaves out the rest as well: folders of
// tools and, unless a string in the code ends as their names do, reports, films and programs.
async function needed(files, { junk, forPeople }) {
  const own = files.filter(({ path }) => !path.split("/").some((part) => junk.includes(part)));
  const code = (await Promise.all(own.filter(({ path }) => path.endsWith(".py")).map((file) => file.text()))).join("\n").toLowerCase();
  const left = forPeople.filter((ending) => !code.includes(`${ending}"`) && !code.includes(`${ending}'`));
  return own.filter(({ path }) => !left.some((ending) => path.toLowerCase().endsWith(ending)));
}

// A zip without what need not be sent; as it is where this browser cannot look into it.
async function slim(file, limit) {
  try {
    const all = await listed(file);
    const kept = await needed(all, limit);
    return kept.length && kept.length < all.length ? new File([part(file, kept)], file.name) : file;
  } catch {
    return file;
  }
}

// The one file to send: the picked one, or a zip of all. Everything is in memory then, so that
// nothing can change on the way. `limit`: { most (bytes), words (said of more), junk (folders) and
// forPeople (endings of files) that are left out where much would be sent }. Throws Unreadable.
export async function oneFile(picked, limit) {
  if (!picked.length) throw new Unreadable("Choose a file to submit.");
  const it = picked.length === 1 ? "the file" : "your files";
  const size = () => opened.reduce((sum, { file }) => sum + file.size, 0);
  let opened = [];
  for (const { path, open } of picked) {
    const file = await attempt(open, path, it);
    opened.push({ path, file, text: () => file.text() });
  }
  if (size() > MUCH && picked.length > 1) opened = await attempt(() => needed(opened, limit), "One of the files", it);
  else if (size() > MUCH) opened[0].file = await slim(opened[0].file, limit);
  if (!opened.length || size() > limit.most) throw new Unreadable(limit.words);
  const files = [];
  for (const { path, file } of opened) files.push({ path, bytes: new Uint8Array(await attempt(() => file.arrayBuffer(), path, it)) });
  const [first] = files;
  if (files.length === 1 && !first.path.includes("/")) return new File([first.bytes], first.path);
  const name = first.path.includes("/") ? first.path.split("/")[0] : "files";
  return new File([zip(files)], `${name}.zip`);
}

async function attempt(read, path, it) {
  try {
    return await read();
  } catch {
    throw new Unreadable(`${path} has changed since you chose it, or can no longer be read. Choose ${it} again, then submit.`);
  }
}
