"""Dataclasses for the scheduler reply: the commands, files, app versions and jobs sent to a client.

The fields follow BOINC's scheduler protocol as read by clients 7.x and 8.x.
"""

from __future__ import annotations

from dataclasses import dataclass

__all__ = [
    "SCHEDULER_VERSION",
    "ExpectedFile",
    "FileRef",
    "GuiUrl",
    "SchedulerReply",
    "SentApp",
    "SentAppVersion",
    "SentFile",
    "SentResult",
    "SentWorkunit",
    "ServerMessage",
]

# The BOINC server version reported to clients, as major * 100 + minor.
SCHEDULER_VERSION = 820


@dataclass(frozen=True, slots=True)
class ServerMessage:
    """A message for the client's log, cut to 1023 bytes. A `notice` is shown to the volunteer."""

    text: str
    notice: bool = False


@dataclass(frozen=True, slots=True)
class GuiUrl:
    """A link that the BOINC Manager shows for the project."""

    name: str
    description: str
    url: str


@dataclass(frozen=True, slots=True)
class SentApp:
    """A BOINC app. Every reply that sends work for an app must include the app."""

    name: str
    user_friendly_name: str = ""
    fraction_done_exact: bool = True
    non_cpu_intensive: bool = False


@dataclass(frozen=True, slots=True)
class SentFile:
    """A file for the client to download. Its name is never reused for different content.

    - A file that is part of an app needs a code `signature`, and usually has the `executable` flag
      set.
    - A job's input file needs an `md5` checksum.
    - If `gzipped_urls` is set, clients download only from those URLs and verify the decompressed
      file.
    """

    name: str
    urls: tuple[str, ...]
    nbytes: int
    md5: str = ""
    executable: bool = False
    signature: str = ""
    sticky: bool = False
    gzipped_urls: tuple[str, ...] = ()
    gzipped_nbytes: int = 0


@dataclass(frozen=True, slots=True)
class ExpectedFile:
    """An output file that the client must upload. The job fails if it exceeds `max_nbytes`."""

    name: str
    max_nbytes: int
    upload_urls: tuple[str, ...]
    gzip_when_done: bool = False


@dataclass(frozen=True, slots=True)
class FileRef:
    """A reference to a file from an app version, workunit or result.

    `open_name` is the name by which the app opens the file (BOINC's "logical name").
    """

    file_name: str
    open_name: str = ""
    main_program: bool = False
    copy_file: bool = False
    optional: bool = False


@dataclass(frozen=True, slots=True)
class SentAppVersion:
    """An app version for one platform.

    `flops` is its speed. Clients divide a workunit's operation counts by `flops` to get time
    estimates and limits.
    """

    app_name: str
    version_num: int
    platform: str
    file_refs: tuple[FileRef, ...]
    api_version: str = "7.20.0"
    avg_ncpus: float = 1.0
    flops: float = 1e9
    plan_class: str = ""
    cmdline: str = ""


@dataclass(frozen=True, slots=True)
class SentWorkunit:
    """A workunit as sent. Work is in floating-point operations, memory and disk in bytes."""

    name: str
    app_name: str
    rsc_fpops_est: float
    rsc_fpops_bound: float
    rsc_memory_bound: float
    rsc_disk_bound: float
    file_refs: tuple[FileRef, ...] = ()
    command_line: str = ""


@dataclass(frozen=True, slots=True)
class SentResult:
    """A result (job) assigned to the client. `report_deadline` is in seconds since the epoch."""

    name: str
    wu_name: str
    report_deadline: float
    platform: str
    version_num: int
    file_refs: tuple[FileRef, ...]
    plan_class: str = ""
    report_immediately: bool = True


@dataclass(frozen=True, slots=True)
class SchedulerReply:
    """The reply to one scheduler RPC. Fields that have their default value are not sent.

    - `request_delay` is the minimum number of seconds before the client's next request.
    - `next_rpc_delay` is the number of seconds after which the client must send a request.
    - `hostid` must be set only if this RPC assigned the ID, because a client that receives an ID
      treats itself as a new host.
    - `master_url` must be the URL that users attach with, or "".
    - `code_sign_key` is the public key for verifying app files. If the client already has a key,
      the reply must include `code_sign_key_signature`, made with that old key.
    - `aborts` names jobs to abort even if they are running, and `aborts_if_not_started` names jobs
      to abort unless they have started. Both apply only to names in the request's `other_results`.
    - `project_preferences` is raw XML. "" sends an empty element, and None omits the element.
    - `message_ack` acknowledges the client's trickle-up messages (messages from running apps).
    - `delete_files` names sticky files (files kept between jobs) that the client may delete.
    - `no_apps_for` names processor types for which the project has no app. The client requests no
      work for them until a reply omits them.
    """

    project_name: str = ""
    request_delay: float = 0.0
    next_rpc_delay: float = 0.0
    messages: tuple[ServerMessage, ...] = ()
    master_url: str = ""
    project_is_down: bool = False
    userid: int = 0
    user_name: str = ""
    user_total_credit: float = 0.0
    user_expavg_credit: float = 0.0
    user_create_time: int = 0
    email_hash: str = ""
    cross_project_id: str = ""
    external_cpid: str = ""
    team_name: str = ""
    hostid: int = 0
    host_total_credit: float = 0.0
    host_expavg_credit: float = 0.0
    host_create_time: int = 0
    host_venue: str = ""
    project_preferences: str | None = None
    gui_urls: tuple[GuiUrl, ...] = ()
    code_sign_key: str = ""
    code_sign_key_signature: str = ""
    acks: tuple[str, ...] = ()
    aborts: tuple[str, ...] = ()
    aborts_if_not_started: tuple[str, ...] = ()
    delete_files: tuple[str, ...] = ()
    message_ack: bool = False
    send_full_workload: bool = False
    no_apps_for: tuple[str, ...] = ()
    apps: tuple[SentApp, ...] = ()
    files: tuple[SentFile, ...] = ()
    outputs: tuple[ExpectedFile, ...] = ()
    app_versions: tuple[SentAppVersion, ...] = ()
    workunits: tuple[SentWorkunit, ...] = ()
    results: tuple[SentResult, ...] = ()
    scheduler_version: int = SCHEDULER_VERSION
