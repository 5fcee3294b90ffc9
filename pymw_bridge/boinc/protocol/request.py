"""Dataclasses and parser for the scheduler request, which describes a host and its jobs.

The fields follow BOINC's scheduler protocol as used by clients 7.x and 8.x.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field

from pymw_bridge.boinc.protocol.xml_reader import (
    MAX_EXACT_INT,
    Element,
    Limits,
    decoded,
    parse,
    unescape,
)
from pymw_bridge.boinc.states import ClientState

__all__ = [
    "GpuRequest",
    "HostInfo",
    "InProgress",
    "ReportedFile",
    "ReportedResult",
    "SchedulerRequest",
    "StickyFile",
    "Trickle",
    "read_request",
]

# A client reports as soon as it has 64 finished results, each with up to 64 kB of stderr.
_LIMITS = Limits(nbytes=8_000_000)
_RAW = frozenset({"msg_from_host", "code_sign_key"})
_MAX_STDERR_LENGTH = 32_000  # characters; also limits the text of a trickle-up message
# GPU types that have their own tag. All other GPUs have a <type> element.
_GPUS = {
    "coproc_cuda": "NVIDIA",
    "coproc_ati": "ATI",
    "coproc_intel_gpu": "intel_gpu",
    "coproc_apple_gpu": "apple_gpu",
}
_EMPTY = Element("nothing")


@dataclass(frozen=True, slots=True)
class HostInfo:
    """The host as described by its client.

    Strings are truncated to 255 bytes, and sizes are in bytes.

    `p_ncpus` is the number of CPUs, which the client's configuration can override. `max_ncpus_pct`
    is the percentage of the CPUs that the owner allows BOINC to use.
    """

    host_cpid: str = ""
    domain_name: str = ""
    ip_addr: str = ""
    timezone: int = 0
    os_name: str = ""
    os_version: str = ""
    p_vendor: str = ""
    p_model: str = ""
    product_name: str = ""
    p_ncpus: int = 1
    max_ncpus_pct: float = 100.0
    p_fpops: float = 1e9
    p_iops: float = 1e9
    m_nbytes: float = 0.0
    d_total: float = 0.0
    d_free: float = 0.0

    @property
    def usable_ncpus(self) -> int:
        """The number of single-CPU jobs that can run in parallel, at least 1.

        The owner may limit BOINC to a percentage of the CPUs (`max_ncpus_pct`). BOINC treats 0% as
        no limit.
        """
        if not 0 < self.max_ncpus_pct < 100:
            return max(1, self.p_ncpus)
        return max(1, int(self.p_ncpus * self.max_ncpus_pct / 100))


@dataclass(frozen=True, slots=True)
class GpuRequest:
    """The seconds of work requested for one GPU type. `kind` is the type's name in replies."""

    kind: str
    req_secs: float = 0.0


@dataclass(frozen=True, slots=True)
class ReportedFile:
    """An output file that the client has uploaded. `md5` is a lower-case hex digest or ""."""

    name: str
    nbytes: int
    md5: str = ""


@dataclass(frozen=True, slots=True)
class ReportedResult:
    """A finished job as reported by the client.

    Times are in seconds, and `stderr` is the tail of its error output.

    Use `success` to test the outcome, because a job with a missing output file also has exit status
    0.
    """

    name: str
    state: ClientState
    exit_status: int = 0
    cpu_time: float = 0.0
    elapsed: float = 0.0
    platform: str = ""
    version_num: int = 0
    stderr: str = ""
    files: tuple[ReportedFile, ...] = ()

    @property
    def success(self) -> bool:
        """True if the app exited with status 0 and the output was uploaded."""
        return self.state is ClientState.FILES_UPLOADED and self.exit_status == 0


@dataclass(frozen=True, slots=True)
class InProgress:
    """An unfinished job, with its remaining seconds and its deadline in seconds since the epoch."""

    name: str
    time_remaining: float = 0.0
    deadline: float = 0.0


@dataclass(frozen=True, slots=True)
class Trickle:
    """A trickle-up message sent by a running app. `text` is raw, with no entities unescaped."""

    result_name: str
    time: int = 0
    variety: str = ""
    text: str = ""


@dataclass(frozen=True, slots=True)
class StickyFile:
    """A file that the client keeps for later workunits."""

    name: str
    nbytes: int = 0
    status: int = 0


@dataclass(frozen=True, slots=True)
class SchedulerRequest:
    """The request of one scheduler RPC.

    - `client_version` is (major, minor, release).
    - `platforms` lists the primary platform first, then the others in order of preference.
    - `cpu_req_secs` is the requested amount of work, in CPU-seconds.
    - `cpu_req_instances` is the number of idle CPUs.
    - `estimated_delay` is the number of seconds before a new job would start.
    - `clock` is the client's own time in seconds since the epoch, or 0 if the request omits it.
    - `code_sign_key` is the public key that the client trusts, without surrounding whitespace, or
      "" if it has no key yet.
    - `other_results` names all jobs on the client that this request does not report.
    - `in_progress` has details of those jobs if the server asked for them with
      `send_full_workload`.
    """

    authenticator: str
    hostid: int = 0
    rpc_seqno: int = 0
    client_version: tuple[int, int, int] = (0, 0, 0)
    allow_multiple_clients: bool = False
    dont_send_work: bool = False
    cpu_req_secs: float = 0.0
    cpu_req_instances: float = 0.0
    estimated_delay: float = 0.0
    gpus: tuple[GpuRequest, ...] = ()
    clock: float = 0.0
    platforms: tuple[str, ...] = ()
    code_sign_key: str = ""
    cross_project_id: str = ""
    host: HostInfo = field(default_factory=HostInfo)
    results: tuple[ReportedResult, ...] = ()
    other_results: tuple[str, ...] = ()
    in_progress: tuple[InProgress, ...] = ()
    trickles: tuple[Trickle, ...] = ()
    sticky_files: tuple[StickyFile, ...] = ()

    @property
    def wants_work(self) -> bool:
        return self.cpu_req_secs > 0 and not self.dont_send_work


def read_request(body: bytes) -> SchedulerRequest:
    """Parse a scheduler request. Missing elements and invalid numbers get their default values.

    Raises ProtocolError if the body is not a scheduler request, is too large or is truncated.
    """
    root = parse(body, "scheduler_request", limits=_LIMITS, raw=_RAW)
    return SchedulerRequest(
        authenticator=root.text_of("authenticator"),
        hostid=root.integer_of("hostid"),
        rpc_seqno=root.integer_of("rpc_seqno"),
        client_version=_client_version(root),
        allow_multiple_clients=root.flag_of("allow_multiple_clients"),
        dont_send_work=root.flag_of("dont_send_work"),
        cpu_req_secs=root.number_of("cpu_req_secs"),
        cpu_req_instances=root.number_of("cpu_req_instances"),
        estimated_delay=root.number_of("estimated_delay"),
        gpus=tuple(_gpus(root)),
        clock=(root.child("time_stats") or _EMPTY).number_of("now"),
        platforms=_platforms(root),
        code_sign_key=root.text_of("code_sign_key", max_bytes=4095),
        cross_project_id=root.text_of("cross_project_id"),
        host=_host(root),
        results=tuple(map(_result, root.all("result"))),
        other_results=tuple(
            each.name_of() for each in _nested(root, "other_results", "other_result")
        ),
        in_progress=tuple(map(_in_progress, _nested(root, "in_progress_results", "ip_result"))),
        trickles=tuple(_trickles(root)),
        sticky_files=tuple(map(_sticky_file, root.all("file_info"))),
    )


def _nested(root: Element, container: str, name: str) -> Iterator[Element]:
    for element in root.all(container):
        yield from element.all(name)


def _client_version(root: Element) -> tuple[int, int, int]:
    return (
        root.integer_of("core_client_major_version"),
        root.integer_of("core_client_minor_version"),
        root.integer_of("core_client_release"),
    )


def _platforms(root: Element) -> tuple[str, ...]:
    others = (each.text_of("name") for each in root.all("alt_platform"))
    return tuple(name for name in (root.text_of("platform_name"), *others) if name)


def _gpus(root: Element) -> Iterator[GpuRequest]:
    """Return one work request per GPU type. If a type is listed twice, the larger request wins."""
    found: dict[str, float] = {}
    for gpu in (gpu for container in root.all("coprocs") for gpu in container.children):
        kind = _GPUS.get(gpu.name, "") or gpu.text_of("type")
        if kind:
            found[kind] = max(found.get(kind, 0.0), gpu.number_of("req_secs"))
    return (GpuRequest(kind, seconds) for kind, seconds in found.items())


def _host(root: Element) -> HostInfo:
    host = root.child("host_info") or _EMPTY
    preferences = next(_nested(root, "working_global_preferences", "global_preferences"), host)
    return HostInfo(
        host_cpid=host.text_of("host_cpid"),
        domain_name=host.text_of("domain_name"),
        ip_addr=host.text_of("ip_addr"),
        os_name=host.text_of("os_name"),
        os_version=host.text_of("os_version"),
        p_vendor=host.text_of("p_vendor"),
        p_model=host.text_of("p_model"),
        product_name=host.text_of("product_name"),
        timezone=host.integer_of("timezone", minimum=-86_400, maximum=86_400),
        p_ncpus=host.integer_of("p_ncpus", 1, minimum=1, maximum=65_536),
        max_ncpus_pct=preferences.number_of("max_ncpus_pct", 100.0, maximum=100.0),
        p_fpops=host.number_of("p_fpops", 1e9),
        p_iops=host.number_of("p_iops", 1e9),
        m_nbytes=host.number_of("m_nbytes"),
        d_total=host.number_of("d_total"),
        d_free=host.number_of("d_free"),
    )


def _result(element: Element) -> ReportedResult:
    stderr = element.child("stderr_out")
    return ReportedResult(
        name=element.name_of(),
        # An unreadable state or exit status must not default to success.
        state=ClientState(element.integer_of("state", ClientState.COMPUTE_ERROR, maximum=7)),
        exit_status=element.integer_of("exit_status", -1, minimum=-(2**31)),
        cpu_time=element.number_of("final_cpu_time"),
        elapsed=element.number_of("final_elapsed_time"),
        platform=element.text_of("platform"),
        version_num=element.integer_of("version_num"),
        stderr=""
        if stderr is None
        else decoded(unescape(stderr.raw)).strip()[-_MAX_STDERR_LENGTH:],
        files=tuple(map(_file, element.all("file_info"))),
    )


def _file(element: Element) -> ReportedFile:
    return ReportedFile(
        name=element.name_of(),
        nbytes=element.integer_of("nbytes", maximum=MAX_EXACT_INT),
        md5=element.text_of("md5_cksum").lower(),
    )


def _in_progress(element: Element) -> InProgress:
    return InProgress(
        name=element.name_of(),
        time_remaining=element.number_of("time_remaining"),
        deadline=element.number_of("report_deadline"),
    )


def _trickles(root: Element) -> Iterator[Trickle]:
    """Yield the request's trickle-up messages, which running apps send to the server.

    An app can write arbitrary content into a message, so malformed messages are skipped instead of
    failing the request.
    """
    for message in root.all("msg_from_host"):
        head, _, rest = message.raw.partition("</time>")
        variety, mark, text = rest.partition("</variety>")
        name = _after(head, "<result_name>").partition("</result_name>")[0].strip()
        time = _after(head, "<time>").strip()[:12]
        if name and len(name) <= 255:
            yield Trickle(
                result_name=decoded(unescape(name)),
                time=int(time) if time.isdecimal() and time.isascii() else 0,
                variety=decoded(_after(variety, "<variety>")).strip()[:255] if mark else "",
                text=decoded(text if mark else rest).strip()[:_MAX_STDERR_LENGTH],
            )


def _after(text: str, mark: str) -> str:
    return text.partition(mark)[2]


def _sticky_file(element: Element) -> StickyFile:
    return StickyFile(
        name=element.name_of(),
        nbytes=element.integer_of("nbytes", maximum=MAX_EXACT_INT),
        status=element.integer_of("status", minimum=-(2**31)),
    )
