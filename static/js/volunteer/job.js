// One result in a tab: its inputs are fetched, the program of its image runs, its output is sent.
import { unlatin } from "../host/bytes.js";
import { run } from "../host/run.js";
import { Trouble } from "../host/errors.js";
import { asked, patiently } from "./http.js";
import { md5 } from "./md5.js";
import { ABORTED_BY_PROJECT, DONE, FAILED, readUploadReply, upload } from "./protocol.js";

const TASK = "task", IMAGE = "image"; // pymw_bridge/boinc/documents.py
const LONGEST_STEP = 60; // seconds; what took longer is taken for a laptop's sleep

export class Job {
  isBegun = false;
  ending = null;
  words = "";
  share = 0;
  seconds = 0;
  stop = new AbortController();

  // `sent`: see protocol.js.
  constructor(sent) {
    Object.assign(this, sent);
  }

  get remaining() {
    return this.share ? (this.seconds / this.share) * (1 - this.share) : this.estimate;
  }

  // The first ending counts.
  end(ending, words = "") {
    if (!this.ending) Object.assign(this, { ending, words });
    this.stop.abort();
  }

  // Never throws: `trouble` is what went wrong. `changed()` hears of progress.
  async compute(changed) {
    this.isBegun = true;
    const { signal } = this.stop;
    try {
      const files = await patiently(() => this.fetch(), signal);
      const bytes = await patiently(() => this.run(files, changed), signal);
      await patiently(() => this.send(bytes), signal);
      this.end(DONE);
    } catch (error) {
      if (!this.ending) this.trouble = error;
      this.end(FAILED, error.message);
    }
  }

  // The image comes by its name, as for all pages: so a browser has it once.
  async fetch() {
    const files = {};
    for (const input of this.inputs.filter(({ name }) => name !== IMAGE)) {
      const bytes = await asked(input.path, async (answer) => new Uint8Array(await answer.arrayBuffer()));
      if (!bytes) return this.end(ABORTED_BY_PROJECT);
      if (md5(bytes) !== input.md5) throw new Error("One of the job’s files was damaged during download.");
      files[input.name] = bytes;
    }
    return files;
  }

  async run(files, changed) {
    const { image } = JSON.parse(new TextDecoder().decode(files[TASK]));
    let before;
    const progress = (share) => {
      const now = performance.now() / 1000;
      this.seconds += Math.min(LONGEST_STEP, now - (before ?? now));
      [before, this.share] = [now, share];
      changed();
    };
    const { word, rest } = await run({ images: [image], request: TASK, files }, { progress, signal: this.stop.signal });
    if (word !== "done") throw new Error(rest);
    progress(1);
    return unlatin(rest);
  }

  async send(bytes) {
    Object.assign(this.output, { nbytes: bytes.length, md5: md5(bytes) });
    const reply = await asked(this.output.path, async (answer) => readUploadReply(await answer.text()), { method: "POST", body: upload(this.output, bytes) });
    if (reply?.status > 0) throw new Trouble("crowded");
    if (reply?.status !== 0) this.end(ABORTED_BY_PROJECT, reply?.words);
  }
}
