"""The rule for which submission plays for a team that can submit after the common deadline.

In the late window, a team that has an entry keeps it, unless it chooses a submission. A team
without one enters by uploading. In its own extra time, a team's active submission enters, unless it
chooses another, such as its entry. Each choice is stored as a `LateChoice`. Extra time comes first,
and its result is the entry that the team keeps in the window.

The window is extra time that a team gets by using it: `pipeline/submissions/window_use.py` stores
an `Extension` only for such a team. `late_code.py` says whether any team can still submit.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, tzinfo
from typing import NamedTuple

from django.db.models import Q, QuerySet
from django.utils import timezone

from tournament.domain.agents.models import Agent, Membership, Team
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.deadline_rule import (
    Deadline,
    Grant,
    Window,
    end_of,
    hours_after,
    minute_of,
    team_deadline,
)
from tournament.domain.tournaments.entrants import (
    AgentVersion,
    Entrant,
    NotPlayingReason,
    candidates,
    entrant_after_extension,
    entrant_with,
    punctual_entrant,
    removals_from_series,
)
from tournament.domain.tournaments.extra_time import is_in_force
from tournament.domain.tournaments.late_code import window_is_open
from tournament.domain.tournaments.late_rate import rate_sentence
from tournament.domain.tournaments.models import Extension, LateChoice, Participant, Tournament
from tournament.domain.tournaments.states import EntryState, TournamentState

EARLY_START = (
    "If you start now, code that is submitted by the deadline enters when the late window ends,"
    " without a penalty."
)


def end_after(deadline: datetime | None, hours: int | None, zone: tzinfo) -> datetime | None:
    return hours_after(deadline, hours, zone) if deadline and hours else None


def open_filter() -> Q:
    """Return a filter for the tournaments whose late window has not ended."""
    return window_is_open() & ~Q(state=TournamentState.CANCELLED)


def open_windows() -> QuerySet[Tournament]:
    return Tournament.objects.filter(open_filter())


def eligible_teams(tournament: Tournament) -> QuerySet[Team]:
    """Return the teams that may use the window.

    A team that is not in the tournament needs a member who is not in it either. Otherwise students
    could enter a second time by forming a new team.
    """
    teams = candidates(tournament).filter(is_baseline=False)
    if not tournament.started_at:
        return teams
    entries = tournament.entries
    playing = Participant.objects.filter(entry__tournament=tournament).values("user")
    waiting = Membership.objects.filter(course=tournament.course_id).exclude(user__in=playing)
    may_enter = Q(pk__in=waiting.values("team")) | Q(plays_without_members=True)
    removed = entries.exclude(state=EntryState.ACTIVE).values("team")
    return teams.filter(may_enter | Q(pk__in=entries.values("team"))).exclude(pk__in=removed)


def offered(tournament: Tournament, team: int | None, own: Extension | None) -> Deadline | None:
    """Return the deadline that a team would have after submitting in the late window.

    Returns None if the window gives it no more time. `own` is the team's stored extension, and
    `team` is None for a team that is yet to be formed.
    """
    end = tournament.late_until
    if end is None or (own and not deadlines.deadline_of(own).closes_before(end)):
        return None
    if team and not eligible_teams(tournament).filter(pk=team).exists():
        return None
    if own:
        return deadlines.deadline_of(own, end)
    return team_deadline(deadlines.common_of(tournament), Grant(), None, Window(end))


def own_deadline(tournament: Tournament, own: Extension | None) -> datetime:
    """Return the team's deadline with its extension `own`, but without the late window.

    Either the tournament or `own` must have a deadline.
    """
    return max(filter(None, (tournament.submissions_close_at, own.own_until if own else None)))


def is_in_window(tournament: Tournament, own: Extension | None, moment: datetime) -> bool:
    """Return True if `moment` is after the team's own deadline but within the late window."""
    end = tournament.late_until
    return end is not None and end_of(own_deadline(tournament, own)) < moment <= end_of(end)


def is_in_extra_time(tournament: Tournament, own: Extension, moment: datetime) -> bool:
    """Return True if `moment` is after the common deadline but within the team's extra time."""
    opens, until = deadlines.cutoff(tournament), own.own_until
    return bool(opens and until and not own.outcome and opens < moment <= end_of(until))


def can_use_extra_time(tournament: Tournament, team: int) -> bool:
    """Return False for a team that was removed, or that is not in a knockout's bracket."""
    if tournament.started_at and (entry := tournament.entries.filter(team=team).first()):
        return entry.is_active
    if tournament.started_at and tournament.is_knockout:
        return False
    return not removals_from_series(tournament).filter(team=team).exists()


def has_public_bracket(tournament: Tournament) -> bool:
    """Return True once students can see a knockout's results, on the site or on the projector."""
    if not (tournament.is_knockout and tournament.started_at):
        return False
    return not tournament.is_hidden or tournament.jobs.exclude(revealed_at=None).exists()


def needs_approval(tournament: Tournament, own: Extension) -> bool:
    """Return True if the team's late code would change a public bracket, so staff must approve."""
    return not (own.may_change_bracket or own.is_on_time) and has_public_bracket(tournament)


def choice_of(tournament: Tournament, team: int, own: Extension | None) -> LateChoice | None:
    """Return the team's choice of submission for the late window, or None.

    The choice is ignored while extra time or a moved deadline puts `chosen_at` outside the window.
    """
    choice = _stored_choice(tournament, team, is_for_extra_time=False)
    return choice if choice and is_in_window(tournament, own, choice.chosen_at) else None


def _stored_choice(
    tournament: Tournament, team: int, *, is_for_extra_time: bool
) -> LateChoice | None:
    choices = tournament.late_choices.filter(team=team, is_for_extra_time=is_for_extra_time)
    return choices.select_related("agent").first()


class Options(NamedTuple):
    """A team's submissions after the common deadline.

    The team can keep the submission `kept`. `playing` will play, given the team's stored `choice`.
    """

    kept: Entrant
    playing: Entrant
    choice: LateChoice | None = None


def _extra_time_options(tournament: Tournament, own: Extension, until: datetime) -> Options:
    playing = active = entrant_after_extension(tournament, own.team_id, until)
    kept = _entry_of(tournament, active.team)
    choice = _stored_choice(tournament, own.team_id, is_for_extra_time=True)
    if choice and choice.agent and is_in_force(choice, own, active.version):
        playing = entrant_with(tournament, choice.agent, kept)
    else:
        choice = None
    would_replace = kept.has_entered and playing.expected and playing.version != kept.version
    if (is_blocked := needs_approval(tournament, own)) and would_replace:
        declined = playing.team.agents.get(version=playing.version)
        if not is_same_code(kept, declined):
            playing = replace(kept, other=declined, reason=NotPlayingReason.PUBLIC_BRACKET)
    has_entered = kept.has_entered and playing.agent and playing.agent.version == kept.version
    takes_uploads = deadlines.is_open(until) and not (is_blocked or _bars_new_code(choice))
    playing = replace(playing, has_entered=bool(has_entered), takes_uploads=takes_uploads)
    return Options(kept, playing, choice)


def _bars_new_code(choice: LateChoice | None) -> bool:
    return choice is not None and choice.last_declined is None


def _entry_of(tournament: Tournament, team: Team) -> Entrant:
    """Return the team with its entered submission or, before the start, its on-time submission."""
    if not tournament.started_at:
        return punctual_entrant(tournament, team.pk)
    if entry := tournament.entries.filter(team=team).select_related("agent").first():
        return Entrant(team, AgentVersion.of(entry.agent), has_entered=True)
    return Entrant(team, None, reason=NotPlayingReason.NOTHING)


def is_same_code(entrant: Entrant, agent: Agent) -> bool:
    same = Agent.objects.filter(team=agent.team_id, sha256=agent.sha256)
    return same.filter(version=entrant.version).exists()


def kept_entrant(tournament: Tournament, team: int, own: Extension | None) -> Entrant:
    """Return the team with the submission that plays if it does not use the late window."""
    due = own_deadline(tournament, own)
    if own and own.is_personal:
        punctual = _extra_time_options(tournament, own, due).playing
    else:
        punctual = entrant_after_extension(tournament, team, due)
    if deadlines.is_open(due) or not tournament.started_at:
        return punctual
    entry = tournament.entries.filter(team=team).select_related("agent").first()
    had_time = own is not None and (own.is_personal or tournament.started_at < due)
    if had_time and punctual.expected:
        # That submission has yet to enter, unless staff have already restored an earlier one.
        earlier = entry.replaced.values_list("agent", flat=True) if entry else ()
        if not entry or punctual.expected.pk not in (entry.agent_id, *earlier):
            return punctual
    if entry and punctual.agent:
        return Entrant(punctual.team, AgentVersion.of(entry.agent), has_entered=True)
    return Entrant(punctual.team, None, reason=NotPlayingReason.NOTHING)


def _window_options(tournament: Tournament, team: int, own: Extension | None) -> Options:
    choice = choice_of(tournament, team, own)
    playing = kept = kept_entrant(tournament, team, own)
    if choice and choice.agent:
        playing = entrant_with(tournament, choice.agent, kept)
    elif choice and tournament.late_until:
        playing = entrant_after_extension(tournament, team, tournament.late_until)
    return Options(kept, playing, choice)


def options_of(tournament: Tournament, team: int, own: Extension | None) -> Options:
    """Return the team's `Options` for its extra time or for the late window.

    `own` is the team's extension. If it is None, the tournament must have a late window.
    """
    if own and not own.window_until and not (own.outcome and tournament.late_until):
        return _extra_time_options(tournament, own, deadlines.deadline_of(own).closes)
    return _window_options(tournament, team, own)


def entrant_of(tournament: Tournament, team: int, own: Extension | None) -> Entrant:
    """Return the submission that plays once the team's time ends. `own` is its extension."""
    return options_of(tournament, team, own).playing


class Offer(NamedTuple):
    """A team's current chance to change its entry, in a late window or in its extra time.

    `Options` explains `kept`, `playing` and `choice`.
    """

    tournament: Tournament
    deadline: Deadline
    kept: Entrant
    playing: Entrant
    choice: LateChoice | None
    is_extra_time: bool = False
    needs_approval: bool = False

    @property
    def takes_uploads(self) -> bool:
        """True if the next submission that the team uploads or activates enters automatically."""
        if self.is_extra_time:
            return not (self.needs_approval or _bars_new_code(self.choice))
        return self.choice.agent is None if self.choice else self.kept.expected is None


def offer_to(team: int, tournament: Tournament, moment: datetime) -> Offer | None:
    if tournament.state == TournamentState.CANCELLED:
        return None
    own = tournament.extensions.filter(team=team).first()
    if own and is_in_extra_time(tournament, own, moment):
        return _extra_time_offer(tournament, own)
    if not (tournament.late_until and is_in_window(tournament, own, moment)):
        return None
    deadline = deadlines.deadline_of(own) if own and own.window_until else None
    if not (deadline := deadline or offered(tournament, team, own)):
        return None
    return Offer(tournament, deadline, *_window_options(tournament, team, own))


def _extra_time_offer(tournament: Tournament, own: Extension) -> Offer | None:
    if not can_use_extra_time(tournament, own.team_id):
        return None
    deadline = deadlines.deadline_of(own)
    options = _extra_time_options(tournament, own, deadline.closes)
    return Offer(tournament, deadline, *options, True, needs_approval(tournament, own))


def open_offers(team: Team, moment: datetime | None = None) -> list[Offer]:
    """Return the team's `Offer`s at `moment`, which is now or the current request's arrival."""
    moment = moment or timezone.now()
    minute = minute_of(moment)
    extended = team.extensions.filter(until__gte=minute, outcome="").values("tournament")
    has_closed = Q(submissions_close_at__lt=moment) | ~Q(state=TournamentState.DRAFT)
    in_window = Q(late_until__gte=minute, submissions_close_at__lt=moment)
    found = Tournament.objects.filter(in_window | Q(has_closed, pk__in=extended))
    found = found.filter(course=team.course_id, course__archived_at=None)
    ordered = found.select_related("course").order_by("pk")
    return list(filter(None, (offer_to(team.pk, one, moment) for one in ordered)))


def window_note(tournament: Tournament, *, with_price: bool = True) -> str:
    """Return " You can submit late until DATE." or "". `with_price` adds the late penalty."""
    if tournament.late_until is None:
        return ""
    ends = deadlines.format_moment(tournament.late_until, tournament.course.zone)
    return f" You can submit late until {ends}." + (f" {rate_sentence(tournament)}" * with_price)
