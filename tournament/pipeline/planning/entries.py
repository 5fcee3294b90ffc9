"""Recording which teams and students take part in a tournament."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from tournament.domain.agents.models import Membership
from tournament.domain.tournaments.models import Entry, Participant, Tournament
from tournament.domain.tournaments.states import EntryState
from tournament.pipeline.planning.start_plan import Plan

BATCH_SIZE = 200


def create_entries(tournament: Tournament, plan: Plan, groups: dict[int, int]) -> list[Entry]:
    """Create the entries. An unranked team gets one too, so that it can be ranked afterwards.

    A knockout has no such entries, because no team can join its bracket.
    """
    entries = [
        Entry(team=agent.team, agent=agent, group=groups.get(agent.team_id, 0))
        for agent in plan.agents
    ]
    entries += [
        Entry(team=one.team, agent_id=one.unranked.pk, state=EntryState.UNRANKED)
        for one in plan.entrants
        if one.unranked and not tournament.is_knockout
    ]
    for number, entry in enumerate(entries, 1):
        entry.tournament, entry.number = tournament, number
        entry.has_earned_seed = entry.team_id in plan.seeding.ranked
    Entry.objects.bulk_create(entries)
    # MySQL does not return primary keys from a bulk insert.
    has_keys = all(entry.pk for entry in entries)
    return entries if has_keys else list(tournament.entries.order_by("number"))


def record_participants(entries: Iterable[Entry], joined_after: datetime | None = None) -> None:
    """Record the teams' current members as participants, unaffected by later membership changes.

    A user who is already a participant is skipped, so nobody can take part twice by moving to a
    team that enters late. Members who joined before `joined_after` are skipped too, because staff
    may have removed them from the participants.
    """
    by_team = {entry.team_id: entry for entry in entries}
    tournaments = {entry.tournament_id for entry in by_team.values()}
    entered = Participant.objects.filter(entry__tournament__in=tournaments).values("user")
    members = Membership.objects.filter(team__in=by_team).exclude(user__in=entered).order_by("user")
    if joined_after:
        members = members.filter(joined_at__gte=joined_after)
    Participant.objects.bulk_create(
        (
            Participant(
                entry=by_team[member.team_id],
                user_id=member.user_id,
                is_lead=member.is_lead,
                joined_at=member.joined_at,
            )
            for member in members
        ),
        batch_size=BATCH_SIZE,
    )
