"""The card that starts a tournament, on the page of a draft or of one that waits for checks."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property
from typing import Any

from tournament.core.obstacles import Obstacle, keys_of
from tournament.core.plurals import counted
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.entrants import NotPlayingReason
from tournament.domain.tournaments.labels import effective_computed_by, format_duration
from tournament.domain.tournaments.late_code import late_code_in
from tournament.domain.tournaments.models import ComputedBy, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.pipeline.planning.start_guard import (
    OPEN_DEADLINE,
    UNCHECKED,
    clock_obstacles,
    start_obstacles,
)
from tournament.pipeline.planning.start_plan import Plan
from tournament.web.tournaments.confirmation import Confirmation


@dataclass(frozen=True)
class Note:
    text: str
    is_warning: bool = False


@dataclass(frozen=True)
class StartCard:
    tournament: Tournament
    plan: Plan

    @property
    def is_waiting(self) -> bool:
        """True if the start has been requested, but checks or obstacles hold it up."""
        return self.tournament.state == TournamentState.STARTING

    @property
    def headline(self) -> str:
        if self.is_waiting and self.plan.awaited and not self._obstacles:
            return f"Waiting for {counted(len(self.plan.awaited), 'check')}"
        if self.is_waiting:
            return "Waiting to start"
        if self.plan.problem or self._has_serious_doubts:
            return "Not ready to start"
        if self.plan.problem_now:
            return "Submissions are being checked"
        return "Only baselines are ready" if self._lacks_students else "Ready to start"

    @property
    def size(self) -> str:
        if self.plan.problem_now:
            return "The teams whose submissions pass their checks will play pairings"
        baselines = sum(one.team.is_baseline for one in self.plan.entering)
        counts = {"team": len(self.plan.entering) - baselines, "baseline": baselines}
        players = " and ".join(counted(number, noun) for noun, number in counts.items() if number)
        return f"{players} will play {counted(self.plan.jobs, 'pairing')}"

    @property
    def shows_size(self) -> bool:
        """True if enough submissions have passed their checks to show the number of pairings."""
        return not self.plan.problem_now

    @property
    def _lacks_students(self) -> bool:
        is_for_students = self.tournament.all_ready
        return is_for_students and all(one.team.is_baseline for one in self.plan.entering)

    @property
    def estimate(self) -> str:
        """The time on this server alone, because help from volunteers cannot be predicted."""
        server_only = effective_computed_by(self.tournament) == ComputedBy.SERVER
        where = "" if server_only else " on this server alone"
        seconds, spread = self.plan.estimate.seconds, self.plan.estimate.spread
        return f"Estimated time{where}: {format_duration(seconds)} (± {format_duration(spread)})."

    @property
    def notes(self) -> list[Note]:
        """The notes and warnings shown beside the start button once the tournament is ready."""
        notes = (
            Note(self.tournament.draw_rule),
            Note(self.tournament.unplayed_layouts_note, is_warning=True),
            Note(self._pending_checks_note()),
        )
        return [note for note in notes if note.text]

    @property
    def warnings(self) -> list[str]:
        """The obstacles, and warnings about a knockout, shown even before it can start."""
        found = (
            *map(str, self._obstacles),
            *self.plan.seeding.warnings,
            self._extra_time_warning(),
        )
        is_shown = "" if self.is_waiting else self.plan.problem
        return [text for text in found if text and not (is_shown and text.startswith(is_shown))]

    @property
    def starts_at_deadline(self) -> bool:
        return not self.is_waiting and self.tournament.starts_itself

    @property
    def shows_deadline(self) -> bool:
        """True if the tournament has a deadline that no other sentence of the card gives."""
        tournament = self.tournament
        if self.is_waiting or tournament.starts_itself or not tournament.submissions_close_at:
            return False
        return bool(self.plan.problem) or not deadlines.is_open(tournament.submissions_close_at)

    @property
    def shows_pending_checks(self) -> bool:
        return self.is_waiting or bool(self.plan.awaited)

    @property
    def dialogs(self) -> list[Confirmation]:
        """A confirmation dialog for each way in which the tournament can be started now."""
        dialogs = []
        if (self._doubts or not self.is_waiting) and not self.plan.problem:
            dialogs.append(self._start())
        is_pending = self.plan.awaited or self._doubts != self._obstacles
        if is_pending and not self.plan.problem_now:
            dialogs.append(self._start_without_waiting())
        return dialogs

    @cached_property
    def _obstacles(self) -> list[Obstacle]:
        """The obstacles, except for the checks of uploads, which the card lists by itself."""
        guard = clock_obstacles if self.plan.problem else start_obstacles
        return [one for one in guard(self.tournament, self.plan) if one.key != UNCHECKED]

    @property
    def _doubts(self) -> list[Obstacle]:
        """The obstacles that a start must confirm."""
        return [one for one in self._obstacles if not one.is_pending]

    @property
    def _has_serious_doubts(self) -> bool:
        return any(one.key != OPEN_DEADLINE for one in self._doubts)

    def _extra_time_warning(self) -> str:
        """Return a warning that names a hidden knockout's teams that have extra time, or ""."""
        run, out = self.tournament, NotPlayingReason.NOT_QUALIFIED
        is_hidden = run.is_knockout and run.visibility.is_restricted
        extra = late_code_in([run])[run].submitting if is_hidden else ()
        left_out = {one.team.pk for one in self.plan.left_out if one.reason == out}
        ends = {one.team_name: one.until for one in extra if one.team not in left_out}
        teams = [
            f"{name} has extra time until {deadlines.format_moment(until, run.course.zone)}."
            for name, until in ends.items()
        ]
        rule = "New code changes the bracket when that time ends, and a timed release waits for it."
        return " ".join([*teams, rule]) if teams else ""

    def _pending_checks_note(self) -> str:
        if not (count := len(self.plan.awaited)):
            return ""
        subject = "1 submission is" if count == 1 else f"{count} submissions are"
        checks = "that check" if count == 1 else "those checks"
        return (
            f"{subject} still being checked. If you start the tournament now, it will wait for"
            f" {checks} and then begin automatically."
        )

    def _start(self) -> Confirmation:
        is_doubtful = self._has_serious_doubts
        return self._dialog(
            f"{self.size} of three matches. Starting locks in the teams' submissions and all"
            " match settings. After that, you can pause or cancel the tournament but not edit it.",
            action="start",
            label="Start anyway" if is_doubtful else "Start tournament",
            look="" if self._lacks_students or is_doubtful else "button-main",
            title="Start the tournament now?",
            harmless=not is_doubtful,
        )

    def _start_without_waiting(self) -> Confirmation:
        return self._dialog(
            "A team whose submission is still being checked will play with an earlier submission,"
            " or will be left out if it has none. You cannot undo this.",
            action="start-now",
            label="Start without waiting",
            title="Start without waiting for the checks?",
            yes="Start now",
        )

    def _dialog(self, effect: str, **fields: Any) -> Confirmation:
        """Return a dialog that names the obstacles, and confirms exactly those."""
        return Confirmation(
            tournament=self.tournament,
            lost=" ".join([*(one.cause for one in self._doubts), effect]),
            field="confirmed",
            value=keys_of(self._doubts),
            **fields,
        )
