"""Explanations of the status of hosts and results, for people who do not know BOINC."""

from __future__ import annotations

from django.conf import settings

from pymw_bridge.boinc.rows import EXIT_OUT_OF_MEMORY
from tournament.core.plurals import counted
from tournament.volunteers.models import Host, Result
from tournament.volunteers.states import ClientState, Outcome

from .result_phases import Phase

# Exit statuses that a BOINC client reports when a task was aborted manually.
EXIT_ABORTED = frozenset({-197, 197, 202, 203})
EXIT_UNSTARTED_LATE = 200
PROGRESS_LABELS = {
    ClientState.NEW: "not started yet",
    ClientState.FILES_DOWNLOADING: "downloading files",
    ClientState.FILES_DOWNLOADED: "running",
    ClientState.COMPUTE_ERROR: "failed, not yet reported",
    ClientState.FILES_UPLOADING: "uploading the result",
    ClientState.FILES_UPLOADED: "uploaded, not yet reported",
    ClientState.ABORTED: "aborted, not yet reported",
    ClientState.UPLOAD_FAILED: "upload failed",
}
PHASE_EXPLANATIONS = {
    Phase.UNSENT: "",
    Phase.CHECKING: "The server is checking that every move is legal.",
    Phase.PROVISIONAL: "Waiting for a second computer to confirm this result.",
    Phase.VALID: "",
    Phase.MISSED: "No result arrived before the deadline, so the job went to another computer.",
    Phase.LEFT: "The computer left the project before finishing, or the job was reassigned.",
    Phase.LATE: "The job had already ended when this result arrived. This is not an error.",
    Phase.UNNEEDED: "The job ended without needing this result.",
}


def explain_result(result: Result, phase: Phase) -> str:
    """Explain a BOINC result's progress or why it did not count, or return "" if it is obvious."""
    if phase == Phase.COMPUTING:
        return PROGRESS_LABELS.get(ClientState(result.client_state), "")
    if phase == Phase.REFUSED:
        return result.problem or "This result differs from other computers' results for the job."
    if phase == Phase.BROKEN:
        return result.problem or _failure_reason(result)
    return PHASE_EXPLANATIONS[phase]


def _failure_reason(result: Result) -> str:
    if result.exit_status == EXIT_UNSTARTED_LATE:
        return (
            "The job had not started by its deadline. Check that the computer's clock is correct."
        )
    if result.exit_status == EXIT_OUT_OF_MEMORY:
        return "The job needed more swap space than BOINC is allowed to use on this computer."
    if result.client_state == ClientState.ABORTED or result.exit_status in EXIT_ABORTED:
        return "The job was aborted on the computer that was running it."
    if result.client_state == ClientState.UPLOAD_FAILED:
        return "The result could not be uploaded."
    if result.outcome == Outcome.CLIENT_ERROR and result.exit_status:
        return f"The volunteer app exited with status {result.exit_status}."
    return "The volunteer app stopped with an error."


def explain_trust(host: Host, *, admitted: bool, is_student: bool = False) -> str:
    """Explain whether and when the host's results are accepted."""
    if host.is_server:
        return "Results computed by this server are accepted without confirmation."
    if host.distrusted:
        return (
            "This computer is blocked, so it receives no work and its results no longer count. "
            f"Reason: {host.distrusted}"
        )
    if not admitted and is_student:
        return "This computer will receive work if an instructor allows students' computers."
    if not admitted:
        return "This computer will receive work once an instructor has approved its owner."
    if not host.trusted:
        return "This computer's results count once another volunteer's computer has confirmed them."
    streak = host.consecutive_valid
    required = settings.VOLUNTEER_RELIABLE_AFTER
    if streak < required:
        return (
            "An instructor has marked this computer as trusted. Its results still need"
            f" confirmation until it has returned {required} valid results in a row ({streak} so"
            " far)."
        )
    return (
        f"This computer is trusted and has a streak of {counted(streak, 'valid result')}, so"
        " most of its results are accepted immediately. The rest are checked by another computer."
        " Only the checked results count as confirmed jobs."
    )
