"""Models for tournaments and their entries, jobs, matches and activity log.

Start with `tournament.py`, then read `jobs.py` and `matches.py`. Import the models from this
package.
"""

from __future__ import annotations

from tournament.domain.tournaments.models.events import AuditEvent
from tournament.domain.tournaments.models.extensions import (
    GRANTED,
    PERSONAL,
    Accommodation,
    Extension,
    LateChoice,
    PlannedExtension,
)
from tournament.domain.tournaments.models.jobs import (
    ANNULMENT_FIELDS,
    AutomaticAnnulment,
    Failure,
    Job,
)
from tournament.domain.tournaments.models.master_seat import MasterSeat
from tournament.domain.tournaments.models.matches import Fault, Match, Ruling, Side, Winner
from tournament.domain.tournaments.models.queue_sweep import QueueSweep
from tournament.domain.tournaments.models.timeout_searches import TimeoutSearch
from tournament.domain.tournaments.models.tournament import (
    HIDDEN,
    MAX_REASON,
    Entry,
    Participant,
    ReplacedSubmission,
    Tournament,
)
from tournament.domain.tournaments.settings_table import (
    MAX_EXTRA_HOURS,
    MAX_LENGTH,
    MAX_NAME,
    MAX_ROUNDS,
    MIN_LENGTH,
    Backend,
    ComputedBy,
    RulesName,
)

__all__ = [
    "ANNULMENT_FIELDS",
    "GRANTED",
    "HIDDEN",
    "MAX_EXTRA_HOURS",
    "MAX_LENGTH",
    "MAX_NAME",
    "MAX_REASON",
    "MAX_ROUNDS",
    "MIN_LENGTH",
    "PERSONAL",
    "Accommodation",
    "AuditEvent",
    "AutomaticAnnulment",
    "Backend",
    "ComputedBy",
    "Entry",
    "Extension",
    "Failure",
    "Fault",
    "Job",
    "LateChoice",
    "MasterSeat",
    "Match",
    "Participant",
    "PlannedExtension",
    "QueueSweep",
    "ReplacedSubmission",
    "RulesName",
    "Ruling",
    "Side",
    "TimeoutSearch",
    "Tournament",
    "Winner",
]
