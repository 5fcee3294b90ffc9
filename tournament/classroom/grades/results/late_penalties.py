"""Late penalties and late-window choices of a team, for its pages and commands."""

from __future__ import annotations

from decimal import Decimal
from typing import NamedTuple

from django.db.models import Exists, OuterRef, Q
from django.utils import timezone

from tournament.classroom.grades.rules import late_penalty
from tournament.classroom.marks.text import plain
from tournament.core.plurals import counted
from tournament.domain.agents.models import Agent, Team
from tournament.domain.agents.states import AgentState
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.deadline_rule import Deadline, minute_of
from tournament.domain.tournaments.entrants import entrant_with
from tournament.domain.tournaments.late_rate import NO_PENALTY, Rates
from tournament.domain.tournaments.late_window import Offer, open_offers
from tournament.domain.tournaments.lateness import PENALISED, days_late_with, first_upload
from tournament.domain.tournaments.models import Entry, Extension, Tournament
from tournament.domain.tournaments.states import TournamentState

_RISK = "Its results count even if they are worse."


class LatePenalty(NamedTuple):
    """`needs_choice` is set if the code plays only if the team chooses it for the late window.

    `kept_version` is the entry that the team can still keep instead.
    """

    tournament: Tournament
    days: int
    message: str
    needs_choice: bool = False
    kept_version: int | None = None

    @property
    def has_choice(self) -> bool:
        return self.needs_choice or self.kept_version is not None


class UploadOffer(NamedTuple):
    """A late window for code that is yet to be uploaded. `label` is "" if no choice is needed."""

    slug: str
    label: str
    price: str


def penalties_of(agent: Agent) -> list[LatePenalty]:
    """Return the penalties of a submission that has entered late, or can still do so."""
    if agent.state == AgentState.REJECTED:
        return []
    offers = open_offers(agent.team)
    entered = Entry.objects.filter(
        tournament=OuterRef("tournament"), team=agent.team_id, agent__sha256=agent.sha256
    )
    may_enter = Q(outcome="", window_until=None, until__gte=minute_of(agent.uploaded_at))
    extensions = (
        Extension.objects.filter(PENALISED, may_enter | Exists(entered), team=agent.team_id)
        .exclude(tournament__state=TournamentState.CANCELLED)
        .select_related("tournament__course")
    )
    found = {}
    for one in extensions:
        if days := days_late_with(one, agent):
            late = _lateness(one.tournament, deadlines.deadline_of(one), days)
            late += "" if one.outcome else " It plays there if it is active when your time ends."
            found[one.tournament] = LatePenalty(one.tournament, days, f"v{agent.version} is {late}")
    in_windows = filter(None, (_in_window(offer, agent) for offer in offers))
    return list((found | {one.tournament: one for one in in_windows}).values())


def upload_offers(team: Team) -> list[UploadOffer]:
    found = []
    for offer in open_offers(team):
        run, playing = offer.tournament, offer.playing.expected
        days = offer.deadline.days_late(timezone.now(), run.course.zone)
        if offer.takes_uploads or playing is None:
            price = f"New code is {_lateness(run, offer.deadline, days)}"
            price += f" Your submission that is active on {_end(offer)} plays there."
            found.append(UploadOffer(run.slug, "", price))
        else:
            label = f"Also use this code for {run}, instead of v{playing.version}"
            found.append(
                UploadOffer(run.slug, label, f"It is {_lateness(run, None, days)} {_RISK}")
            )
    return found


def _in_window(offer: Offer, agent: Agent) -> LatePenalty | None:
    run, kept, playing = offer.tournament, offer.kept.expected, offer.playing.expected
    is_kept = kept and agent.team.agents.filter(pk=kept.pk, sha256=agent.sha256).exists()
    alone = entrant_with(run, agent, offer.kept).expected
    if is_kept or alone is None or alone.pk != agent.pk:
        return None
    days = offer.deadline.days_late(first_upload(agent), run.course.zone)
    version = kept.version if kept else None
    if playing and playing.pk == agent.pk:
        instead = f" instead of v{version}" if kept else ""
        late = _lateness(run, offer.deadline, days)
        message = f"v{agent.version} is {late} It plays there{instead} after {_end(offer)}."
        return LatePenalty(run, days, message, kept_version=version)
    keeps = f"keeps v{playing.version} for" if playing else "has no entry in"
    message = (
        f"Your team {keeps} {run}. Until {_end(offer)}, you can choose v{agent.version} for it."
        f" That is {_lateness(run, None, days)} {_RISK}"
    )
    return LatePenalty(run, days, message, needs_choice=True, kept_version=version)


def _lateness(run: Tournament, deadline: Deadline | None, days: int) -> str:
    """Return the end of a sentence about code, with its price. A `deadline` adds the run's name."""
    where = f" for {run}" if deadline else ""
    if not days:
        return f"free of the late penalty{where}."
    late = f"{counted(days, 'day')} late{where}"
    if deadline and deadline.free_until:
        late += f" (due {deadlines.format_moment(deadline.free_until, run.course.zone)})"
    rates = Rates(run.course_id).of(run)
    costs = [
        f"{plain(late_penalty(Decimal(), days, *rate)[0])}%"
        + (f" in “{column}”" if len(rates) > 1 else "")
        + f" ({rate})"
        for rate, column in rates.items()
    ]
    return f"{late}, which costs {' and '.join(costs)}." if costs else f"{late}. {NO_PENALTY}"


def _end(offer: Offer) -> str:
    return deadlines.format_moment(offer.deadline.closes, offer.tournament.course.zone)
