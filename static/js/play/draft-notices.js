// Notices above the editor about code that is not open: a newer submission, and a draft that was not submitted.
import { element } from "../viewer/elements.js";
import { labelOf, nameOf, summaryOf } from "./labels.js";
import { byId } from "./page.js";
import { submissions } from "./submissions.js";
import { originOf } from "./versions.js";

export class DraftNotices {
  constructor(container, workspace) {
    Object.assign(this, { container, workspace });
  }

  // Point out a draft until the user opens or dismisses it, unless it was submitted.
  remindOf(draft) {
    this.reminder = draft?.submitted || draft?.isDismissed ? null : draft;
  }

  render() {
    const { versions } = this.workspace, { current } = versions, { newest, team } = submissions;
    if (this.reminder === current || !versions.all.includes(this.reminder)) this.reminder = null;
    const origin = originOf(current), isRelated = origin?.team === team, { reminder } = this;
    const notices = [];
    if (newest && newest !== this.dismissed && !(isRelated && origin.version >= newest.version)) {
      notices.push(this.notice(isRelated ? "Newer submission" : "Latest submission", newest, labelOf(newest), () => { this.dismissed = newest; }));
    }
    if (reminder) {
      notices.push(this.notice("Your latest draft", reminder, summaryOf(reminder), () => { this.reminder = null; versions.update(reminder, { isDismissed: true }); }));
    }
    // Unchanged notices stay in place, so that they keep the focus and are not announced again.
    if (notices.map(({ textContent }) => textContent).join("") !== this.container.textContent) this.container.replaceChildren(...notices);
  }

  notice(title, code, label, dismiss) {
    const { workspace } = this;
    const action = (text, onclick) => element("button", { type: "button", className: "link", onclick }, text);
    const thenFocus = (act) => async () => { await act(); this.render(); byId("version").focus(); };
    // For a submission, show what its author changed since the version that the open code started from.
    const base = ({ current }) => (code.id && submissions.find(originOf(current)?.id)) || current;
    const actions = [
      action(`Open ${nameOf(code)}`, thenFocus(() => workspace.open(code))),
      action("Show changes", () => workspace.showDiff(base(workspace.versions), code)),
      action("Dismiss", thenFocus(dismiss)),
    ];
    return element("div", { className: "play-notice" }, element("span", {}, element("strong", {}, `${title}:`), ` ${label}`), element("span", {}, ...actions));
  }
}
