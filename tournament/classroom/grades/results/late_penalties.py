"""Messages that tell a team whether late code enters a tournament, and with what penalty.

Forms show them before an upload or activation. The team's pages, the API and the terminal show them
afterwards. `late_window.py` has the rules.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from typing import NamedTuple

from django.db.models import Exists, OuterRef, Q
from django.utils import timezone

from tournament.classroom.grades.rules import late_penalty
from tournament.core.plurals import counted
from tournament.domain.agents.models import Agent, Team
from tournament.domain.agents.states import AgentState
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.late_rate import Rates, in_columns
from tournament.domain.tournaments.late_window import Offer, entrant_of, open_offers
from tournament.domain.tournaments.lateness import PENALISED, days_late_with
from tournament.domain.tournaments.models import Backend, Entry, Extension, Tournament
from tournament.domain.tournaments.states import TournamentState

_NO_ENTRY = ("has no entry in", "enter")


class LatePenalty(NamedTuple):
    """The effect of a late submission on one tournament.

    If `needs_choice`, the submission plays only if the team chooses it. It would displace the
    version `replaces`. By declining it, the team can still keep the version `kept_version`.
    """

    tournament: Tournament
    days: int
    message: str
    needs_choice: bool = False
    kept_version: int | None = None
    replaces: int | None = None

    @property
    def has_choice(self) -> bool:
        return self.needs_choice or self.kept_version is not None


class UploadOffer(NamedTuple):
    """Whether uploading or activating a submission would enter it late in one tournament.

    `field` and `label` describe the checkbox with which the team chooses the opposite, if any.
    """

    slug: str
    statement: str
    enters: bool = False
    field: str = ""
    label: str = ""
    is_ticked: bool = False


@dataclass(frozen=True)
class Statements:
    """Messages about the tournaments that a team can still enter late, built in few queries."""

    team: Team
    offers: Sequence[Offer]

    @classmethod
    def of(cls, team: Team) -> Statements:
        return cls(team, open_offers(team))

    def for_upload(self, moment: datetime | None = None) -> list[UploadOffer]:
        """Describe the effects of an upload at `moment`, which defaults to now."""
        return [self._before(one, "New code", moment or timezone.now()) for one in self.offers]

    def for_activation(self, agent: Agent) -> list[UploadOffer]:
        return [
            self._before(one, f"v{agent.version}", self._first_uploads[agent.sha256])
            for one in self.offers
            if _can_play(agent, one) and not self._is_code_of(one.playing.version, agent)
        ]

    def about(self, agent: Agent) -> list[LatePenalty]:
        offers = (one for one in self.offers if _can_play(agent, one))
        return list(filter(None, (self._after(one, agent) for one in offers)))

    def _before(self, offer: Offer, subject: str, submitted: datetime) -> UploadOffer:
        run, playing = offer.tournament, offer.playing.version
        if offer.needs_approval:
            return UploadOffer(run.slug, _approval(offer))
        text = _effect(offer, subject, playing, enters=offer.takes_uploads)
        text += f" {_price(run, _days(offer, submitted), self._rates)}"
        if not offer.takes_uploads:
            return UploadOffer(run.slug, text, False, "late", f"Also use this code for {run}")
        box = ("keep", f"Keep v{playing} for {run}") if playing else ()
        return UploadOffer(run.slug, text, True, *box)

    def _after(self, offer: Offer, agent: Agent) -> LatePenalty | None:
        run, kept, playing = offer.tournament, offer.kept.version, offer.playing.version
        if self._is_code_of(kept, agent):
            return None
        if offer.needs_approval:
            return LatePenalty(run, 0, _approval(offer))
        days, enters = _days(offer, self._first_uploads[agent.sha256]), playing == agent.version
        if enters and offer.is_extra_time and not (kept or days):
            return None  # an ordinary submission in time
        replaced = kept if enters else playing
        ends = deadlines.format_moment(offer.deadline.closes, run.course.zone)
        text = _effect(offer, f"v{agent.version}", replaced, enters=enters, ends=ends)
        text += f" {_price(run, days, self._rates)}"
        return LatePenalty(run, days, text, not enters, kept or None, replaced or None)

    def _is_code_of(self, version: int, agent: Agent) -> bool:
        return any(one[:2] == (version, agent.sha256) for one in self._uploads)

    @cached_property
    def _uploads(self) -> list[tuple[int, str, datetime]]:
        newest_first = self.team.agents.order_by("-uploaded_at")
        return list(newest_first.values_list("version", "sha256", "uploaded_at"))

    @cached_property
    def _first_uploads(self) -> dict[str, datetime]:
        return {code: moment for _, code, moment in self._uploads}

    @cached_property
    def _rates(self) -> Rates:
        return Rates(self.team.course_id)


def penalties_of(agent: Agent) -> list[LatePenalty]:
    """Return a late-penalty message for each tournament that `agent` did or can enter late."""
    if agent.state == AgentState.REJECTED:
        return []
    entered = Entry.objects.filter(
        tournament=OuterRef("tournament"), team=agent.team_id, agent__sha256=agent.sha256
    )
    is_ending = Q(outcome="", until__lt=deadlines.earliest_open())
    extensions = (
        Extension.objects.filter(PENALISED, is_ending | Exists(entered), team=agent.team_id)
        .annotate(has_entered=Exists(entered))
        .exclude(tournament__state=TournamentState.CANCELLED)
        .select_related("tournament__course")
    )
    found, rates = [], Rates(agent.team.course_id)
    for one in extensions:
        run = one.tournament
        plays = one.has_entered or entrant_of(run, one.team_id, one).version == agent.version
        if plays and (days := days_late_with(one, agent)):
            verb = "has entered" if one.has_entered else "is about to enter"
            message = f"v{agent.version} {verb} {run}. {_price(run, days, rates)}"
            found.append(LatePenalty(run, days, message))
    return found + Statements.of(agent.team).about(agent)


def _can_play(agent: Agent, offer: Offer) -> bool:
    is_supported = not agent.native_only or offer.tournament.backend == Backend.NATIVE
    return is_supported and agent.state != AgentState.REJECTED


def _days(offer: Offer, submitted: datetime) -> int:
    return offer.deadline.days_late(submitted, offer.tournament.course.zone)


def _effect(offer: Offer, subject: str, replaced: int, *, enters: bool, ends: str = "") -> str:
    """Return a sentence such as "v3 replaces v2 in Final", where `subject` is "v3".

    `replaced` is the version that would be replaced, or 0. `ends` is the team's deadline, or "".
    """
    run = offer.tournament
    risk = ", even if its results are worse" if replaced else ""
    if not enters:
        keeps, verb = (f"keeps v{replaced} for", "replace it") if replaced else _NO_ENTRY
        until = f" until {ends}" if ends else ""
        return f"The team {keeps} {run}. {subject} can {verb}{until}{risk}."
    when = f" after {ends}" if ends else ""
    if replaced:
        return f"{subject} replaces v{replaced} in {run}{when}{risk}."
    condition = ", if the team qualifies" * offer.playing.must_qualify
    return f"{subject} enters {run}{when}{condition}."


def _approval(offer: Offer) -> str:
    return (
        f"The team keeps v{offer.kept.version} for {offer.tournament}, because its results are"
        " public. Only an instructor can let new code change the bracket."
    )


def _price(run: Tournament, days: int, rates: Rates) -> str:
    prices = rates.of(run) if days else {}
    if not prices:
        return "There is no late penalty."
    costs = {
        column: price.amount(late_penalty(price.most, days, *price.rate)[0])
        for column, price in prices.items()
    }
    return f"It is {counted(days, 'day')} late, which costs {in_columns(costs)}."
