// What the page Play has the game do with a team: { files, main }. `files` is a Map of texts and Blobs by path.
import { latin, unlatin } from "../host/bytes.js";
import { zip } from "../zip.js";
import { ask, fetched } from "./engine-rpc.js";

export const given = JSON.parse(document.getElementById("play-given").textContent);

const LONGEST = 1e6; // bytes of a file that the editor shows
const bytesOf = async (content) => new Uint8Array(await new Blob([content]).arrayBuffer());

export async function zipOf({ files }) {
  const all = await Promise.all([...files].map(async ([path, content]) => ({ path, bytes: await bytesOf(content) })));
  return new File([zip(all)], "agent.zip");
}

// The larger image is fetched only for whoever names numpy, or has data that may be its.
function imageFor(teams, opponents) {
  const contents = [...teams.flatMap(({ files }) => [...files.values()]), ...opponents.map((one) => latin(one))];
  const mayUse = contents.some((content) => typeof content !== "string" || content.includes("numpy"));
  return (mayUse && given.images.numpy) || given.images.plain;
}

async function against(address, team, question, work) {
  const opponent = address ? await fetched(address, work.signal) : new Uint8Array();
  const image = imageFor([team], [opponent]), file = await zipOf(team);
  return ask([image], { ...question, image, name: file.name, main: team.main }, { upload: await bytesOf(file), opponent }, work);
}

// `match`: { board, side, seed, opponent }; `address` is that of the opponent, empty for the team itself.
export function play(team, address, match, work) {
  return against(address, team, { do: "play", match: { ...match, layout: given.boards[match.board] } }, work);
}

export function check(team, board, work) {
  return against(given.baseline, team, { do: "check", layouts: [[board, given.boards[board]]] }, work);
}

// Some more pairs of matches of two teams, the old one first. `question`: { names, seed, pairs }.
export async function compare(teams, addresses, question, work) {
  const opponents = await Promise.all(addresses.map((address) => fetched(address, work.signal)));
  const image = imageFor(teams, opponents), [old, recent] = await Promise.all(teams.map(async (team) => bytesOf(await zipOf(team))));
  const files = { old, new: recent, ...Object.fromEntries(opponents.map((bytes, place) => [`opponent-${place}`, bytes])) };
  const versions = teams.map(({ main }) => ({ name: "agent.zip", main }));
  return ask([image], { ...question, do: "compare", image, conditions: given.conditions, versions, opponents: opponents.length, layouts: Object.entries(given.boards) }, files, work);
}

// The team in a file as the site would read it, with `warnings`.
export async function open(file, main, work) {
  const found = await ask([given.images.plain], { do: "open", name: file.name, main }, { upload: await bytesOf(file) }, work);
  return { ...found, files: new Map(found.files.map(([path, data]) => [path, contentOf(path, unlatin(atob(data)))])) };
}

function contentOf(path, bytes) {
  if (bytes.length > LONGEST || bytes.includes(0)) return new Blob([bytes]);
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    if (!path.endsWith(".py")) return new Blob([bytes]);
    // Sources stay only in Western encodings that they declare.
    const declared = /(coding[:=][ \t]*)([-\w.]+)/;
    const encoding = /15|latin.?9/i.test(declared.exec(latin(bytes))?.[2]) ? "iso-8859-15" : "windows-1252";
    return new TextDecoder(encoding).decode(bytes).replace(declared, "$1utf-8");
  }
}
