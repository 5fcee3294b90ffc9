// Notices above the editor about code that is not open: a newer submission, a draft that was not submitted, and
// drafts whose owner is unknown.
import { element } from "../viewer/elements.js";
import { config } from "./game.js";
import { Remembered } from "./remembered.js";
import { labelOf, nameOf, summaryOf } from "./labels.js";
import { claimDrafts } from "./own-drafts.js";
import { byId, setQuery } from "./page.js";
import { submissions } from "./submissions.js";
import { originOf } from "./versions.js";

const CLAIM = "Move these drafts to your account? Do this only if you wrote them. On a shared computer, they may be another student’s work.";
const disowned = new Remembered(`play-disowned by ${config.storage.own.name}`, false);

const action = (text, onclick) => element("button", { type: "button", className: "link", onclick }, text);
const noticeOf = (title, label, actions) => element(
  "div", { className: "play-notice" },
  element("span", {}, element("strong", {}, `${title}:`), ` ${label}`), element("span", {}, ...actions),
);

export class DraftNotices {
  unowned = []; // Drafts whose owner is unknown. Only their number and their dates may be shown.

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
    if (this.unowned.length && !disowned.get()) notices.push(this.unownedNotice());
    // Unchanged notices stay in place, so that they keep the focus and are not announced again.
    if (notices.map(({ textContent }) => textContent).join("") !== this.container.textContent) this.container.replaceChildren(...notices);
  }

  unownedNotice() {
    const { length } = this.unowned, last = new Date(Math.max(...this.unowned.map(({ edited }) => edited))).toLocaleDateString();
    const label = `this browser has ${length === 1 ? "1 draft" : `${length} drafts`} without an owner, last edited on ${last}.`;
    const claim = async () => {
      if (!window.confirm(CLAIM)) return;
      await claimDrafts(this.unowned);
      setQuery({ draft: null, submission: null });
      window.location.reload();
    };
    const actions = config.storage.isSignedIn
      ? [action("Claim as mine", claim), action("Not mine", () => { disowned.set(true); this.render(); byId("version").focus(); })]
      : ["Sign in to claim your own."];
    return noticeOf("Older drafts", label, actions);
  }

  notice(title, code, label, dismiss) {
    const { workspace } = this;
    const thenFocus = (act) => async () => { await act(); this.render(); byId("version").focus(); };
    // For a submission, show what its author changed since the version that the open code started from.
    const base = ({ current }) => (code.id && submissions.find(originOf(current)?.id)) || current;
    const actions = [
      action(`Open ${nameOf(code)}`, thenFocus(() => workspace.open(code))),
      action("Show changes", () => workspace.showDiff(base(workspace.versions), code)),
      action("Dismiss", thenFocus(dismiss)),
    ];
    return noticeOf(title, label, actions);
  }
}
