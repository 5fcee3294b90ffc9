"""Display data for the trial matches that a submission plays after passing its check."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property

from pacman_engine.trials.plan import (
    Change,
    Document,
    Level,
    most_warned_match,
    next_match,
    next_tip,
)
from pacman_engine.trials.records import Record, Verdict, letter_of, records_of, result_of
from pacman_engine.trials.text import describe_outcome, match_title
from tournament.core.background.work import WorkState
from tournament.domain.agents.models import Agent, Trial
from tournament.pipeline.submissions.trials import is_superseded
from tournament.results.forfeits import trial_debug_url, trial_match_url

_RESULTS = {1: "won", 0: "drawn", -1: "lost"}
_CHANGES = {Change.LADDER: "the opponents", Change.GAME: "the game"}


@dataclass(frozen=True)
class TrialRow:
    """One trial match. `state` has the values that the API documents."""

    match: Document
    state: str
    url: str
    debug_url: str

    @property
    def is_played(self) -> bool:
        return bool(self.match["state"] == "played")

    @property
    def title(self) -> str:
        return match_title(self.match)

    @property
    def detail(self) -> str:
        return describe_outcome(self.match) if self.is_played else ""

    @property
    def result(self) -> str:
        return _RESULTS[result_of(self.match)]

    @property
    def letter(self) -> str:
        return letter_of(self.match)

    @property
    def warnings(self) -> list[str]:
        """The warnings, without the one that repeats the error of a forfeited match."""
        return [] if self.match["fault"] else list(self.match["warnings"])


@dataclass(frozen=True)
class LadderStep:
    """One opponent, with the matches that have been played against it."""

    record: Record
    is_next: bool
    is_being_played: bool
    rows: list[TrialRow]


@dataclass(frozen=True)
class TrialProgress:
    """A submission's trial. `is_deferred` is true while it waits behind a newer submission."""

    trial: Trial
    level: Level | None
    rows: list[TrialRow]
    is_deferred: bool

    @property
    def live(self) -> bool:
        """True if a page should poll for updates."""
        return not (self.trial.is_over or self.is_deferred)

    @property
    def played(self) -> list[TrialRow]:
        return [row for row in self.rows if row.is_played]

    @cached_property
    def ladder(self) -> list[LadderStep]:
        """The trial's opponents, weakest first. Empty for a trial stored before ladders existed."""
        return [self._step(record) for record in records_of(self.trial.report)]

    @property
    def even_note(self) -> str:
        """The legend for the "too close to call" symbol, or "" if no opponent has that symbol."""
        even = [step.record for step in self.ladder if step.record.verdict == Verdict.EVEN]
        if not even:
            return ""
        counts = " Two of them count as one opponent beaten." if even[0].is_counted is None else ""
        return f"A half-filled circle is too close to call.{counts}"

    @property
    def has_failed(self) -> bool:
        return self.trial.state == WorkState.FAILED

    @property
    def ended_undecided(self) -> bool:
        return self.level is not None and self.level.is_minimum

    @property
    def warnings(self) -> list[str]:
        """The warnings of the match that has the most, each preceded by the match's title."""
        match = most_warned_match(self.trial.report)
        row = next((row for row in self.rows if row.match is match), None)
        return [f"{row.title}: {warning}" for warning in row.warnings] if row else []

    @property
    def tip(self) -> str:
        """A tip for beating the next opponent on the ladder, or "".

        There is no tip if the team forfeited at least half of its matches against that opponent.
        """
        step = next((step for step in self.ladder if step.is_next), None)
        return next_tip(self.trial.report, step.record) if step else ""

    @cached_property
    def _next_match(self) -> Document | None:
        return next_match(self.trial.report)

    def _step(self, record: Record) -> LadderStep:
        own = [row for row in self.rows if row.match["opponent"] == record.opponent]
        played = [row for row in own if row.is_played]
        level = self.level
        is_next = bool(level and level.is_final and record.label == level.next_opponent)
        is_being_played = self.live and any(row.match is self._next_match for row in own)
        return LadderStep(record, is_next, is_being_played, played)


def describe_changes(found: Sequence[Change]) -> str:
    """Join the changes in `found` into a phrase such as "the game changed". Return "" for none."""
    return f"{' and '.join(_CHANGES[one] for one in found)} changed" if found else ""


def trial_progress(agent: Agent) -> TrialProgress | None:
    trial: Trial | None = getattr(agent, "trial", None)
    if trial is None:
        return None
    rows = [
        TrialRow(
            match,
            _state(trial, match),
            trial_match_url(agent.pk, number, match),
            trial_debug_url(agent.pk, number, match),
        )
        for number, match in enumerate(trial.report.get("matches", []), 1)
    ]
    return TrialProgress(trial, agent.level, rows, not trial.is_over and is_superseded(agent))


def _state(trial: Trial, match: Document) -> str:
    if match["state"] == "played":
        return "warned" if match["warnings"] else "passed"
    if trial.is_over:
        return "skipped"
    is_running = trial.state == WorkState.RUNNING and match is next_match(trial.report)
    return "running" if is_running else "waiting"
