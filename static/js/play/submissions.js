// The team's submissions, as tournament/web/play/submissions.py describes them. Opening a submission does not
// need the sandbox, because the server has already validated its files.
import { unlatin } from "../host/bytes.js";
import { fetchBytes } from "./engine-rpc.js";
import { config, decodeFile } from "./game.js";

// Download the files of a submission, and return them as { files, main }.
async function readSubmission({ source }) {
  const { files, main } = JSON.parse(new TextDecoder().decode(await fetchBytes(source)));
  return { files: new Map(files.map(([path, data]) => [path, decodeFile(path, unlatin(atob(data)))])), main };
}

// Return a draft or a submission once it has its `files` and `main`.
export const withFiles = async (code) => (code.files ? code : Object.assign(code, await readSubmission(code)));

class Submissions {
  all = []; // Newest first.
  onChange = () => {};

  constructor({ id, submissions }) {
    this.team = id;
    for (const described of submissions) this.add(described);
  }

  get newest() { return this.all[0]; }
  get active() { return this.all.find(({ isActive }) => isActive); }
  find(id) { return this.all.find((submission) => submission.id === Number(id)); }

  // Add a submission to the list or update its entry, and return the entry.
  add(described) {
    this.team ??= described.team;
    const entry = this.find(described.id);
    if (entry) return Object.assign(entry, described);
    // Staff can open another team's page, whose list must not include their own team's submissions.
    if (described.team === this.team) this.all = [...this.all, described].sort((one, other) => other.version - one.version);
    return described;
  }

  // Fetch the current list. If the site cannot be reached, the previous list stays in use.
  async refresh() {
    const team = await fetch(config.teamUrl).then((response) => response.json()).catch(() => null);
    const listed = JSON.stringify(team);
    if (!team?.id || listed === this.listed) return;
    this.listed = listed;
    for (const described of team.submissions) this.add(described);
    this.onChange();
  }
}

export const submissions = new Submissions(config.team);
