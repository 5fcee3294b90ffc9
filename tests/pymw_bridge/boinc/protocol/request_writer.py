"""Serialisation of scheduler requests as BOINC client 7.20.5 writes them, for scripted clients."""

from __future__ import annotations

from pymw_bridge.boinc.protocol.request import (
    GpuRequest,
    HostInfo,
    InProgress,
    ReportedFile,
    ReportedResult,
    SchedulerRequest,
    StickyFile,
    Trickle,
)
from pymw_bridge.boinc.protocol.xml_writer import XmlWriter


def write_request(request: SchedulerRequest) -> bytes:
    """Serialise a request with the elements and the element order of BOINC client 7.20.5."""
    out = XmlWriter()
    with out.element("scheduler_request"):
        _client(out, request)
        _work_request(out, request)
        _preferences(out, request.host)
        out.name("cross_project_id", request.cross_project_id)
        with out.element("time_stats"):
            out.real("now", request.clock)
        with out.element("host_info"):
            _host(out, request.host)
        if request.gpus:
            with out.element("coprocs"):
                for gpu in request.gpus:
                    _gpu(out, gpu)
        for result in request.results:
            with out.element("result"):
                _result(out, result)
        for trickle in request.trickles:
            _trickle(out, trickle)
        for file in request.sticky_files:
            with out.element("file_info"):
                _sticky_file(out, file)
        _jobs(out, request)
    return bytes(out)


def _client(out: XmlWriter, request: SchedulerRequest) -> None:
    out.name("authenticator", request.authenticator)
    out.integer("hostid", request.hostid)
    out.integer("rpc_seqno", request.rpc_seqno)
    parts = ("major_version", "minor_version", "release")
    for part, number in zip(parts, request.client_version, strict=True):
        out.integer(f"core_client_{part}", number)
    for fraction in ("resource_share", "rrs", "prrs"):
        out.real(f"{fraction}_fraction", 1)
    out.real("duration_correction_factor", 1)
    out.integer("allow_multiple_clients", request.allow_multiple_clients)
    out.integer("sandbox", 0)


def _work_request(out: XmlWriter, request: SchedulerRequest) -> None:
    out.integer("dont_send_work", request.dont_send_work)
    out.real("work_req_seconds", request.cpu_req_secs)
    out.real("cpu_req_secs", request.cpu_req_secs)
    out.real("cpu_req_instances", request.cpu_req_instances)
    out.real("estimated_delay", request.estimated_delay)
    out.integer("client_cap_plan_class", 1)
    primary, *others = request.platforms or ("",)
    out.name("platform_name", primary)
    for platform in others:
        with out.element("alt_platform"):
            out.name("name", platform)
    if request.code_sign_key:
        out.raw("code_sign_key", request.code_sign_key)


def _preferences(out: XmlWriter, host: HostInfo) -> None:
    with out.element("working_global_preferences"), out.element("global_preferences"):
        out.real("mod_time", 0)
        out.real("max_ncpus_pct", host.max_ncpus_pct)
        out.real("cpu_usage_limit", 100)


def _host(out: XmlWriter, host: HostInfo) -> None:
    out.integer("timezone", host.timezone)
    out.text("domain_name", host.domain_name)
    out.name("ip_addr", host.ip_addr)
    out.name("host_cpid", host.host_cpid)
    out.integer("p_ncpus", host.p_ncpus)
    out.text("p_vendor", host.p_vendor)
    out.text("p_model", host.p_model)
    out.real("p_fpops", host.p_fpops)
    out.real("p_iops", host.p_iops)
    out.real("m_nbytes", host.m_nbytes)
    out.real("d_total", host.d_total)
    out.real("d_free", host.d_free)
    out.text("os_name", host.os_name)
    out.text("os_version", host.os_version)
    out.text("product_name", host.product_name)


def _gpu(out: XmlWriter, gpu: GpuRequest) -> None:
    with out.element("coproc"):
        out.name("type", gpu.kind)
        out.real("req_secs", gpu.req_secs)


def _result(out: XmlWriter, result: ReportedResult) -> None:
    out.name("name", result.name)
    out.real("final_cpu_time", result.cpu_time)
    out.real("final_elapsed_time", result.elapsed)
    out.integer("exit_status", result.exit_status)
    out.integer("state", result.state)
    out.name("platform", result.platform)
    out.integer("version_num", result.version_num)
    with out.element("stderr_out"):
        out.name("core_client_version", "7.20.5")
        out.cdata(result.stderr)
    for file in result.files:
        with out.element("file_info"):
            _file(out, file)


def _file(out: XmlWriter, file: ReportedFile) -> None:
    out.name("name", file.name)
    out.real("nbytes", file.nbytes)
    out.name("md5_cksum", file.md5)


def _trickle(out: XmlWriter, trickle: Trickle) -> None:
    lines = (
        f"<result_name>{trickle.result_name}</result_name>",
        f"<time>{trickle.time:d}</time>",
        f"<variety>{trickle.variety}</variety>",
        trickle.text,
    )
    out.raw("msg_from_host", "\n".join(lines), max_bytes=1_000_000)


def _sticky_file(out: XmlWriter, file: StickyFile) -> None:
    out.name("name", file.name)
    out.real("nbytes", file.nbytes)
    out.integer("status", file.status)


def _jobs(out: XmlWriter, request: SchedulerRequest) -> None:
    with out.element("app_versions"):
        pass
    with out.element("other_results"):
        for name in request.other_results:
            with out.element("other_result"):
                out.name("name", name)
    if request.in_progress:
        with out.element("in_progress_results"):
            for job in request.in_progress:
                _in_progress(out, job)


def _in_progress(out: XmlWriter, job: InProgress) -> None:
    with out.element("ip_result"):
        out.name("name", job.name)
        out.real("report_deadline", job.deadline)
        out.real("time_remaining", job.time_remaining)
