// Names and labels for drafts, submissions and the starter.
import { element } from "../viewer/elements.js";
import { submissions } from "./submissions.js";

const TIME = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit" });
const DAY = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short" });

function formatTime(time) {
  const isToday = new Date(time).toDateString() === new Date().toDateString();
  return isToday ? TIME.format(time) : `${DAY.format(time)} ${TIME.format(time)}`;
}

// Return "Draft 8", "v2" or "Starter". The name of another team's submission includes the team.
export function nameOf(code) {
  if (code.key) return `Draft ${code.number}`;
  if (code.id) return code.team === submissions.team ? `v${code.version}` : code.title;
  return code.note;
}

function detailsOf(code) {
  if (code.id) {
    const status = code.isActive ? "active" : code.state !== "ready" && code.state;
    return [status, formatTime(code.at), code.author && `by ${code.author}`];
  }
  const { edited, submitted, origin } = code;
  return [formatTime(edited), submitted ? `submitted as ${nameOf(submitted)}` : origin && `from ${nameOf(origin)}`];
}

// Return "Draft 8, 14:32, submitted as v2" or "v2, active, 14:35, by kim".
export const summaryOf = (code) => [nameOf(code), ...(code.key || code.id ? detailsOf(code) : [])].filter(Boolean).join(", ");

// Return the summary, followed by a draft's latest result or a submission's note.
export const labelOf = (code) => ((code.key || code.id) && code.note ? `${summaryOf(code)} · ${code.note}` : summaryOf(code));

// Return the option groups for a list of submissions and drafts, and the code that each option stands for.
// `drafts` is ordered from oldest to newest.
export function optionGroups(submitted, drafts) {
  const sections = [["Submissions", submitted], ["Drafts in this browser", [...drafts].reverse()]].filter(([, items]) => items.length);
  return {
    listed: sections.flatMap(([, items]) => items),
    groups: sections.map(([label, items]) => element("optgroup", { label }, ...items.map((code) => new Option(labelOf(code))))),
  };
}
