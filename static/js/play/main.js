// The page Play: its buttons, and one piece of work at a time.
import { loadImage } from "../host/images.js";
import { standBy } from "../host/run.js";
import { chosen, limitOf, oneFile, takeDrops } from "../file-picker.js";
import { element } from "../viewer/elements.js";
import { fetched, loadingWords } from "./engine-rpc.js";
import { Comparison } from "./compare.js";
import { button, faultCard, lacksNumpy, placesOf, toast } from "./report.js";
import * as game from "./game.js";
import { HandIn } from "./submit.js";
import { Screen } from "./live-viewer.js";
import { Workspace } from "./workspace.js";

const part = (id) => document.getElementById(id);
const page = part("play"), findings = part("findings"), limit = limitOf(page);
const workspace = new Workspace((words) => say(words, "bad"));
const { versions } = workspace;
const screen = new Screen(part("screen"));
const handIn = new HandIn(part("hand-in-dialog"));
const comparison = new Comparison(part("compare-dialog"), part("comparison"));
let running, forfeited;

function say(words, tone = "") {
  if (part("status").textContent !== words) part("status").textContent = words;
  part("status").className = tone && `play-outcome tone-${tone}`;
  if (tone) part("status").scrollIntoView({ block: "nearest" });
}

function busy(stop) {
  running = stop;
  part("bar").hidden = !stop;
  part("start").classList.toggle("button-main", !stop);
  part("start").lastChild.textContent = stop ? "Stop" : "Run";
  part("start").disabled = false;
  part("hand-in").disabled = part("compare").disabled = Boolean(stop);
}

// Does `act(work)` in place of whatever runs; `work` is for `ask`. What goes wrong becomes a sentence.
async function doing(words, act) {
  running?.abort();
  const stop = new AbortController();
  const tell = (said, share) => {
    if (running !== stop) return;
    say(said);
    part("bar").value = share;
  };
  busy(stop);
  findings.replaceChildren();
  part("comparison").hidden = true;
  workspace.editor.unmark();
  tell(words, 0);
  part("status").parentElement.scrollIntoView({ block: "nearest" });
  try {
    await act({ signal: stop.signal, loading: (share) => tell(loadingWords(share), share), progress: (share) => tell(words, share) });
  } catch (error) {
    if (running === stop) say(...(stop.signal.aborted ? ["Stopped."] : [error.message, "bad"]));
  }
  if (running === stop) busy(null);
}

// Lines are marked by themselves only in the version that they are of.
function report(team, { fault, warnings }) {
  const go = (frame) => { workspace.mark(frame, fault.message); workspace.editor.focus(); };
  findings.replaceChildren(...(fault ? [faultCard(fault, go)] : []), ...warnings.map((words) => toast(words)));
  const [place] = fault ? placesOf(fault) : [];
  if (place && team === versions.current) workspace.mark(place, fault.message);
}

function outcomeOf({ film: { end }, replay }, side) {
  const by = replay.faults.length ? "forfeit" : Math.abs(end.score);
  if (!end.winner) return [replay.faults.length ? "could not start" : "drew", "warn"];
  return end.winner === side ? [`won by ${by}`, "good"] : [`lost by ${by}`, "bad"];
}

const play = () => doing("Playing…", async (work) => {
  const team = versions.sealed(), [{ value: address, text: opponent }] = part("opponent").selectedOptions;
  const match = { opponent, board: part("board").value, side: part("side").value, seed: part("seed").value.trim() || "1" };
  const told = (soFar) => { screen.show(soFar, false); work.progress(soFar.film.moves / soFar.film.length); };
  screen.clear(match.side);
  const played = await game.play(team, address, match, { ...work, told }).catch((error) => { screen.cutOff(); throw error; });
  const [outcome, tone] = outcomeOf(played, match.side), against = `against ${address ? opponent : "itself"}`;
  forfeited = played.fault && team;
  report(team, played);
  screen.show(played, true);
  say(`${outcome[0].toUpperCase()}${outcome.slice(1)} ${against}.`, tone);
  versions.note(team, `${outcome} ${against}`);
});

const compare = (choice) => doing("Comparing…", async (work) => {
  const told = ({ share }) => work.progress(share);
  const { verdict, headline } = await comparison.play(versions.sealed(), choice, work, told);
  say(headline, { better: "good", worse: "bad" }[verdict] ?? "warn");
});

// The site checks it again, and decides: so what cannot be checked here can be sent all the same.
const check = () => doing("Checking…", async (work) => {
  const team = versions.sealed(), { steps } = game.given;
  const sent = (address) => { versions.unsaved.delete(team); window.location.assign(address); };
  const anyway = (verdict) => findings.append(element("p", {}, button("Submit anyway", () => handIn.open(team, verdict, sent))));
  const told = (soFar) => {
    const place = soFar.steps.findIndex(({ state }) => state === "running");
    if (place < 0) return;
    say(`Checking: ${steps[soFar.steps[place].name].toLowerCase()}…`);
    part("bar").value = place / soFar.steps.length;
  };
  const found = await game.check(team, part("board").value, { ...work, told }).catch((error) => { anyway("Your code was not checked in this browser."); throw error; });
  report(team, lacksNumpy(found.fault) ? { ...found, warnings: [] } : found);
  if (found.verdict !== "ready") {
    say("Your code failed the check and was not submitted.", "bad");
    return anyway("Your code failed the check in this browser.");
  }
  if (found.layout_fault) {
    report(team, { ...found, fault: found.layout_fault });
    say("Your code was not submitted because it failed on every real layout that was tried.", "bad");
    return anyway("Your code failed on every real layout that was tried. It passed only on a test layout with no inner walls.");
  }
  say("Your code passed the check.", "good");
  handIn.open(team, `Your code passed the check${team === forfeited ? ", but it forfeited its last match because of an error" : ""}.`, sent);
});

const open = (picked, main = "") => doing("Opening…", async (work) => {
  const file = await oneFile(await picked, limit);
  const team = await game.open(file, main, work).catch((error) => {
    const choices = (error.choices ?? []).map((path) => button(path, () => open(picked, path)));
    if (choices.length) findings.append(element("p", { className: "row" }, ...choices));
    throw error;
  });
  workspace.add(team, file.name);
  report(team, team);
  say(`Opened ${file.name}. Press Run to play a match.`);
});

const openUploaded = ({ source, name }) => doing(`Opening ${name}…`, async (work) => {
  const team = await game.open(new File([await fetched(source, work.signal)], "agent.zip"), "", work);
  const asked = new URLSearchParams(window.location.search);
  workspace.show({ ...team, note: name });
  workspace.hasUpload = true;
  workspace.mark({ file: asked.get("file"), line: parseInt(asked.get("line"), 10) || 1 }, "");
  say(`Opened ${name}. Your changes stay in this browser until you submit them.`);
  if (asked.has("old")) comparison.ask(versions, compare, asked.get("old"));
});

loadImage(game.given.images.plain).then(standBy, (trouble) => running || say(trouble.message, "bad"));
fetched(game.given.baseline).catch(() => {}); // it is asked for again when it is needed
const preview = () => screen.preview(part("board").value, game.given.boards[part("board").value]);

preview();
await workspace.load();
busy(null);
part("setup").addEventListener("submit", (event) => { event.preventDefault(); if (running) running.abort(); else play(); });
part("board").addEventListener("change", preview);
part("hand-in").addEventListener("click", check);
part("compare").addEventListener("click", () => comparison.ask(versions, compare));
part("chosen").addEventListener("change", ({ target }) => { open(chosen(target.files)); target.value = ""; });
page.addEventListener("keydown", ({ key, ctrlKey, metaKey }) => { if (key === "Enter" && (ctrlKey || metaKey)) play(); });
takeDrops(page, limit, (picked) => open(picked));
if (page.dataset.source) openUploaded(page.dataset);
