"""Display data for the trial matches that a submission plays after passing its check."""

from __future__ import annotations

from dataclasses import dataclass

from pacman_engine.trials.plan import (
    Document,
    Level,
    Verdict,
    most_warned_match,
    next_match,
    result_of,
    verdict_of,
)
from pacman_engine.trials.text import describe_outcome, match_title
from tournament.core.background.work import WorkState
from tournament.domain.agents.models import Agent, Trial
from tournament.pipeline.submissions.trials import is_superseded
from tournament.results.forfeits import trial_debug_url, trial_match_url

_RESULTS = {1: "won", 0: "drawn", -1: "lost"}
_VERDICT_ICONS = {Verdict.BEATEN: "check", Verdict.NOT_BEATEN: "cross", Verdict.UNCLEAR: "clock"}
_VERDICT_WORDS = {Verdict.BEATEN: "beaten", Verdict.NOT_BEATEN: "not beaten"}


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
    def warnings(self) -> list[str]:
        """The warnings, without the one that repeats the error of a forfeited match."""
        return [] if self.match["fault"] else list(self.match["warnings"])


@dataclass(frozen=True)
class LadderStep:
    """One opponent, with the matches that have been played against it."""

    label: str
    verdict: Verdict
    is_next: bool
    is_being_played: bool
    rows: list[TrialRow]

    @property
    def icon(self) -> str:
        return _VERDICT_ICONS.get(self.verdict, "")

    @property
    def verdict_text(self) -> str:
        return _VERDICT_WORDS.get(self.verdict, "not decided")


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

    @property
    def ladder(self) -> list[LadderStep]:
        """The opponents, weakest first. A trial of an earlier release has none."""
        return [self._step(one) for one in self.trial.report.get("ladder", [])]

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
    def first_loss(self) -> TrialRow | None:
        """A match that the team did not win against the next opponent to beat."""
        rows = next((one.rows for one in self.ladder if one.verdict != Verdict.BEATEN), [])
        return min(rows, key=lambda row: result_of(row.match), default=None)

    def _step(self, opponent: Document) -> LadderStep:
        own = [row for row in self.rows if row.match["opponent"] == opponent["opponent"]]
        played = [row for row in own if row.is_played]
        verdict = verdict_of([row.match for row in played])
        if self.level and self.level.is_final:
            is_next = opponent["label"] == self.level.next_opponent
        else:
            is_next = len(own) > len(played)
        return LadderStep(opponent["label"], verdict, is_next, is_next and self.live, played)


def trial_progress(agent: Agent) -> TrialProgress | None:
    """Return the progress of the submission's trial matches, or None if it has no trial."""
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
