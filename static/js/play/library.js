// The files of the course library, for the editor. They are never part of a draft.
import { listZip } from "../zip.js";
import { fetchBytes } from "./engine-rpc.js";
import { config, decodeFile } from "./game.js";

const LOCAL_HEADER_BYTES = 30;

// Maps each path to a string or a Blob. It is empty until `loadLibrary` has finished.
export const libraryFiles = new Map();

export async function loadLibrary() {
  if (!config.library || libraryFiles.size) return;
  const bytes = await fetchBytes(config.library.url);
  // A library's zip is not compressed and has no extra fields.
  for (const { path, from, to } of await listZip(new Blob([bytes]))) {
    const start = from + LOCAL_HEADER_BYTES + new TextEncoder().encode(path).length;
    libraryFiles.set(path, decodeFile(path, bytes.subarray(start, to)));
  }
}
