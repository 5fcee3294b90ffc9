"""The scheduler RPC handler, which turns any request body into a reply body."""

from __future__ import annotations

import hashlib
import random
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Protocol

from pymw_bridge.boinc.protocol.reply import SchedulerReply, ServerMessage
from pymw_bridge.boinc.protocol.reply_writer import write_reply
from pymw_bridge.boinc.protocol.request import ReportedFile, SchedulerRequest, read_request
from pymw_bridge.boinc.protocol.xml_reader import ProtocolError
from pymw_bridge.boinc.rows import AppVersion, Assignment, Device, Host
from pymw_bridge.boinc.scheduler.clock_skew import skew_seconds, skew_warning
from pymw_bridge.boinc.scheduler.dispatch import Selection, assign, versions_for
from pymw_bridge.boinc.scheduler.host_identification import Contact, TooManyHosts, identify
from pymw_bridge.boinc.scheduler.quota import Allowance, Refusal, day_of
from pymw_bridge.boinc.scheduler.reply_builder import (
    GzippedNbytes,
    add_work,
    never_gzipped,
    output_name,
)
from pymw_bridge.boinc.scheduler.report_intake import (
    MAX_RESULTS_PER_REQUEST,
    Intake,
    process_reports,
)
from pymw_bridge.boinc.scheduler.report_rules import ClientCommand, may_be_reported
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.states import OLDEST_CLIENT
from pymw_bridge.boinc.store import Store, StoreUnavailable

__all__ = ["Outputs", "answer", "defer_reply", "handle"]

_SHORT_DELAY = 60.0  # seconds before a client retries after a transmission or server error
_MIN_RPC_INTERVAL = 5.0  # seconds; clients do not check more often whether an RPC is due

_NO_KEY = (
    "Invalid or missing account key. Remove this project, copy your device's account key from the"
    " project's website, and attach again."
)
_NOT_ADMITTED = (
    "This computer is attached, but it will not receive work until an instructor approves you as"
    " a volunteer. Ask an instructor for approval."
)
_TOO_MANY_HOSTS = (
    "Too many new computers were attached to your account today. Computers that are already"
    " attached will keep working. Try again tomorrow, or ask an instructor."
)
_TOO_OLD = (
    "Your BOINC client is too old to receive work from this project. Install version"
    f" {'.'.join(map(str, OLDEST_CLIENT))} or later."
)
_NO_GPU = "This project has work for CPUs only, not for GPUs."
_SWAP_LIMIT = (
    "A job needed more swap space than BOINC is allowed to use on your computer, so another "
    "computer will run it. To run such jobs, add swap space, increase the BOINC preference "
    "'Page/swap file: use at most', or upgrade BOINC."
)
_BUSY = "The project is busy. Your client will try again automatically in a minute or two."
_KEY_CHANGED = (
    "This project now signs its app with a new key that your client cannot verify. Remove the"
    " project and attach again."
)


class Outputs(Protocol):
    """The operations that the scheduler needs from the storage of uploaded outputs."""

    def has_output(self, result_name: str, nbytes: int, md5: str) -> bool:
        """Return True if the output was uploaded completely, with this size and MD5 digest."""

    def delete_output(self, result_name: str) -> None:
        """Delete any complete or partial upload for the result."""


def handle(
    store: Store,
    settings: ProjectSettings,
    body: bytes,
    *,
    now: float,
    ip: str,
    outputs: Outputs,
    gzipped_nbytes: GzippedNbytes = never_gzipped,
) -> bytes:
    """Handle a scheduler RPC and return the reply body.

    Send the reply as text/xml with HTTP status 200. Invalid input or an unavailable database
    produces a reply, never an exception.

    - `ip` is the client's IP address.
    - `outputs` gives access to the output files that clients have uploaded (see `Uploads`).
    - `gzipped_nbytes` returns the size of a downloadable file's compressed copy (see
      `Downloads.gzipped_nbytes`).
    """
    reply = answer(
        store, settings, body, now=now, ip=ip, outputs=outputs, gzipped_nbytes=gzipped_nbytes
    )
    return write_reply(reply)


def defer_reply(settings: ProjectSettings) -> bytes:
    """Return a "try again soon" reply, for use when the server is too busy to read the request.

    The client retries shortly and repeats any unacknowledged reports. An HTTP error or a "project
    is down" reply would make the client back off for hours after a few attempts.
    """
    return write_reply(_busy_reply(settings))


def answer(
    store: Store,
    settings: ProjectSettings,
    body: bytes,
    *,
    now: float,
    ip: str,
    outputs: Outputs,
    gzipped_nbytes: GzippedNbytes = never_gzipped,
) -> SchedulerReply:
    """Handle a scheduler RPC like `handle`, but return the reply as an object instead of bytes."""
    try:
        request = read_request(body)
    except ProtocolError as error:
        text = f"The project could not read your client's request: {error}."
        return _message_reply(settings, _SHORT_DELAY, text)
    try:
        device = store.device(request.authenticator) if request.authenticator else None
        if device is None:
            return _message_reply(settings, settings.refusal_delay, _NO_KEY, notice=True)
        # Read outputs only for authenticated clients, and before taking any locks.
        arrived = _uploaded_outputs(store, device.owner, request, outputs)
        call = _Call(store, settings, request, device, arrived, now, ip, gzipped_nbytes)
        reply = store.atomically(call.answer)
        for job in reply.results:  # a resent job is computed again, so discard its old upload
            outputs.delete_output(job.name)
        return reply
    except TooManyHosts:
        return _message_reply(settings, settings.refusal_delay, _TOO_MANY_HOSTS, notice=True)
    except StoreUnavailable:
        return _busy_reply(settings)


def _uploaded_outputs(
    store: Store, owner: int, request: SchedulerRequest, outputs: Outputs
) -> dict[str, ReportedFile]:
    """Return the reported output files that match an upload on the server, keyed by result name.

    Each file is read once, and only if the result belongs to `owner` and can still be reported.
    """
    reported = {
        report.name: file
        for report in request.results[:MAX_RESULTS_PER_REQUEST]
        if report.success
        for file in report.files
        if file.name == output_name(report.name)
    }
    known = store.results_named(reported) if reported else {}
    return {
        name: reported[name]
        for name, each in known.items()
        if each.result.owner == owner
        and may_be_reported(each.result)
        and outputs.has_output(name, reported[name].nbytes, reported[name].md5)
    }


def _busy_reply(settings: ProjectSettings) -> SchedulerReply:
    """Return a "server busy" reply that makes the client retry after a random delay.

    The delay is random so that clients do not all retry at once. It is sent both as the minimum
    wait (`request_delay`) and as the time of a mandatory next request (`next_rpc_delay`). The
    mandatory request brings back even a client that has been without work for a long time.
    """
    delay = _SHORT_DELAY * random.uniform(1, 2)  # noqa: S311 - only jitter
    return replace(_message_reply(settings, delay, _BUSY), next_rpc_delay=delay)


def _message_reply(
    settings: ProjectSettings, delay: float, text: str = "", *, notice: bool = False
) -> SchedulerReply:
    messages = (ServerMessage(text, notice),) if text else ()
    return SchedulerReply(project_name=settings.name, request_delay=delay, messages=messages)


@dataclass(frozen=True, slots=True)
class _Call:
    """The state of one scheduler RPC. `answer` runs inside a transaction and may be retried."""

    store: Store
    settings: ProjectSettings
    request: SchedulerRequest
    device: Device
    arrived: Mapping[str, ReportedFile]
    now: float
    ip: str
    gzipped_nbytes: GzippedNbytes

    def answer(self) -> SchedulerReply:
        """Identify the host, process its reports, assign work and return the reply."""
        quota, now = self.settings.daily_quota, self.now
        contact = identify(self.store, self.device, self.request, quota=quota, now=now, ip=self.ip)
        # Check the key again while the host is locked. Revoking a key or dismissing a volunteer
        # also locks hosts.
        device = self.store.device(self.request.authenticator)
        if device is None:
            return _message_reply(self.settings, self.settings.refusal_delay, _NO_KEY, notice=True)
        versions = versions_for(self.store, self.request.platforms, self.settings.programs)
        intake = process_reports(
            self.store, contact, self.request, self.arrived, versions, now=self.now
        )
        reply = self._base_reply(device, contact, intake)
        excluded = _why_excluded(device, contact.host, self.request)
        if excluded:
            delay = self.settings.refusal_delay
            reply = _with_message(replace(reply, next_rpc_delay=delay), excluded, notice=True)
        elif not self.request.dont_send_work:
            reply = self._add_work(reply, contact.host, intake, versions, device)
        self.store.save_host(contact.host)
        return reply

    def _add_work(
        self,
        reply: SchedulerReply,
        host: Host,
        intake: Intake,
        versions: Mapping[str, AppVersion],
        device: Device,
    ) -> SchedulerReply:
        """Add newly assigned results to the reply, and those that the client never received.

        Only the new results count towards the host's daily quota.
        """
        allowance = Allowance(
            host,
            self.request,
            self.settings,
            running=[each.workunit for each in intake.running],
            now=self.now,
        )
        resent = intake.missing[: self.settings.most_per_request]
        for each in resent:
            allowance.send(each.workunit)
        chosen = self._new(allowance, versions, device)
        given = host.jobs_today if host.day == day_of(self.now) else 0
        host.day, host.jobs_today = day_of(self.now), given + len(chosen.assignments)
        assignments: list[Assignment] = [*resent, *chosen.assignments]
        gets_on = bool(assignments or self.request.results)  # otherwise the client may be paused
        next_call = self._next_call(allowance.queued_seconds, progressing=gets_on)
        reply = replace(reply, next_rpc_delay=next_call)
        fast = skew_seconds(self.request, now=self.now)
        if not assignments and chosen.refusal:
            reply = _with_message(reply, chosen.refusal.value)
        if assignments and (warning := skew_warning(fast)):
            reply = _with_message(reply, warning)
        return add_work(
            reply,
            assignments,
            versions,
            self.settings,
            skew=fast,
            gzipped_nbytes=self.gzipped_nbytes,
        )

    def _next_call(self, queued_seconds: float, *, progressing: bool) -> float:
        """Return the seconds after which a host with `queued_seconds` of work must call again.

        A client does not report or request work on its own while it is uploading, and with short
        jobs it is always uploading. The server must therefore schedule the request, or the client
        would call only after running out of work.
        """
        idle = self.settings.next_rpc_delay
        return (
            min(idle, max(_MIN_RPC_INTERVAL, queued_seconds / 2))
            if queued_seconds and progressing
            else idle
        )

    def _new(
        self, allowance: Allowance, versions: Mapping[str, AppVersion], device: Device
    ) -> Selection:
        if not self.request.wants_work or allowance.satisfied:
            return Selection()
        limit = allowance.limit() if versions else Refusal.PLATFORM
        if limit is not None:
            return Selection(refusal=limit)
        return assign(
            self.store, allowance, versions, self.settings, now=self.now, batches=device.batches
        )

    def _base_reply(self, device: Device, contact: Contact, intake: Intake) -> SchedulerReply:
        """Build a reply without work."""
        host, settings = contact.host, self.settings
        reply = SchedulerReply(
            project_name=settings.name,
            request_delay=settings.request_delay,
            next_rpc_delay=settings.next_rpc_delay,
            userid=device.owner,
            user_name=device.owner_name,
            user_total_credit=device.credit,
            user_create_time=int(device.created),
            email_hash=_md5(device.email.lower()),
            hostid=host.id if contact.assigned else 0,
            host_total_credit=host.credit,
            host_create_time=int(host.created),
            project_preferences="",
            acks=intake.acks,
            aborts=intake.commands[ClientCommand.ABORT],
            aborts_if_not_started=intake.commands[ClientCommand.ABORT_IF_NOT_STARTED],
            message_ack=bool(self.request.trickles),
            send_full_workload=True,
            no_apps_for=tuple(gpu.kind for gpu in self.request.gpus),
        )
        if any(gpu.req_secs for gpu in self.request.gpus):
            reply = _with_message(reply, _NO_GPU)
        if intake.exceeded_swap_limit:
            reply = _with_message(reply, _SWAP_LIMIT)
        return _with_key(reply, self.request.code_sign_key, settings)


def _with_key(reply: SchedulerReply, known: str, settings: ProjectSettings) -> SchedulerReply:
    """Add the project's code-signing key to the reply if the client needs it.

    `known` is the key that the client has, or "" if it has none. A client with one of the project's
    earlier keys also receives that key's signature of the current key. A client with an
    unrecognised key receives only a message asking its owner to attach again.
    """
    if known == settings.public_key.strip():
        return reply
    introductions = {key.strip(): text for key, text in settings.key_signatures.items()}
    signature = introductions.get(known, "")
    if known and not signature:
        return _with_message(reply, _KEY_CHANGED, notice=True)
    return replace(reply, code_sign_key=settings.public_key, code_sign_key_signature=signature)


def _why_excluded(device: Device, host: Host, request: SchedulerRequest) -> str:
    """Return the reason why the host may not receive any work, or "" if it may."""
    if (0, 0) < request.client_version[:2] < OLDEST_CLIENT:
        return _TOO_OLD
    if host.distrusted:
        return (
            f"The project no longer accepts results from this computer. Reason: {host.distrusted}"
        )
    return "" if device.admitted else _NOT_ADMITTED


def _with_message(reply: SchedulerReply, text: str, *, notice: bool = False) -> SchedulerReply:
    return replace(reply, messages=(*reply.messages, ServerMessage(text, notice)))


def _md5(text: str) -> str:
    return hashlib.md5(text.encode(), usedforsecurity=False).hexdigest()
