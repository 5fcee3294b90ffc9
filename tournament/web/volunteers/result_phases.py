"""Mapping from the state fields of a BOINC result to a single phase that people can understand."""

from __future__ import annotations

from django.db.models import Q, TextChoices

from tournament.volunteers.states import Outcome, ServerState, ValidateState


class Phase(TextChoices):
    """The progress of a result. Each combination of BOINC's states maps to exactly one phase."""

    UNSENT = "unsent", "Waiting for a host"
    COMPUTING = "computing", "In progress"
    CHECKING = "judging", "Validating"
    PROVISIONAL = "provisional", "Provisional"
    VALID = "valid", "Valid"
    REFUSED = "refused", "Rejected"
    BROKEN = "broken", "Failed"
    MISSED = "missed", "Deadline missed"
    LEFT = "left", "Abandoned"
    LATE = "late", "Too late"
    UNNEEDED = "unneeded", "Not needed"


OVER = ServerState.OVER
# Rows of (phase, server state, outcome, validate state). None matches any value, and the first
# matching row wins.
_ROWS: tuple[tuple[Phase, ServerState | None, Outcome | None, ValidateState | None], ...] = (
    (Phase.UNSENT, ServerState.INACTIVE, None, None),
    (Phase.UNSENT, ServerState.UNSENT, None, None),
    (Phase.COMPUTING, ServerState.IN_PROGRESS, None, None),
    (Phase.BROKEN, OVER, Outcome.CLIENT_ERROR, None),
    (Phase.MISSED, OVER, Outcome.NO_REPLY, None),
    (Phase.LEFT, OVER, Outcome.CLIENT_DETACHED, None),
    (Phase.REFUSED, OVER, Outcome.VALIDATE_ERROR, None),
    (Phase.UNNEEDED, OVER, Outcome.DIDNT_NEED, None),
    (Phase.UNNEEDED, OVER, Outcome.COULDNT_SEND, None),
    (Phase.UNNEEDED, OVER, Outcome.INIT, None),
    (Phase.CHECKING, OVER, Outcome.SUCCESS, ValidateState.INIT),
    (Phase.PROVISIONAL, OVER, Outcome.SUCCESS, ValidateState.INCONCLUSIVE),
    (Phase.VALID, OVER, Outcome.SUCCESS, ValidateState.VALID),
    (Phase.REFUSED, OVER, Outcome.SUCCESS, ValidateState.INVALID),
    (Phase.LATE, OVER, Outcome.SUCCESS, ValidateState.TOO_LATE),
    (Phase.UNNEEDED, OVER, Outcome.SUCCESS, ValidateState.NO_CHECK),
)


def phase_of(server_state: int, outcome: int, validate_state: int) -> Phase:
    for phase, *wanted in _ROWS:
        seen = zip(wanted, (server_state, outcome, validate_state), strict=True)
        if all(want is None or want == state for want, state in seen):
            return phase
    raise ValueError(
        f"invalid combination of result states: {server_state}, {outcome}, {validate_state}"
    )


def in_phase(phase: Phase) -> Q:
    found = Q()
    for row, *wanted in _ROWS:
        if row == phase:
            names = zip(("server_state", "outcome", "validate_state"), wanted, strict=True)
            found |= Q(**{name: want for name, want in names if want is not None})
    return found
