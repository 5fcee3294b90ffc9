"""Parser for scheduler replies, for scripted clients."""

from __future__ import annotations

from dataclasses import replace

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
    ServerMessage,
)
from pymw_bridge.boinc.protocol.xml_reader import MAX_EXACT_INT, Element, Limits, parse

_LIMITS = Limits(nbytes=16_000_000)
# Elements whose content clients copy without parsing it.
_RAW = frozenset(
    {"code_sign_key", "code_sign_key_signature", "file_signature", "xml_signature"}
    | {"project_preferences", "global_preferences"}
)
_MAX_TEXT_BYTES = 65_536


def read_reply(body: bytes) -> SchedulerReply:
    """Parse a scheduler reply.

    Raises ProtocolError if the body is not a scheduler reply or is truncated.
    """
    root = parse(body, "scheduler_reply", limits=_LIMITS, raw=_RAW)
    reply = _control(root)
    for read_more in (_with_account, _with_commands, _with_work):
        reply = read_more(reply, root)
    return reply


def _control(root: Element) -> SchedulerReply:
    preferences = root.child("project_preferences")
    links = (link for links in root.all("gui_urls") for link in links.all("gui_url"))
    return SchedulerReply(
        scheduler_version=root.integer_of("scheduler_version"),
        project_name=root.text_of("project_name"),
        request_delay=root.number_of("request_delay"),
        next_rpc_delay=root.number_of("next_rpc_delay"),
        messages=tuple(map(_message, root.all("message"))),
        master_url=root.text_of("master_url"),
        project_is_down=root.flag_of("project_is_down"),
        no_apps_for=tuple(each.text for each in root.all("no_rsc_apps")),
        project_preferences=None if preferences is None else preferences.text,
        gui_urls=tuple(map(_gui_url, links)),
        code_sign_key=root.text_of("code_sign_key", max_bytes=_MAX_TEXT_BYTES),
        code_sign_key_signature=root.text_of("code_sign_key_signature", max_bytes=_MAX_TEXT_BYTES),
    )


def _with_account(reply: SchedulerReply, root: Element) -> SchedulerReply:
    return replace(
        reply,
        userid=root.integer_of("userid"),
        user_name=root.text_of("user_name"),
        user_total_credit=root.number_of("user_total_credit"),
        user_expavg_credit=root.number_of("user_expavg_credit"),
        user_create_time=root.integer_of("user_create_time", maximum=MAX_EXACT_INT),
        email_hash=root.text_of("email_hash"),
        cross_project_id=root.text_of("cross_project_id"),
        external_cpid=root.text_of("external_cpid"),
        team_name=root.text_of("team_name"),
        hostid=root.integer_of("hostid"),
        host_total_credit=root.number_of("host_total_credit"),
        host_expavg_credit=root.number_of("host_expavg_credit"),
        host_create_time=root.integer_of("host_create_time", maximum=MAX_EXACT_INT),
        host_venue=root.text_of("host_venue"),
    )


def _with_commands(reply: SchedulerReply, root: Element) -> SchedulerReply:
    return replace(
        reply,
        acks=_names(root, "result_ack"),
        aborts=_names(root, "result_abort"),
        aborts_if_not_started=_names(root, "result_abort_if_not_started"),
        delete_files=tuple(each.text for each in root.all("delete_file_info")),
        message_ack=root.flag_of("message_ack"),
        send_full_workload=root.flag_of("send_full_workload"),
    )


def _with_work(reply: SchedulerReply, root: Element) -> SchedulerReply:
    files = list(root.all("file_info"))
    return replace(
        reply,
        apps=tuple(map(_app, root.all("app"))),
        files=tuple(_file(each) for each in files if not _is_output(each)),
        outputs=tuple(_output(each) for each in files if _is_output(each)),
        app_versions=tuple(map(_app_version, root.all("app_version"))),
        workunits=tuple(map(_workunit, root.all("workunit"))),
        results=tuple(map(_result, root.all("result"))),
    )


def _names(root: Element, tag: str) -> tuple[str, ...]:
    return tuple(each.name_of() for each in root.all(tag))


def _texts(element: Element, *tags: str) -> tuple[str, ...]:
    return tuple(each.text for tag in tags for each in element.all(tag))


def _message(element: Element) -> ServerMessage:
    return ServerMessage(element.text, notice="notice" in element.attributes)


def _gui_url(element: Element) -> GuiUrl:
    texts = (element.text_of(tag) for tag in ("name", "description", "url"))
    return GuiUrl(*texts)


def _app(element: Element) -> SentApp:
    return SentApp(
        name=element.name_of(),
        user_friendly_name=element.text_of("user_friendly_name"),
        fraction_done_exact=element.flag_of("fraction_done_exact"),
        non_cpu_intensive=element.flag_of("non_cpu_intensive"),
    )


def _is_output(file: Element) -> bool:
    """Return True if a `file_info` element describes an output file.

    BOINC treats any URL that contains `file_upload_handler` as an upload URL.
    """
    return file.child("upload_url") is not None or any(
        "file_upload_handler" in url for url in _texts(file, "url")
    )


def _file(element: Element) -> SentFile:
    return SentFile(
        name=element.name_of(),
        urls=_texts(element, "url", "download_url"),
        nbytes=element.integer_of("nbytes", maximum=MAX_EXACT_INT),
        md5=element.text_of("md5_cksum"),
        executable=element.flag_of("executable"),
        signature=element.text_of("file_signature", max_bytes=_MAX_TEXT_BYTES),
        sticky=element.flag_of("sticky"),
        gzipped_urls=_texts(element, "gzipped_url"),
        gzipped_nbytes=element.integer_of("gzipped_nbytes", maximum=MAX_EXACT_INT),
    )


def _output(element: Element) -> ExpectedFile:
    return ExpectedFile(
        name=element.name_of(),
        max_nbytes=element.integer_of("max_nbytes", maximum=MAX_EXACT_INT),
        upload_urls=_texts(element, "url", "upload_url"),
        gzip_when_done=element.flag_of("gzip_when_done"),
    )


def _file_refs(element: Element) -> tuple[FileRef, ...]:
    return tuple(
        FileRef(
            file_name=ref.name_of("file_name"),
            open_name=ref.text_of("open_name"),
            main_program=ref.flag_of("main_program"),
            copy_file=ref.flag_of("copy_file"),
            optional=ref.flag_of("optional"),
        )
        for ref in element.all("file_ref")
    )


def _app_version(element: Element) -> SentAppVersion:
    return SentAppVersion(
        app_name=element.name_of("app_name"),
        version_num=element.integer_of("version_num"),
        platform=element.text_of("platform"),
        file_refs=_file_refs(element),
        api_version=element.text_of("api_version"),
        avg_ncpus=element.number_of("avg_ncpus", 1.0),
        flops=element.number_of("flops"),
        plan_class=element.text_of("plan_class"),
        cmdline=element.text_of("cmdline"),
    )


def _workunit(element: Element) -> SentWorkunit:
    return SentWorkunit(
        name=element.name_of(),
        app_name=element.name_of("app_name"),
        rsc_fpops_est=element.number_of("rsc_fpops_est", maximum=1e30),
        rsc_fpops_bound=element.number_of("rsc_fpops_bound", maximum=1e30),
        rsc_memory_bound=element.number_of("rsc_memory_bound"),
        rsc_disk_bound=element.number_of("rsc_disk_bound"),
        file_refs=_file_refs(element),
        command_line=element.text_of("command_line", max_bytes=_MAX_TEXT_BYTES),
    )


def _result(element: Element) -> SentResult:
    return SentResult(
        name=element.name_of(),
        wu_name=element.name_of("wu_name"),
        report_deadline=element.number_of("report_deadline"),
        platform=element.text_of("platform"),
        version_num=element.integer_of("version_num"),
        file_refs=_file_refs(element),
        plan_class=element.text_of("plan_class"),
        report_immediately=element.flag_of("report_immediately"),
    )
