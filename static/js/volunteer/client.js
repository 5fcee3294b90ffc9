// A BOINC client that runs in a browser tab. The client polls the scheduler and runs one job on each core
// that the volunteer allows.
import { computer, loadHost } from "./host-info.js";
import { Job } from "./job.js";
import { sendRequest, sleep, backoffSeconds } from "./http.js";
import { ABORTED, ABORTED_BY_PROJECT, DONE, readReply, schedulerRequest } from "./protocol.js";

// The poll interval is kept short, because a tab has no Update button with which the volunteer could contact
// the scheduler sooner.
const MAX_POLL_SECONDS = 30;
const UNREACHABLE = "Cannot reach the site. Computing will resume automatically when the connection is back.";
const INVALID_KEY = "This tab’s account key is no longer valid. Click “Start computing” to get a new one.";

export class Client {
  jobs = [];
  message = "";
  stopping = new AbortController();
  // This AbortController is aborted to trigger an early scheduler request when there is something to report.
  wakeUp = new AbortController();

  // `account` is { key, platform, scheduler, person }. The client records the volunteer's contribution in
  // `totals`, which is { jobs, seconds, credit }.
  constructor(account, cores, totals, onChange) {
    Object.assign(this, { account, cores, totals, onChange, host: loadHost(account.person) });
  }

  get isStopped() { return this.stopping.signal.aborted; }
  get unfinished() { return this.jobs.filter(({ outcome }) => !outcome); }
  get running() { return this.unfinished.filter(({ isStarted }) => isStarted); }

  // Poll the scheduler until the client is stopped. Then make one attempt to report the remaining jobs.
  async run() {
    for (let failures = 0; !this.isStopped;) {
      this.wakeUp = new AbortController();
      const reply = await this.callScheduler();
      failures = reply ? 0 : failures + 1;
      await sleep(reply ? reply.minDelay : backoffSeconds(failures), this.stopping.signal);
      if (reply && !reply.hostId) await sleep(Math.min(MAX_POLL_SECONDS, reply.maxDelay) - reply.minDelay, this.wakeUp.signal);
    }
    if (this.jobs.length) await this.callScheduler();
  }

  stop(message = "") {
    if (!this.isStopped) this.message = message;
    this.stopping.abort();
    this.wakeUp.abort();
    for (const job of this.jobs) job.end(ABORTED);
    this.onChange();
  }

  // Stop and report the jobs immediately, because a page that is closing cannot wait for the next poll.
  leave() {
    this.stop();
    if (this.jobs.length) this.callScheduler();
  }

  // Set the number of cores to use. If the number is reduced, running jobs still finish.
  setCores(cores) {
    this.cores = cores;
    this.startJobs();
    this.wakeUp.abort();
  }

  // Send one scheduler request and return the reply, or null on failure.
  //
  // A host that has no ID yet requests no work. If the reply were lost, its jobs would belong to a host ID
  // that no client knows.
  async callScheduler() {
    const { account, host, cores, jobs, isStopped } = this;
    const wanted = host.id ? Math.max(0, Math.ceil(1.5 * cores) - this.unfinished.length) : 0;
    // The final request keeps the sequence number, because it may overtake the previous request.
    if (!isStopped) host.calls += 1;
    host.save();
    const body = schedulerRequest({ ...account, host, computer, cores, wanted, jobs, isLeaving: isStopped });
    const read = async (response) => readReply(await response.text());
    const reply = await sendRequest(account.scheduler, read, { method: "POST", body, keepalive: isStopped }).catch(() => null);
    if (!this.isStopped) this.message = reply ? reply.message : UNREACHABLE;
    if (reply) this.handleReply(reply);
    this.onChange();
    return reply;
  }

  handleReply({ isUnknown, hostId, credit, acknowledged, aborted, abortIfNotStarted, jobs }) {
    if (hostId) Object.assign(this.host, { id: hostId, calls: 0 }).save();
    this.totals.credit = credit ?? this.totals.credit;
    for (const job of this.jobs) {
      if (aborted.includes(job.name) || (abortIfNotStarted.includes(job.name) && !job.isStarted)) {
        job.end(ABORTED_BY_PROJECT);
        this.wakeUp.abort();
      }
      if (acknowledged.includes(job.name) && job.outcome === DONE) {
        this.totals.jobs += 1;
        this.totals.seconds += job.seconds;
      }
    }
    this.jobs = [...this.jobs.filter(({ name }) => !acknowledged.includes(name)), ...jobs.map((assignment) => new Job(assignment))];
    if (isUnknown || this.isStopped) this.stop(INVALID_KEY);
    this.startJobs();
  }

  // Start waiting jobs on the free cores. A stack overflow affects only one job, but the device's other
  // limitations affect every job, so they stop the client.
  startJobs() {
    const free = Math.max(0, this.cores - this.running.length);
    for (const job of this.unfinished.filter(({ isStarted }) => !isStarted).slice(0, free)) {
      job.compute(this.onChange).then(() => {
        if (["memory", "old", "broken"].includes(job.error?.kind)) this.stop(job.error.message);
        this.startJobs();
        this.wakeUp.abort();
      });
    }
    this.onChange();
  }
}
