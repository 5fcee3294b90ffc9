// A BOINC client in a tab: calls the scheduler, and keeps as many jobs running as it may have cores.
import { computer, hostOf } from "./host-info.js";
import { Job } from "./job.js";
import { asked, rest, restAfter } from "./http.js";
import { ABORTED, ABORTED_BY_PROJECT, DONE, readReply, request } from "./protocol.js";

const LATEST = 30; // seconds between calls: a tab has no button to update the project
const AWAY = "Cannot reach the site. Computing will resume automatically when the connection is back.";
const UNKNOWN = "This tab’s account key is no longer valid. Click “Start computing” to get a new one.";

export class Client {
  jobs = [];
  words = "";
  stopping = new AbortController();
  news = new AbortController(); // aborted when there is something to tell the project

  // `account`: { key, platform, scheduler, person }. It adds to `given`: { jobs, seconds, credit }.
  constructor(account, cores, given, changed) {
    Object.assign(this, { account, cores, given, changed, host: hostOf(account.person) });
  }

  get isStopped() { return this.stopping.signal.aborted; }
  get open() { return this.jobs.filter(({ ending }) => !ending); }
  get running() { return this.open.filter(({ isBegun }) => isBegun); }

  // Until it is stopped and has given back what it had, or has tried to.
  async work() {
    for (let failures = 0; !this.isStopped;) {
      this.news = new AbortController();
      const reply = await this.call();
      failures = reply ? 0 : failures + 1;
      await rest(reply ? reply.soonest : restAfter(failures), this.stopping.signal);
      if (reply && !reply.hostId) await rest(Math.min(LATEST, reply.latest) - reply.soonest, this.news.signal);
    }
    if (this.jobs.length) await this.call();
  }

  stop(words = "") {
    if (!this.isStopped) this.words = words;
    this.stopping.abort();
    this.news.abort();
    for (const job of this.jobs) job.end(ABORTED);
    this.changed();
  }

  // A page that goes away cannot wait for its turn.
  leave() {
    this.stop();
    if (this.jobs.length) this.call();
  }

  // With fewer, what runs is finished first.
  allow(cores) {
    this.cores = cores;
    this.begin();
    this.news.abort();
  }

  // A host without a number asks for no work: if the reply were lost, nobody would know whose it is.
  async call() {
    const { account, host, cores, jobs, isStopped } = this;
    const wanted = host.id ? Math.max(0, Math.ceil(1.5 * cores) - this.open.length) : 0;
    if (!isStopped) host.calls += 1; // a last call may overtake the one before it
    host.keep();
    const body = request({ ...account, host, computer, cores, wanted, jobs, isLeaving: isStopped });
    const read = async (answer) => readReply(await answer.text());
    const reply = await asked(account.scheduler, read, { method: "POST", body, keepalive: isStopped }).catch(() => null);
    if (!this.isStopped) this.words = reply ? reply.words : AWAY;
    if (reply) this.hear(reply);
    this.changed();
    return reply;
  }

  hear({ isUnknown, hostId, credit, acknowledged, aborted, needless, jobs }) {
    if (hostId) Object.assign(this.host, { id: hostId, calls: 0 }).keep();
    this.given.credit = credit ?? this.given.credit;
    for (const job of this.jobs) {
      if (aborted.includes(job.name) || (needless.includes(job.name) && !job.isBegun)) {
        job.end(ABORTED_BY_PROJECT);
        this.news.abort();
      }
      if (acknowledged.includes(job.name) && job.ending === DONE) {
        this.given.jobs += 1;
        this.given.seconds += job.seconds;
      }
    }
    this.jobs = [...this.jobs.filter(({ name }) => !acknowledged.includes(name)), ...jobs.map((sent) => new Job(sent))];
    if (isUnknown || this.isStopped) this.stop(UNKNOWN);
    this.begin();
  }

  // A stack that is too small is so for one job; what else a device lacks, it lacks for all.
  begin() {
    const free = Math.max(0, this.cores - this.running.length);
    for (const job of this.open.filter(({ isBegun }) => !isBegun).slice(0, free)) {
      job.compute(this.changed).then(() => {
        if (["memory", "old", "broken"].includes(job.trouble?.kind)) this.stop(job.trouble.message);
        this.begin();
        this.news.abort();
      });
    }
    this.changed();
  }
}
