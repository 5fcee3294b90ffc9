"""Creating and editing draft tournaments, which have not started yet."""

from __future__ import annotations

import secrets
from collections.abc import Iterable, Mapping
from typing import Any

from django.conf import settings
from django.db import transaction

from pacman_engine.teams.limits import TimeLimits
from tournament.core.sentences import (
    mention,
)
from tournament.domain.accounts.models import User
from tournament.domain.accounts.names import same_name_key, unique_slug
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import AnyCourse, DeletedTournament, key_of
from tournament.domain.games.comparison import GameFields
from tournament.domain.games.selectors import game_of
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.deadline_rule import hours_after
from tournament.domain.tournaments.models import GRANTED, Extension, PlannedExtension, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.pipeline.errors import NotADraft
from tournament.pipeline.planning import accommodations
from tournament.pipeline.planning.extra_hours import follow_deadline
from tournament.pipeline.submissions import window_use
from tournament.results.notices.moved_deadlines import Move, announce, deadlines_of


def create_tournament(
    *,
    course: AnyCourse,
    name: str,
    actor: User | None,
    teams: Iterable[Team] = (),
    **fields: Any,
) -> Tournament:
    """Create a draft tournament.

    Without `teams`, every team that has a ready submission at the start takes part. The remaining
    keyword arguments are `Tournament` fields. `backend` defaults to the backend that this site
    checks uploads with. `secret` defaults to a random value, so nobody can predict the seeds before
    the tournament ends. The rules, length, limits and layouts default to the course's game.
    """
    teams = list(teams)
    fields.setdefault("backend", settings.SANDBOX)
    fields.setdefault("secret", secrets.token_hex(32))
    fields |= vars(GameFields.of(game_of(course), fields.get("layouts")).replaced(fields))
    fields["limits"] = TimeLimits.parse(fields["limits"]).document()
    tournament = Tournament(
        course_id=key_of(course),
        name=name,
        name_key=same_name_key(name),
        created_by=actor,
        all_ready=not teams,
        **fields,
    )
    with transaction.atomic():
        taken = {*RESERVED_SLUGS, *Tournament.objects.order_by().values_list("slug", flat=True)}
        taken.update(DeletedTournament.objects.values_list("slug", flat=True))
        tournament.slug = unique_slug(name, taken, "tournament", 80)
        tournament.full_clean()
        tournament.save()
        tournament.teams.set(teams)
        record(
            tournament=tournament, actor=actor, action=Action.CREATE, sentence=f"Created {name}."
        )
        _adopt_planned_extensions(tournament, teams)
        accommodations.apply(tournament)
        window_use.reschedule(tournament)
    return tournament


def _adopt_planned_extensions(tournament: Tournament, teams: list[Team]) -> None:
    """Move the extensions that were granted in advance for a run of a series to its draft."""
    closes = tournament.submissions_close_at
    if tournament.night is None or closes is None:
        return
    planned = PlannedExtension.objects.filter(series=tournament.series_id, day=tournament.night)
    planned = planned.exclude(team__in=tournament.extensions.filter(GRANTED).values("team"))
    for one in planned.filter(team__in=teams) if teams else planned:
        row = tournament.extensions.filter(team=one.team).first()
        row = row or Extension(tournament=tournament, team=one.team)
        until = hours_after(closes, one.hours, tournament.course.zone) if one.hours else one.until
        row.set_deadlines(until, row.accommodated_until)
        row.hours, row.reason, row.is_penalised = one.hours, one.reason, one.is_penalised
        row.counts_for_all = one.counts_for_all or one.team.is_baseline
        row.save()
        message = mention(one.team) + " has extra time that was given in advance."
        record(tournament=tournament, action=Action.EXTEND, sentence=message)
        one.delete()


@transaction.atomic
def update_draft(*, tournament: Tournament, actor: User | None, **settings: Any) -> list[str]:
    """Save a draft's settings, notify teams whose deadline moves, and return warnings for staff."""
    before = deadlines_of(Tournament.objects.select_for_update().get(pk=tournament.pk))
    draft = save_draft(tournament=tournament, actor=actor, **settings)
    return announce(draft.course, [Move(before, deadlines_of(draft))])


def save_draft(
    *,
    tournament: Tournament,
    actor: User | None,
    name: str,
    teams: Iterable[Team] = (),
    **fields: Any,
) -> Tournament:
    """Update a draft and its extra time. The caller must `announce` moved deadlines afterwards.

    Call this in a transaction. Raise NotADraft if the tournament has started or was cancelled.
    """
    teams = list(teams)
    draft = Tournament.objects.select_for_update().get(pk=tournament.pk)
    if draft.state != TournamentState.DRAFT:
        raise NotADraft("This tournament is no longer a draft, so it cannot be edited.")
    closes, day = draft.submissions_close_at, draft.night
    for field, value in _changes(name, teams, fields).items():
        setattr(draft, field, value)
    draft.full_clean()
    draft.save()
    draft.teams.set(teams)
    record(tournament=draft, actor=actor, action=Action.EDIT, sentence="Edited the draft.")
    if draft.night != day:
        _adopt_planned_extensions(draft, teams)
    if draft.submissions_close_at != closes:
        follow_deadline(draft)
    else:
        accommodations.apply(draft)
        window_use.reschedule(draft)
    return draft


def _changes(name: str, teams: list[Team], fields: Mapping[str, Any]) -> dict[str, Any]:
    named = {"name": name, "name_key": same_name_key(name)}
    return {**fields, **named, "all_ready": not teams}


RESERVED_SLUGS = frozenset({"new", "live"})
