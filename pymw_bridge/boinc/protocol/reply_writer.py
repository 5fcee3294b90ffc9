"""Serialisation of scheduler replies in the exact format that BOINC clients 7.x and 8.x expect."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import TypeVar

from pymw_bridge.boinc.protocol.reply import (
    ExpectedFile,
    FileRef,
    GuiUrl,
    SchedulerReply,
    SentApp,
    SentAppVersion,
    SentFile,
    SentResult,
    SentWorkunit,
)
from pymw_bridge.boinc.protocol.xml_writer import MAX_MESSAGE_BYTES, XmlWriter

__all__ = ["write_reply"]

T = TypeVar("T")


def write_reply(reply: SchedulerReply) -> bytes:
    """Serialise a reply. Raises ValueError if a name or URL is too long for BOINC clients."""
    out = XmlWriter()
    with out.element("scheduler_reply"):
        out.integer("scheduler_version", reply.scheduler_version)
        out.flag("dont_use_dcf")
        _control(out, reply)
        _user(out, reply)
        _host(out, reply)
        _preferences_and_keys(out, reply)
        _commands(out, reply)
        _each(out, "app", reply.apps, _app)
        _each(out, "file_info", reply.files, _file)
        _each(out, "app_version", reply.app_versions, _app_version)
        _each(out, "workunit", reply.workunits, _workunit)
        _each(out, "file_info", reply.outputs, _output)
        _each(out, "result", reply.results, _result)
    return bytes(out)


def _each(
    out: XmlWriter, tag: str, items: Iterable[T], write: Callable[[XmlWriter, T], None]
) -> None:
    for item in items:
        with out.element(tag):
            write(out, item)


def _optional(write: Callable[[str, T], None], tag: str, value: T) -> None:
    if value:
        write(tag, value)


def _control(out: XmlWriter, reply: SchedulerReply) -> None:
    _optional(out.name, "master_url", reply.master_url)
    _optional(out.real, "request_delay", reply.request_delay)
    _optional(out.real, "next_rpc_delay", reply.next_rpc_delay)
    for message in reply.messages:
        priority = "notice" if message.notice else "low"
        attributes = f' priority="{priority}"'
        out.text("message", message.text, max_bytes=MAX_MESSAGE_BYTES, attributes=attributes)
    out.flag("project_is_down", reply.project_is_down)
    out.flag("send_full_workload", reply.send_full_workload)
    out.flag("message_ack", reply.message_ack)
    for kind in reply.no_apps_for:
        out.name("no_rsc_apps", kind)
    _optional(out.text, "project_name", reply.project_name)


def _user(out: XmlWriter, reply: SchedulerReply) -> None:
    if not reply.userid:
        return
    out.integer("userid", reply.userid)
    out.text("user_name", reply.user_name)
    out.real("user_total_credit", reply.user_total_credit)
    out.real("user_expavg_credit", reply.user_expavg_credit)
    _optional(out.integer, "user_create_time", reply.user_create_time)
    _optional(out.name, "email_hash", reply.email_hash)
    _optional(out.name, "cross_project_id", reply.cross_project_id)
    _optional(out.name, "external_cpid", reply.external_cpid)
    out.text("team_name", reply.team_name)


def _host(out: XmlWriter, reply: SchedulerReply) -> None:
    _optional(out.integer, "hostid", reply.hostid)
    if not reply.userid:
        return
    out.real("host_total_credit", reply.host_total_credit)
    out.real("host_expavg_credit", reply.host_expavg_credit)
    out.name("host_venue", reply.host_venue)
    _optional(out.integer, "host_create_time", reply.host_create_time)


def _preferences_and_keys(out: XmlWriter, reply: SchedulerReply) -> None:
    if reply.project_preferences is not None:
        out.raw("project_preferences", reply.project_preferences, max_bytes=65_536)
    if reply.gui_urls:
        with out.element("gui_urls"):
            _each(out, "gui_url", reply.gui_urls, _gui_url)
    if reply.code_sign_key:
        out.raw("code_sign_key", reply.code_sign_key)
    if reply.code_sign_key_signature:
        out.raw("code_sign_key_signature", reply.code_sign_key_signature)


def _gui_url(out: XmlWriter, link: GuiUrl) -> None:
    out.text("name", link.name)
    out.text("description", link.description)
    out.name("url", link.url)


def _commands(out: XmlWriter, reply: SchedulerReply) -> None:
    commands = (
        ("result_ack", reply.acks),
        ("result_abort", reply.aborts),
        ("result_abort_if_not_started", reply.aborts_if_not_started),
    )
    for tag, names in commands:
        _each(out, tag, names, lambda out, name: out.name("name", name))
    for name in reply.delete_files:
        out.name("delete_file_info", name)


def _app(out: XmlWriter, app: SentApp) -> None:
    out.name("name", app.name)
    out.text("user_friendly_name", app.user_friendly_name or app.name)
    out.integer("non_cpu_intensive", app.non_cpu_intensive)
    out.integer("fraction_done_exact", app.fraction_done_exact)


def _file(out: XmlWriter, file: SentFile) -> None:
    out.name("name", file.name)
    for url in file.urls:
        out.name("download_url", url)
    for url in file.gzipped_urls:
        out.name("gzipped_url", url)
    _optional(out.integer, "gzipped_nbytes", file.gzipped_nbytes)
    out.flag("executable", file.executable)
    out.flag("sticky", file.sticky)
    if file.signature:
        out.raw("file_signature", file.signature)
    _optional(out.name, "md5_cksum", file.md5)
    out.integer("nbytes", file.nbytes)


def _output(out: XmlWriter, file: ExpectedFile) -> None:
    out.name("name", file.name)
    out.flag("generated_locally")
    out.flag("upload_when_present")
    out.integer("max_nbytes", file.max_nbytes)
    for url in file.upload_urls:
        out.name("upload_url", url)
    out.flag("gzip_when_done", file.gzip_when_done)


def _file_ref(out: XmlWriter, ref: FileRef) -> None:
    out.name("file_name", ref.file_name)
    _optional(out.name, "open_name", ref.open_name)
    out.flag("main_program", ref.main_program)
    out.flag("copy_file", ref.copy_file)
    out.flag("optional", ref.optional)


def _app_version(out: XmlWriter, version: SentAppVersion) -> None:
    out.name("app_name", version.app_name)
    out.integer("version_num", version.version_num)
    out.name("api_version", version.api_version, max_bytes=15)
    _each(out, "file_ref", version.file_refs, _file_ref)
    out.name("platform", version.platform)
    _optional(out.name, "plan_class", version.plan_class)
    out.real("avg_ncpus", version.avg_ncpus)
    out.real("flops", version.flops)
    _optional(out.name, "cmdline", version.cmdline)


def _workunit(out: XmlWriter, workunit: SentWorkunit) -> None:
    out.real("rsc_fpops_est", workunit.rsc_fpops_est)
    out.real("rsc_fpops_bound", workunit.rsc_fpops_bound)
    out.real("rsc_memory_bound", workunit.rsc_memory_bound)
    out.real("rsc_disk_bound", workunit.rsc_disk_bound)
    out.name("name", workunit.name)
    out.name("app_name", workunit.app_name)
    if workunit.command_line:
        out.name("command_line", workunit.command_line, max_bytes=65_535)
    _each(out, "file_ref", workunit.file_refs, _file_ref)


def _result(out: XmlWriter, result: SentResult) -> None:
    out.integer("report_deadline", int(result.report_deadline))
    out.name("wu_name", result.wu_name)
    out.name("name", result.name)
    _each(out, "file_ref", result.file_refs, _file_ref)
    out.flag("report_immediately", result.report_immediately)
    out.name("platform", result.platform)
    out.integer("version_num", result.version_num)
    out.name("plan_class", result.plan_class, max_bytes=63)
