// Dialog that shows the changes between any two drafts or submissions. It is loaded when it is first needed.
import { element } from "../viewer/elements.js";
import { renderDiff } from "./diff-view.js";
import { optionGroups } from "./labels.js";
import { submissions, withFiles } from "./submissions.js";

const field = (label, select) => element("div", { className: "field" }, element("label", { htmlFor: select.id }, label), select);

const selects = ["diff-from", "diff-to"].map((id) => element("select", { id, onchange: update }));
const summary = element("p", { className: "soft small", role: "status" });
const changes = element("div", { className: "stack" });
const heading = element("form", { method: "dialog", className: "card-head" },
  element("h2", { id: "diff-title" }, "Changes"), element("button", { className: "button button-small button-plain" }, "Close"));
const choices = element("div", { className: "play-diff-choices" }, field("From", selects[0]), field("To", selects[1]));
const dialog = element("dialog", { className: "play-diff", "aria-labelledby": "diff-title" }, element("div", { className: "stack" }, heading, choices, summary, changes));
document.body.append(dialog);

let listed, latestPair;

async function update() {
  const pair = selects.map(({ selectedIndex }) => listed[selectedIndex]);
  latestPair = pair;
  summary.textContent = "Loading…";
  changes.replaceChildren();
  const { text, sections } = await Promise.all(pair.map(withFiles)).then(([from, to]) => renderDiff(from, to), ({ message }) => ({ text: message, sections: [] }));
  if (pair !== latestPair) return;
  summary.textContent = text;
  changes.replaceChildren(...sections);
}

// Return the code that `code` most likely replaced: a draft's origin, or else the previous draft or submission.
function predecessorOf(code, drafts) {
  const [starter] = drafts;
  if (code.id) return submissions.all.find(({ version }) => version < code.version) ?? starter;
  return submissions.find(code.origin?.id) ?? drafts[drafts.indexOf(code) - 1] ?? submissions.newest ?? starter;
}

// Open the dialog. `drafts` is ordered from oldest to newest, and begins with the starter. `from` is optional.
export function showDiff(drafts, from, to) {
  const pair = [from ?? predecessorOf(to, drafts), to];
  const submitted = [...new Set([...submissions.all, ...pair.filter(({ id }) => id)])];
  selects.forEach((select, index) => {
    const options = optionGroups(submitted, drafts);
    ({ listed } = options);
    select.replaceChildren(...options.groups);
    select.selectedIndex = listed.indexOf(pair[index]);
  });
  dialog.showModal();
  update();
}
