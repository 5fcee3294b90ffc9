"""The card that starts a tournament, on the page of a draft or of one that waits for checks."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from django.template.defaultfilters import date
from django.utils import timezone

from tournament.core.plurals import counted
from tournament.domain.games.labels import joined
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.entrants import NotPlayingReason
from tournament.domain.tournaments.labels import effective_computed_by, format_duration
from tournament.domain.tournaments.late_code import late_code_in
from tournament.domain.tournaments.late_window import EARLY_START
from tournament.domain.tournaments.models import ComputedBy, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.pipeline.planning.start_plan import Plan
from tournament.pipeline.submissions.rechecks import RecheckStatus
from tournament.web.tournaments.confirmation import Confirmation


@dataclass(frozen=True)
class Note:
    text: str
    is_warning: bool = False


@dataclass(frozen=True)
class StartCard:
    tournament: Tournament
    plan: Plan
    rechecks: RecheckStatus | None = None

    @property
    def is_waiting(self) -> bool:
        """True if the start has been requested, but checks are still running."""
        return self.tournament.state == TournamentState.STARTING

    @property
    def headline(self) -> str:
        if self.is_waiting:
            return f"Waiting for {counted(len(self.plan.awaited), 'check')}"
        if self.plan.problem:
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
            Note(self._open_submissions_warning(), is_warning=True),
            Note(self._pending_checks_note()),
            *(Note(text, is_warning=True) for text in self._recheck_warnings()),
        )
        return [note for note in notes if note.text]

    @property
    def warnings(self) -> list[str]:
        """Warnings about a knockout's seeding and extra time, shown even before it can start."""
        return list(filter(None, (*self.plan.seeding_warnings, self._extra_time_warning())))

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
        if not self.is_waiting and not self.plan.problem:
            dialogs.append(self._start())
        if self.plan.awaited and not self.plan.problem_now:
            dialogs.append(self._start_without_waiting())
        return dialogs

    def _open_submissions_warning(self) -> str:
        deadline = self.tournament.submissions_close_at
        if deadline is None or not deadlines.is_open(deadline):
            return ""
        until = date(timezone.localtime(deadline), "j F Y, H:i T")
        closes = "If you start the tournament now, submissions close immediately."
        effect = EARLY_START if self.tournament.late_until else closes
        return f"Submissions are open until {until}. {effect}"

    def _extra_time_warning(self) -> str:
        """Return a warning that names a knockout's teams that still have extra time, or ""."""
        run, out = self.tournament, NotPlayingReason.NOT_QUALIFIED
        extra = late_code_in([run])[run].submitting if run.is_knockout else ()
        left_out = {one.team.pk for one in self.plan.left_out if one.reason == out}
        ends = {one.team_name: one.until for one in extra if one.team not in left_out}
        teams = [
            f"{name} has extra time until {deadlines.format_moment(until, run.course.zone)}."
            for name, until in ends.items()
        ]
        rule = (
            "New code changes the bracket when that time ends. If students can see any results by"
            " then, it needs your approval."
        )
        return " ".join([*teams, rule]) if teams else ""

    def _recheck_warnings(self) -> Iterator[str]:
        status = self.rechecks
        if status is None or not status.rows:
            return
        if broken := status.broken_among(self.plan.agents):
            yield (
                f"Since the course's game changed, {counted(len(broken), 'submission')} no longer"
                f" {'passes' if len(broken) == 1 else 'pass'} the check and will probably forfeit:"
                f" {joined([one.agent.team.name for one in broken])}. See the Game page."
            )
        if status.pending:
            yield (
                f"The site has yet to check {counted(len(status.pending), 'submission')} with the"
                " course's new game. The start does not wait for this."
            )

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
        return Confirmation(
            tournament=self.tournament,
            action="start",
            label="Start tournament",
            look="" if self._lacks_students else "button-main",
            title="Start the tournament now?",
            lost=f"{self.size} of three matches. Starting locks in the teams' submissions and all"
            " match settings. After that, you can pause or cancel the tournament but not edit it.",
            harmless=True,
        )

    def _start_without_waiting(self) -> Confirmation:
        return Confirmation(
            tournament=self.tournament,
            action="start-now",
            label="Start without waiting",
            title="Start without waiting for the checks?",
            lost="A team whose submission is still being checked will play with an earlier"
            " submission, or will be left out if it has none. You cannot undo this.",
            yes="Start now",
        )
