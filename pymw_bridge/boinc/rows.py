"""Dataclasses for a BOINC project's database rows: devices, hosts, files, workunits and results.

Times are seconds since the epoch, sizes are bytes and durations are seconds. An `id` of 0 means
that the row has not been stored yet; the `Store` assigns the ID.
"""

from __future__ import annotations

from dataclasses import dataclass, field

from pymw_bridge.boinc.states import (
    AssimilateState,
    ClientState,
    ErrorMask,
    FileDeleteState,
    Outcome,
    Reach,
    ServerState,
    ValidateState,
)

__all__ = [
    "EXIT_OUT_OF_MEMORY",
    "AppFile",
    "AppVersion",
    "Assignment",
    "Device",
    "Host",
    "InputFile",
    "Recipient",
    "Result",
    "Workunit",
    "format_version",
]

_ABORTED_EXITS = frozenset({202, 203})
"""Exit statuses of results that were aborted by the project or by the volunteer."""
EXIT_OUT_OF_MEMORY = 205
"""Exit status with which the volunteer app gives up a job that exceeds the BOINC client's swap
space limit.
"""


@dataclass(frozen=True, slots=True)
class Device:
    """A volunteer's registered device, with details of its owner.

    A BOINC client identifies itself as this device by sending the device's account key.

    - `admitted` is True if the owner's hosts may receive work.
    - `batches` names groups of workunits (see `Workunit.batch`). Unless it is None, hosts that use
      this device receive work only from those groups.
    """

    id: int
    owner: int
    owner_name: str
    email: str
    admitted: bool
    created: float = 0.0
    credit: float = 0.0
    batches: frozenset[str] | None = None


@dataclass(slots=True)
class Host:
    """A volunteer's computer, with the details that its client reports and its track record.

    `cpid` is the MD5 hex digest of the client's `host_cpid` plus the owner's email address.
    `trusted` is set by an instructor. A non-empty `distrusted` is the reason why the host's results
    are no longer accepted.
    """

    id: int
    owner: int
    device: int
    cpid: str = ""
    rpc_seqno: int = 0
    created: float = 0.0
    last_rpc: float = 0.0
    ip: str = ""
    domain_name: str = ""
    os_name: str = ""
    os_version: str = ""
    cpu_model: str = ""
    platform: str = ""
    client_version: str = ""
    ncpus: int = 1
    memory: float = 0.0
    disk_free: float = 0.0
    merged_into: int = 0
    trusted: bool = False
    distrusted: str = ""
    consecutive_valid: int = 0
    max_jobs_per_day: int = 0
    jobs_today: int = 0
    day: int = 0  # the day that `jobs_today` refers to, in days since the epoch
    valid: int = 0
    invalid: int = 0
    errors: int = 0
    missed: int = 0
    elapsed: float = 0.0  # running average of seconds per result; 0 if unknown
    credit: float = 0.0


@dataclass(frozen=True, slots=True)
class AppFile:
    """A file of an app version. `signature` is the text returned by `SigningKey.sign_file`."""

    name: str
    sha256: str
    md5: str
    nbytes: int
    signature: str
    main_program: bool = False
    open_name: str = ""


@dataclass(frozen=True, slots=True)
class AppVersion:
    """A signed build of a BOINC app for one platform. A `number` of 102 means version 1.02."""

    id: int
    app_name: str
    friendly_name: str
    number: int
    platform: str
    api_version: str
    files: tuple[AppFile, ...]
    deprecated: bool = False

    def __str__(self) -> str:
        return f"{self.app_name} {format_version(self.number)} for {self.platform}"


def format_version(number: int) -> str:
    return f"{number // 100}.{number % 100:02}"


@dataclass(frozen=True, slots=True)
class InputFile:
    """An input file of a workunit.

    `name` is the physical name, which is never reused for different content. `open_name` is the
    logical name under which the app finds the file in its slot directory. Downloading a `private`
    file requires a token that is valid while the result is in progress. A `sticky` file stays on
    the host for later workunits.
    """

    name: str
    open_name: str
    sha256: str
    md5: str
    nbytes: int
    private: bool = False
    sticky: bool = False


@dataclass(slots=True)
class Workunit:
    """A BOINC workunit: one task to be computed by hosts.

    A workunit ends either with an accepted ("canonical") result or with error flags in
    `error_mask`.

    - `key` is the task's idempotency key.
    - `excluded` lists the owners whose hosts must not compute the workunit.
    - `needs_trusted` is True if an output is accepted only when a trusted host is among the hosts
      that returned it.
    - `seconds_estimate` is the expected run time on one core.
    - `seconds_bound` is the run time on one core after which a client may abort the job.
    - `files` contains the input files. Only the store methods that document it load this field.
    """

    id: int
    name: str
    key: str
    app_name: str
    created: float
    transition_time: float
    label: str = ""
    batch: str = ""
    priority: int = 0
    reach: Reach = Reach.VOLUNTEERS
    excluded: tuple[int, ...] = ()
    needs_trusted: bool = False
    min_quorum: int = 1
    target_nresults: int = 1
    max_error_results: int = 3
    max_total_results: int = 10
    max_success_results: int = 6
    delay_bound: float = 86_400.0
    seconds_estimate: float = 60.0
    seconds_bound: float = 86_400.0
    memory_bound: float = 5e8
    disk_bound: float = 1e9
    max_output: int = 4_000_000
    files: tuple[InputFile, ...] = ()
    need_validate: bool = False
    canonical: int = 0  # ID of the canonical result
    error_mask: ErrorMask = ErrorMask.NONE
    assimilate_state: AssimilateState = AssimilateState.INIT
    file_delete_state: FileDeleteState = FileDeleteState.INIT


@dataclass(slots=True)
class Result:
    """A BOINC result: one attempt by one host to compute a workunit.

    - `for_trusted` restricts the result to trusted hosts.
    - `digest` is the hash that the validator computed from the output, or "" if the output has not
      been read yet.
    - `faults` is True if the output blames a submitted program for a fault. Only a trusted host can
      confirm such an output.
    - `problem` is the reason why the result was rejected.
    """

    id: int
    name: str
    workunit: int
    created: float
    server_state: ServerState = ServerState.UNSENT
    outcome: Outcome = Outcome.INIT
    client_state: ClientState = ClientState.NEW
    validate_state: ValidateState = ValidateState.INIT
    file_delete_state: FileDeleteState = FileDeleteState.INIT
    priority: int = 0  # copied from the workunit
    reach: Reach = Reach.VOLUNTEERS  # copied from the workunit
    for_trusted: bool = False
    host: int = 0
    owner: int = 0
    app_version: int = 0
    sent: float = 0.0
    deadline: float = 0.0
    received: float = 0.0
    progress: float = 0.0
    exit_status: int = 0
    cpu_time: float = 0.0
    elapsed: float = 0.0
    stderr: str = ""
    output_md5: str = ""
    output_nbytes: int = 0
    digest: str = ""
    faults: bool = False
    problem: str = ""
    credit: float = 0.0

    @property
    def abandoned(self) -> bool:
        """True if the result was aborted, or the client stopped uploading its output.

        Neither case counts as a failure. Clients sometimes stop an upload merely because other
        hosts have already completed the workunit.
        """
        uploading = self.client_state is ClientState.FILES_UPLOADING and self.exit_status == 0
        return uploading or self.exit_status in _ABORTED_EXITS

    @property
    def exceeded_swap_limit(self) -> bool:
        """True if the host gave up for lack of swap space, so the workunit is not at fault."""
        return self.exit_status == EXIT_OUT_OF_MEMORY


@dataclass(frozen=True, slots=True)
class Recipient:
    """The owner and host to which a result of a workunit was sent.

    `lost` is the time at which the result ended without a usable output (see `LOST_OUTCOMES`). It
    is 0 if the result is still in progress or has an output, valid or not.
    """

    owner: int
    host: int
    lost: float = 0.0


@dataclass(slots=True)
class Assignment:
    """A result together with its workunit, as the scheduler assigns them to a host."""

    result: Result
    workunit: Workunit = field(repr=False)
