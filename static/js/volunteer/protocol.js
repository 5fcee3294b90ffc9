// BOINC's messages, as far as a tab needs them (pymw_bridge/boinc/protocol). No I/O.
// How a result ended: [the client's state, the program's exit status].
export const DONE = [5, 0], FAILED = [3, 1], ABORTED_BY_PROJECT = [6, 202], ABORTED = [6, 203];

const escaped = (value) => String(value).replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");

// An element for each field, several for a list.
function xml(fields) {
  const one = (tag, value) => `<${tag}>${typeof value === "object" ? `\n${xml(value)}` : escaped(value)}</${tag}>\n`;
  return Object.entries(fields).flatMap(([tag, values]) => [values].flat().map((value) => one(tag, value))).join("");
}

function reported({ name, ending: [state, status], seconds, words, output }) {
  return {
    name, state, exit_status: status, final_cpu_time: seconds, final_elapsed_time: seconds, stderr_out: words,
    file_info: status ? [] : { name: output.name, nbytes: output.nbytes, md5_cksum: output.md5 },
  };
}

// `host`: { id, calls, cpid }; `computer`: see computer.js; `wanted` is a number of jobs.
export function request({ key, platform, host, computer, cores, wanted, jobs, isLeaving }) {
  const open = jobs.filter(({ ending }) => !ending);
  return xml({
    scheduler_request: {
      authenticator: key, hostid: host.id, rpc_seqno: host.calls, platform_name: platform, allow_multiple_clients: 1,
      dont_send_work: Number(isLeaving), cpu_req_secs: Math.min(wanted, 1), cpu_req_instances: wanted,
      host_info: {
        host_cpid: host.cpid, domain_name: computer.name, os_name: computer.system, p_ncpus: cores,
        m_nbytes: computer.memory, d_free: computer.memory, // its files are in its memory
      },
      result: jobs.filter(({ ending }) => ending).map(reported),
      other_results: { other_result: open.map(({ name }) => ({ name })) },
      in_progress_results: { ip_result: open.map(({ name, remaining }) => ({ name, time_remaining: remaining })) },
    },
  });
}

const all = (parent, tag) => [...parent.children].filter(({ tagName }) => tagName === tag);
const text = (parent, tag) => all(parent, tag)[0]?.textContent.trim() ?? "";
const number = (parent, tag) => Number(text(parent, tag));

function rootOf(body, tag) {
  const document = new DOMParser().parseFromString(body, "text/xml");
  if (document.documentElement.tagName !== tag || document.querySelector("parsererror")) throw new Error(`the response is not a valid ${tag}`);
  return document.documentElement;
}

// Addresses become paths: the page may know the site by another name.
function sentJob(root, result) {
  const named = (tag, name) => all(root, tag).find((one) => text(one, "name") === name);
  const fileOf = (reference) => named("file_info", text(reference, "file_name"));
  const paths = (file, tag) => all(file, tag).map(({ textContent }) => new URL(textContent).pathname);
  const name = text(result, "name"), workunit = named("workunit", text(result, "wu_name")), output = fileOf(all(result, "file_ref")[0]);
  const input = (reference) => {
    const file = fileOf(reference), found = paths(file, "download_url"); // one for each result that needs it
    return { name: text(reference, "open_name"), path: found.find((path) => path.includes(`/${name}/`)) ?? found[0], md5: text(file, "md5_cksum") };
  };
  return {
    name,
    estimate: number(workunit, "rsc_fpops_est") / number(all(root, "app_version")[0], "flops"),
    inputs: all(workunit, "file_ref").map(input),
    output: { name: text(output, "name"), path: paths(output, "upload_url")[0], most: number(output, "max_nbytes") },
  };
}

export function readReply(body) {
  const root = rootOf(body, "scheduler_reply");
  const names = (tag) => all(root, tag).map((one) => text(one, "name"));
  const messages = all(root, "message");
  return {
    isUnknown: !number(root, "userid") && messages.some((one) => one.getAttribute("priority") === "notice"),
    hostId: number(root, "hostid"),
    credit: number(root, "userid") ? number(root, "host_total_credit") : null,
    soonest: number(root, "request_delay"),
    latest: number(root, "next_rpc_delay"),
    words: messages.map(({ textContent }) => textContent).join(" "),
    acknowledged: names("result_ack"),
    aborted: names("result_abort"),
    needless: names("result_abort_if_not_started"),
    jobs: all(root, "result").map((result) => sentJob(root, result)),
  };
}

export function upload({ name, most, nbytes, md5 }, bytes) {
  const about = xml({ file_info: { name, max_nbytes: most }, nbytes, md5_cksum: md5, offset: 0 });
  return new Blob([`<data_server_request>\n<file_upload>\n${about}<data>\n`, bytes]);
}

// `status`: 0 it is there, 1 try again, -1 give up.
export function readUploadReply(body) {
  const root = rootOf(body, "data_server_reply");
  return { status: number(root, "status"), words: text(root, "message") };
}
