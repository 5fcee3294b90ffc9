"""The schemas of the practice endpoints, and the conversion of practice runs to them."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime

from django.http import HttpRequest
from ninja import Field, Schema
from pydantic import ConfigDict, field_validator

from pacman_engine.teams.faults import Side
from tournament.classroom.practice import models, opponents, selectors
from tournament.domain.permissions import Resource, allowed, is_member
from tournament.web.practice.match_views import stored_logs

from .pagination import PageQuery
from .schemas import TeamReference, absolute_url


class PracticeQuery(PageQuery):
    team: str = Field(
        "",
        pattern=r"^[-a-zA-Z0-9_]*$",
        max_length=200,
        description="A team's slug. The default is your team, and the list is empty without one.",
    )


class PracticeRequest(Schema):
    model_config = ConfigDict(extra="forbid")

    opponent: str | int = Field(description="The `key` of an opponent in the practice options.")
    submission: int | None = Field(
        None, description="The ID of a submission. The default is your latest accepted one."
    )
    layouts: list[str] | None = Field(
        None, max_length=1_000, description="Layout names. The default is the first two options."
    )
    make_public: bool = Field(False, description="Publish the matches if the other team agrees.")

    @field_validator("layouts")
    @classmethod
    def _without_repeats(cls, names: list[str] | None) -> list[str] | None:
        return names and list(dict.fromkeys(names))


class PracticeSubmission(Schema):
    id: int
    version: int


class PracticeOpponent(Schema):
    key: str = Field(description="The value for `opponent` in a request.")
    name: str
    group: str = Field(description="A heading, such as `Course baselines` or `Sample teams`.")


class PracticeOptions(Schema):
    submissions: list[PracticeSubmission] = Field(description="The latest comes first.")
    opponents: list[PracticeOpponent]
    layouts: list[str]
    matches_left: int = Field(description="The number of matches that you can request now.")
    matches_per_day: int = Field(description="The limit for any 24 hours. 0 turns practice off.")


class PracticeRun(Schema):
    """A team's request for practice matches, or for a comparison of two of its submissions."""

    id: int
    url: str
    title: str
    team: TeamReference = Field(description="The team that requested the run.")
    version: int = Field(description="The version of the team's submission.")
    compared_with: int | None = Field(description="The older version, in a comparison.")
    state: models.PracticeState = Field(description="`waiting` until the last match has ended.")
    played: int = Field(description="The number of matches played so far.")
    outcome: str = Field(description="The result, or the reason why the run ended early, or empty.")
    is_public: bool
    created_at: datetime


class PracticeMatch(Schema):
    """A practice match, from the point of view of the team that requested it."""

    number: int
    url: str
    version: int = Field(description="The version of the team's submission.")
    opponent: str
    layout: str
    side: Side = Field(description="The team's side.")
    lead: int = Field(description="The team's lead over its opponent. It is negative for a loss.")
    forfeited: bool
    opponent_forfeited: bool
    has_replay: bool = Field(description="False once the replay and logs have been removed.")
    own_sides: list[Side] = Field(description="The sides on which your team played.")
    readable_logs: list[Side] = Field(description="The sides whose logs you can read.")


class PracticeDetail(PracticeRun):
    rules: str
    length: int = Field(description="The move limit of each match.")
    planned: int = Field(description="The number of matches. A comparison may need fewer.")
    queue_position: int | None = Field(description="1 for the first run, or null after the end.")
    matches: list[PracticeMatch] = Field(description="The matches played so far.")


def describe_runs(practices: Iterable[models.Practice]) -> list[PracticeRun]:
    return [
        PracticeRun(
            id=one.pk,
            url=absolute_url(one.get_absolute_url()),
            title=title,
            team=TeamReference.from_orm(one.agent.team),
            version=one.agent.version,
            compared_with=one.old.version if one.old else None,
            state=models.PracticeState(one.state),
            played=one.played,
            outcome=one.outcome,
            is_public=one.is_public,
            created_at=one.created_at,
        )
        for one, title in selectors.with_titles(practices)
    ]


def describe_detail(request: HttpRequest, practice: models.Practice) -> PracticeDetail:
    return PracticeDetail(
        **dict(describe_runs([practice])[0]),
        rules=practice.conditions["rules"],
        length=practice.conditions["length"],
        planned=practice.planned,
        queue_position=selectors.queue_status(practice).place if practice.is_open else None,
        matches=describe_matches(request, practice, list(practice.matches.all())),
    )


def describe_matches(
    request: HttpRequest, practice: models.Practice, matches: Sequence[models.PracticeMatch]
) -> list[PracticeMatch]:
    known = opponents.by_key(practice.opponents)
    has_replay = not practice.pruned_after_days
    return [
        PracticeMatch(
            number=match.number,
            url=absolute_url(match.get_absolute_url()),
            version=agent.version,
            opponent=str(known[practice.opponents[setup.opponent]]),
            layout=practice.boards[setup.board][0],
            side=setup.side,
            lead=match.score,
            forfeited=match.forfeited,
            opponent_forfeited=match.opponent_forfeited,
            has_replay=has_replay,
            own_sides=[side for side, log in logs.items() if is_member(request.user, log.team)],
            readable_logs=[
                side
                for side, log in logs.items()
                if has_replay and allowed(request.user, Resource.LOGS, log.team)
            ],
        )
        for match in matches
        for agent, setup in (practice.match_at(match.number - 1),)
        for logs in (stored_logs(match, setup.side),)
    ]
