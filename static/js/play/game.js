// The engine operations of the Play page: playing, checking, comparing and opening a team.
//
// A team is { files, main }. `files` maps each path to a string or a Blob, and `main` is the main file's
// path.
import { latin, unlatin } from "../host/bytes.js";
import { zip } from "../zip.js";
import { callEngine, fetchBytes } from "./engine-rpc.js";

export const config = JSON.parse(document.getElementById("play-given").textContent);

const MAX_EDITABLE_BYTES = 1e6; // Larger files are not shown in the editor.
const bytesOf = async (content) => new Uint8Array(await new Blob([content]).arrayBuffer());

export async function zipOf({ files }) {
  const all = await Promise.all([...files].map(async ([path, content]) => ({ path, bytes: await bytesOf(content) })));
  return new File([zip(all)], "agent.zip");
}

// True once a library has failed to import numpy inside a function, which the server cannot foresee.
export let libraryNeedsNumpy = false;

// Choose the runtime image. The larger numpy image is used only if the code mentions numpy or a library module
// that needs it, or if a team has binary data that might need numpy.
function imageFor(teams, opponents, library = config.library) {
  const contents = [...teams.flatMap(({ files }) => [...files.values()]), ...opponents.map((opponent) => latin(opponent))];
  const names = ["numpy", ...(library?.numpyModules ?? [])];
  const mayUseNumpy = libraryNeedsNumpy || contents.some((content) => typeof content !== "string" || names.some((name) => content.includes(name)));
  return (mayUseNumpy && config.images.numpy) || config.images.plain;
}

// Call the engine with a library's file. `library` is { sha256, url, modules, numpyModules }, or null.
async function callWithLibrary(library, images, request, files, options) {
  if (!library) return callEngine(images, request, files, options);
  const response = await callEngine(images, request, { ...files, library: await fetchBytes(library.url, options.signal) }, options);
  libraryNeedsNumpy ||= missesNumpy(response.fault) && request.image === config.images.plain;
  return response;
}

export const missesNumpy = (fault) => /No module named 'numpy/.test(fault?.message);

async function callWithOpponent(url, team, request, options) {
  const opponent = url ? await fetchBytes(url, options.signal) : new Uint8Array();
  const image = imageFor([team], [opponent]), file = await zipOf(team);
  return callWithLibrary(config.library, [image], { ...request, image, game: config.game, name: file.name, main: team.main }, { upload: await bytesOf(file), opponent }, options);
}

// Play one match. `opponent.url` is the URL of the opponent's code, or empty if the team plays against itself.
export function play(team, { opponent, board, side, seed }, options) {
  const match = { opponent: opponent.label, board, layout: config.boards[board], side, seed };
  return callWithOpponent(opponent.url, team, { do: "play", match }, options);
}

// Play a team on `side` against the opponent's moves in a recorded match. `recorded` is { replay, image,
// library }. The teams run in the match's own runtime image if there is one, and the referee in the current image.
export async function repeat(team, { replay, image: recordedImage, library }, side, options) {
  const opponent = await fetchBytes(config.baseline, options.signal), file = await zipOf(team);
  const image = recordedImage || imageFor([team], [], library);
  const images = Object.values(config.images).includes(image) ? [image] : [config.images.plain, image];
  return callWithLibrary(library, images, { do: "debug", replay, side, image, library: library?.sha256, name: file.name, main: team.main }, { upload: await bytesOf(file), opponent }, options);
}

export function check(team, board, options) {
  return callWithOpponent(config.baseline, team, { do: "check", layouts: [[board, config.boards[board]]] }, options);
}

// Play more pairs of matches to compare two teams. `teams` is [old, new], and `request` is { names, seed,
// pairs }.
export async function compare(teams, urls, request, options) {
  const opponents = await Promise.all(urls.map((url) => fetchBytes(url, options.signal)));
  const image = imageFor(teams, opponents), [old, recent] = await Promise.all(teams.map(async (team) => bytesOf(await zipOf(team))));
  const files = { old, new: recent, ...Object.fromEntries(opponents.map((bytes, index) => [`opponent-${index}`, bytes])) };
  const versions = teams.map(({ main }) => ({ name: "agent.zip", main }));
  return callWithLibrary(config.library, [image], { ...request, do: "compare", image, game: config.game, versions, opponents: opponents.length, layouts: Object.entries(config.boards) }, files, options);
}

// Read a team from a file in the same way as the server does. The result also includes `warnings`.
export async function open(file, main, options) {
  const result = await callEngine([config.images.plain], { do: "open", name: file.name, main }, { upload: await bytesOf(file) }, options);
  return { ...result, files: new Map(result.files.map(([path, data]) => [path, decodeFile(path, unlatin(atob(data)))])) };
}

export function decodeFile(path, bytes) {
  if (bytes.length > MAX_EDITABLE_BYTES || bytes.includes(0)) return new Blob([bytes]);
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    if (!path.endsWith(".py")) return new Blob([bytes]);
    // This Python file is not UTF-8, so it declares a Western encoding. Convert the file to UTF-8.
    const declared = /(coding[:=][ \t]*)([-\w.]+)/;
    const encoding = /15|latin.?9/i.test(declared.exec(latin(bytes))?.[2]) ? "iso-8859-15" : "windows-1252";
    return new TextDecoder(encoding).decode(bytes).replace(declared, "$1utf-8");
  }
}
