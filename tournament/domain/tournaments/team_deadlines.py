"""A team's view of its tournaments: its deadlines, and which submission plays in each."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from functools import cached_property

from django.db.models import Exists, OuterRef, Q, Subquery
from django.utils import timezone

from tournament.domain.agents.models import Agent, Team
from tournament.domain.agents.states import AgentState
from tournament.domain.courses.models import Course
from tournament.domain.tournaments import deadlines, late_window
from tournament.domain.tournaments.deadline_rule import Deadline, end_of, latest
from tournament.domain.tournaments.entrants import Entrant, entrants_of
from tournament.domain.tournaments.late_rate import rate_sentence
from tournament.domain.tournaments.models import Entry, Extension, Tournament
from tournament.domain.tournaments.selectors import IN_PROGRESS_STATES
from tournament.domain.tournaments.states import ENTERED, TournamentState

# A draft tournament is not shown to teams once its deadline is this far in the past.
STALE_DRAFT_AGE = timedelta(days=30)
# An upload made within this time after a deadline may have been meant for that tournament.
NEAR_MISS_WINDOW = timedelta(hours=6)


@dataclass(frozen=True)
class TeamDeadline:
    """One team's deadline and submission for one tournament.

    While the team's submission can still change, `entrant` describes the submission that would
    play. Once the submission is fixed, `played` holds its version number.

    `extension` is the team's extended deadline. An open late window counts, even if unused. `offer`
    is set while the team can still choose another submission after the common deadline.
    """

    tournament: Tournament
    entrant: Entrant | None = None
    played: int | None = None
    extension: Deadline | None = None
    extended_until: datetime | None = None  # set even if the extension has ended
    offer: late_window.Offer | None = None

    @property
    def closes(self) -> datetime | None:
        """The team's deadline, including any extension."""
        if self.extension:
            return self.extension.extra_until
        if self.tournament.submissions_close_at is None and self.extended_until is None:
            return None
        return deadlines.common_of(self.tournament).closes(self.extended_until)

    @property
    def is_late_window(self) -> bool:
        """True if `closes` is the end of the late window, and not of the team's own extra time."""
        return self.extension is not None and self.extension.is_late_window

    @property
    def penalty_after(self) -> datetime | None:
        """The time at which the late penalty starts during the team's extension, or None."""
        return self.extension.free_until if self.extension else None

    @cached_property
    def rate_sentence(self) -> str:
        """The late penalty as a sentence, or "" if the team cannot submit late."""
        return rate_sentence(self.tournament) if self.penalty_after else ""

    @property
    def is_overtime(self) -> bool:
        """True if the team has more time, and the common deadline has passed."""
        closed = deadlines.cutoff(self.tournament)
        return self.extension is not None and closed is not None and closed < timezone.now()

    @property
    def is_penalty_ahead(self) -> bool:
        return self.penalty_after is not None and deadlines.is_open(self.penalty_after)

    @property
    def is_window_ahead(self) -> bool:
        return self.is_late_window and self.is_penalty_ahead

    @property
    def next_due(self) -> datetime | None:
        """The deadline for the countdown: the penalty-free one until it passes, then `closes`."""
        return self.penalty_after if self.is_penalty_ahead else self.closes

    @property
    def is_open(self) -> bool:
        """True while a new submission from the team would still count for this tournament."""
        may_change = self.extension is not None or self.tournament.state == TournamentState.DRAFT
        return may_change and (self.closes is None or deadlines.is_open(self.closes))

    def was_missed_by(self, agent: Agent) -> bool:
        if self.closes is None:
            return False
        is_common = self.closes == deadlines.common_deadline(self.tournament)
        cutoff = deadlines.cutoff(self.tournament) if is_common else end_of(self.closes)
        is_late = cutoff is not None and cutoff < agent.uploaded_at
        return is_late and self.played != agent.version


@dataclass(frozen=True)
class LateSubmission:
    """The tournament that a late submission `missed`, and the one in which it `plays`, if any."""

    missed: Tournament
    plays: Tournament | None


def deadlines_for(team: Team, newest: Agent | None) -> list[TeamDeadline]:
    """Return the deadlines of the tournaments that are relevant to a team, earliest first.

    These tournaments are relevant:

    - Drafts with a deadline.
    - Tournaments that are waiting to start.
    - Tournaments in which the team has an active deadline extension, or an open late window.
    - Tournaments that started without `newest`, the team's latest submission.
    """
    own = {"tournament": OuterRef("pk"), "team": team}
    now = timezone.now()
    relevant = Q(state=TournamentState.DRAFT, submissions_close_at__gt=now - STALE_DRAFT_AGE)
    relevant |= Q(state__in=IN_PROGRESS_STATES) | late_window.open_filter()
    if newest is not None and newest.uploaded_at > now - timedelta(days=1):
        uploaded_at = newest.uploaded_at
        relevant |= Q(submissions_close_at__range=(uploaded_at - NEAR_MISS_WINDOW, uploaded_at))
        relevant |= Q(extended_until__range=(uploaded_at - NEAR_MISS_WINDOW, uploaded_at))
        relevant |= Q(late_until__range=(uploaded_at - NEAR_MISS_WINDOW, uploaded_at))
    chosen = Exists(Tournament.teams.through.objects.filter(**own))
    is_unranked = Exists(Entry.objects.filter(~ENTERED, **own))
    found = (
        Tournament.objects.filter(course=team.course_id, course__archived_at=None)
        .exclude(state=TournamentState.CANCELLED)
        .annotate(
            played=Subquery(Entry.objects.filter(**own).values("agent__version")[:1]),
            extended=Exists(deadlines.active_extensions().filter(**own)),
            extended_until=Subquery(Extension.objects.filter(**own).values("until")[:1]),
        )
        .filter(relevant & (Q(all_ready=True) | chosen) & ~is_unranked | Q(extended=True))
        .order_by("pk")
    )
    team_deadlines = (
        _extended(one, team, has_extension=one.extended)
        or _team_deadline(one, team, newest, one.played, one.extended_until)
        for one in found
    )
    return sorted(filter(None, team_deadlines), key=lambda deadline: deadline.next_due or now)


def open_deadlines(course: Course, team: int | None) -> list[TeamDeadline]:
    """Return the deadlines that a team, or a visitor without a team, can still meet, in order."""
    if course.archived_at:
        return []
    since = deadlines.earliest_open()
    is_open_to_team = Q(all_ready=True) | Q(teams=team or 0)
    is_draft = Q(state=TournamentState.DRAFT, submissions_close_at__gte=since)
    found = course.tournaments.filter(is_open_to_team, is_draft | late_window.open_filter())
    entries = Entry.objects.filter(team=team or 0)
    barred = entries.filter(is_out_of_series=True, tournament__series=OuterRef("series"))
    found = found.filter(~Exists(barred)) if team else found
    team_deadlines = {one.pk: TeamDeadline(one) for one in found}
    if team:
        extensions = deadlines.active_extensions().filter(team=team, until__gte=since)
        extensions = extensions.exclude(tournament__state=TournamentState.CANCELLED)
        for one in extensions.select_related("tournament"):
            run, own = one.tournament, deadlines.deadline_of(one)
            if run.pk in team_deadlines or late_window.can_use_extra_time(run, team):
                team_deadlines[run.pk] = TeamDeadline(run, extension=own)
    for tournament in found:
        if extension := _window_extension(tournament, team):
            team_deadlines[tournament.pk] = TeamDeadline(tournament, extension=extension)
    still_open = [deadline for deadline in team_deadlines.values() if deadline.is_open]
    return sorted(still_open, key=lambda deadline: (deadline.next_due, deadline.tournament.pk))


def late_submission(
    team_deadlines: list[TeamDeadline], newest: Agent | None
) -> LateSubmission | None:
    """Return the tournament that the team's `newest` submission was too late for, if any."""
    if newest is None or not (missed := missed_by(team_deadlines, newest)):
        return None
    plays = first_played_by(team_deadlines, newest)
    return LateSubmission(missed[-1].tournament, plays.tournament if plays else None)


def missed_by(team_deadlines: list[TeamDeadline], agent: Agent) -> list[TeamDeadline]:
    """Return the deadlines that a submission was too late for, unless it was rejected anyway."""
    if agent.state == AgentState.REJECTED:
        return []
    return [deadline for deadline in team_deadlines if deadline.was_missed_by(agent)]


def first_played_by(team_deadlines: list[TeamDeadline], agent: Agent) -> TeamDeadline | None:
    """Return the deadline of the first tournament in which `agent` plays if it passes its check."""
    return next((one for one in team_deadlines if _will_play(one.entrant, agent)), None)


def _will_play(entrant: Entrant | None, agent: Agent) -> bool:
    expected = entrant.expected if entrant else None
    return expected is not None and expected.pk == agent.pk


def _window_extension(tournament: Tournament, team: int | None) -> Deadline | None:
    if not (tournament.late_until and deadlines.is_open(tournament.late_until)):
        return None
    own = tournament.extensions.filter(team=team).first() if team else None
    return late_window.offered(tournament, team, own)


def _extended(tournament: Tournament, team: Team, *, has_extension: bool) -> TeamDeadline | None:
    own = _window_extension(tournament, team.pk)
    if not (own or has_extension):
        return None
    row = tournament.extensions.filter(team=team).first()
    if not (own := own or (deadlines.deadline_of(row) if row else None)):
        return None
    deadline = TeamDeadline(tournament, extension=own)
    if deadline.is_overtime and (
        offer := late_window.offer_to(team.pk, tournament, timezone.now())
    ):
        return replace(deadline, entrant=offer.playing, offer=offer)
    if not (own.is_late_window or late_window.can_use_extra_time(tournament, team.pk)):
        return None
    return replace(deadline, entrant=late_window.entrant_of(tournament, team.pk, row))


def _team_deadline(
    tournament: Tournament,
    team: Team,
    newest: Agent | None,
    played: int | None,
    extended_until: datetime | None,
) -> TeamDeadline | None:
    if tournament.started_at is None:
        entrant = next(iter(entrants_of(tournament, team)), None)
        return TeamDeadline(tournament, entrant) if entrant else None
    if newest is None or played == newest.version:
        return None
    if tournament.late_until and not deadlines.is_open(tournament.late_until):
        extended_until = latest(tournament.late_until, extended_until)
    deadline = TeamDeadline(tournament, played=played, extended_until=extended_until)
    was_submitted = newest.uploaded_at <= tournament.started_at
    return deadline if played or was_submitted or deadline.was_missed_by(newest) else None
