// One job (a "result" in BOINC's terms) that a volunteer's browser tab computes. A job downloads its inputs,
// runs in the WebAssembly sandbox and uploads its output.
import { unlatin } from "../host/bytes.js";
import { run } from "../host/run.js";
import { SandboxError } from "../host/errors.js";
import { sendRequest, withRetries } from "./http.js";
import { md5 } from "./md5.js";
import { ABORTED_BY_PROJECT, DONE, FAILED, readUploadReply, uploadRequest } from "./protocol.js";

const TASK = "task", IMAGE = "image"; // File names from pymw_bridge/boinc/task_documents.py.
// A longer gap between progress reports is assumed to mean that the computer was asleep.
const MAX_STEP_SECONDS = 60;

export class Job {
  isStarted = false;
  outcome = null;
  message = "";
  progress = 0;
  seconds = 0;
  stop = new AbortController();

  // `assignment` is the object that `parseJob` in protocol.js returns.
  constructor(assignment) {
    Object.assign(this, assignment);
  }

  get remaining() {
    return this.progress ? (this.seconds / this.progress) * (1 - this.progress) : this.estimate;
  }

  // Stop the job and record its outcome. An outcome that was already recorded is kept.
  end(outcome, message = "") {
    if (!this.outcome) Object.assign(this, { outcome, message });
    this.stop.abort();
  }

  // Download, run and upload the job, and call `onChange()` on progress. Never throws. An error is stored in
  // `this.error`.
  async compute(onChange) {
    this.isStarted = true;
    const { signal } = this.stop;
    try {
      const files = await withRetries(() => this.fetch(), signal);
      const bytes = await withRetries(() => this.run(files, onChange), signal);
      await withRetries(() => this.send(bytes), signal);
      this.end(DONE);
    } catch (error) {
      if (!this.outcome) this.error = error;
      this.end(FAILED, error.message);
    }
  }

  // Download the input files, except for the runtime image. The image is loaded by its digest, as on the
  // site's other pages, so that the browser caches only one copy.
  async fetch() {
    const files = {};
    for (const input of this.inputs.filter(({ name }) => name !== IMAGE)) {
      const bytes = await sendRequest(input.path, async (response) => new Uint8Array(await response.arrayBuffer()));
      if (!bytes) return this.end(ABORTED_BY_PROJECT);
      if (md5(bytes) !== input.md5) throw new Error("One of the job’s files was damaged during download.");
      files[input.name] = bytes;
    }
    return files;
  }

  async run(files, onChange) {
    const { image } = JSON.parse(new TextDecoder().decode(files[TASK]));
    let before;
    const progress = (fraction) => {
      const now = performance.now() / 1000;
      this.seconds += Math.min(MAX_STEP_SECONDS, now - (before ?? now));
      [before, this.progress] = [now, fraction];
      onChange();
    };
    const { word, rest } = await run({ images: [image], request: TASK, files }, { progress, signal: this.stop.signal });
    if (word !== "done") throw new Error(rest);
    progress(1);
    return unlatin(rest);
  }

  async send(bytes) {
    Object.assign(this.output, { nbytes: bytes.length, md5: md5(bytes) });
    const reply = await sendRequest(this.output.path, async (response) => readUploadReply(await response.text()), { method: "POST", body: uploadRequest(this.output, bytes) });
    if (reply?.status > 0) throw new SandboxError("crowded");
    if (reply?.status !== 0) this.end(ABORTED_BY_PROJECT, reply?.message);
  }
}
