// Builds and parses the BOINC messages that a browser tab needs (see pymw_bridge/boinc/protocol). This module
// does no I/O.
//
// The constants below are the outcomes of a result, as [client state, exit status].
export const DONE = [5, 0], FAILED = [3, 1], ABORTED_BY_PROJECT = [6, 202], ABORTED = [6, 203];

const escapeXml = (value) => String(value).replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");

// Serialise an object as XML, with one element per property. An array becomes repeated elements.
function xml(fields) {
  const element = (tag, value) => `<${tag}>${typeof value === "object" ? `\n${xml(value)}` : escapeXml(value)}</${tag}>\n`;
  return Object.entries(fields).flatMap(([tag, values]) => [values].flat().map((value) => element(tag, value))).join("");
}

function resultReport({ name, outcome: [state, status], seconds, message, output }) {
  return {
    name, state, exit_status: status, final_cpu_time: seconds, final_elapsed_time: seconds, stderr_out: message,
    file_info: status ? [] : { name: output.name, nbytes: output.nbytes, md5_cksum: output.md5 },
  };
}

// Build a scheduler request. `host` is { id, calls, cpid }, `computer` comes from host-info.js, and `wanted`
// is the number of jobs to request.
export function schedulerRequest({ key, platform, host, computer, cores, wanted, jobs, isLeaving }) {
  const unfinished = jobs.filter(({ outcome }) => !outcome);
  return xml({
    scheduler_request: {
      authenticator: key, hostid: host.id, rpc_seqno: host.calls, platform_name: platform, allow_multiple_clients: 1,
      dont_send_work: Number(isLeaving), cpu_req_secs: Math.min(wanted, 1), cpu_req_instances: wanted,
      host_info: {
        host_cpid: host.cpid, domain_name: computer.name, os_name: computer.system, p_ncpus: cores,
        // A tab keeps its files in memory, so its memory is also reported as its free disk space.
        m_nbytes: computer.memory, d_free: computer.memory,
      },
      result: jobs.filter(({ outcome }) => outcome).map(resultReport),
      other_results: { other_result: unfinished.map(({ name }) => ({ name })) },
      in_progress_results: { ip_result: unfinished.map(({ name, remaining }) => ({ name, time_remaining: remaining })) },
    },
  });
}

const all = (parent, tag) => [...parent.children].filter(({ tagName }) => tagName === tag);
const text = (parent, tag) => all(parent, tag)[0]?.textContent.trim() ?? "";
const number = (parent, tag) => Number(text(parent, tag));

function parseXml(body, tag) {
  const document = new DOMParser().parseFromString(body, "text/xml");
  if (document.documentElement.tagName !== tag || document.querySelector("parsererror")) throw new Error(`the response is not a valid ${tag}`);
  return document.documentElement;
}

// Parse one job from a scheduler reply. URLs are reduced to paths, because the page may reach the site under
// a different host name.
function parseJob(root, result) {
  const named = (tag, name) => all(root, tag).find((node) => text(node, "name") === name);
  const fileOf = (reference) => named("file_info", text(reference, "file_name"));
  const paths = (file, tag) => all(file, tag).map(({ textContent }) => new URL(textContent).pathname);
  const name = text(result, "name"), workunit = named("workunit", text(result, "wu_name")), output = fileOf(all(result, "file_ref")[0]);
  const input = (reference) => {
    // A file has one URL for each result that needs it.
    const file = fileOf(reference), found = paths(file, "download_url");
    return { name: text(reference, "open_name"), path: found.find((path) => path.includes(`/${name}/`)) ?? found[0], md5: text(file, "md5_cksum") };
  };
  return {
    name,
    estimate: number(workunit, "rsc_fpops_est") / number(all(root, "app_version")[0], "flops"),
    inputs: all(workunit, "file_ref").map(input),
    output: { name: text(output, "name"), path: paths(output, "upload_url")[0], maxBytes: number(output, "max_nbytes") },
  };
}

export function readReply(body) {
  const root = parseXml(body, "scheduler_reply");
  const names = (tag) => all(root, tag).map((node) => text(node, "name"));
  const messages = all(root, "message");
  return {
    isUnknown: !number(root, "userid") && messages.some((node) => node.getAttribute("priority") === "notice"),
    hostId: number(root, "hostid"),
    credit: number(root, "userid") ? number(root, "host_total_credit") : null,
    minDelay: number(root, "request_delay"),
    maxDelay: number(root, "next_rpc_delay"),
    message: messages.map(({ textContent }) => textContent).join(" "),
    acknowledged: names("result_ack"),
    aborted: names("result_abort"),
    abortIfNotStarted: names("result_abort_if_not_started"),
    jobs: all(root, "result").map((result) => parseJob(root, result)),
  };
}

export function uploadRequest({ name, maxBytes, nbytes, md5 }, bytes) {
  const header = xml({ file_info: { name, max_nbytes: maxBytes }, nbytes, md5_cksum: md5, offset: 0 });
  return new Blob([`<data_server_request>\n<file_upload>\n${header}<data>\n`, bytes]);
}

// Parse the reply to an upload. `status` is 0 for success, 1 for "try again" and -1 for a permanent failure.
export function readUploadReply(body) {
  const root = parseXml(body, "data_server_reply");
  return { status: number(root, "status"), message: text(root, "message") };
}
