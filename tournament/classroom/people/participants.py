"""Correcting who took part for a team in a tournament that has started."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from django.db.models import QuerySet
from django.utils import timezone

from tournament.classroom.grades import calculated
from tournament.core.database.locks import lock_rows
from tournament.core.database.transactions import atomically
from tournament.core.errors import Refusal
from tournament.core.sentences import (
    mention,
)
from tournament.domain.accounts.models import User
from tournament.domain.agents.enrolled_people import people
from tournament.domain.agents.models import Team
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import CourseRole, Enrolment
from tournament.domain.tournaments import audit
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.models import Entry, Participant, Tournament


@dataclass(frozen=True)
class Outcome:
    """The result of correcting a team's participants.

    `changed` has the corrected tournaments, and `skipped` the runs in which nobody was added.
    """

    changed: list[Tournament]
    skipped: list[Tournament]


def later_runs(tournament: Tournament) -> QuerySet[Tournament]:
    """Return the later runs of the tournament's series that have started, oldest first."""
    if tournament.series_id is None or tournament.night is None:
        return Tournament.objects.none()
    later = Tournament.objects.filter(series=tournament.series_id, night__gt=tournament.night)
    return later.exclude(started_at=None).order_by("night")


def students(course: int) -> QuerySet[Enrolment]:
    """Return the people who can be added to a team's participants."""
    return people(course).filter(role=CourseRole.STUDENT)


def correct(
    *,
    entry: Entry,
    add: Enrolment | None = None,
    remove: Collection[int] = (),
    in_later_runs: bool = False,
    actor: User,
) -> Outcome:
    """Add a student to an entry's participants, and remove the users with the IDs in `remove`.

    A student who took part for another team is moved. With `in_later_runs`, the correction is
    repeated in the later runs of the series. The student is not added to a run in which the team
    did not play, or in which they took part for a third team.
    """

    def change() -> Outcome:
        course = lock(entry.tournament.course_id)
        if entry.team.is_baseline:
            raise Refusal(f"{entry.team} is a baseline, so it cannot have participants.")
        if add and not students(course.pk).filter(pk=add.pk, user=add.user_id).exists():
            raise Refusal(f"Nothing was changed, because {add} is not a student in this course.")
        runs = [entry.tournament, *(later_runs(entry.tournament) if in_later_runs else ())]
        lock_rows(Tournament.objects.filter(pk__in=[run.pk for run in runs]))
        entries = Entry.objects.filter(tournament__in=runs, team=entry.team_id)
        by_run = {one.tournament_id: one for one in entries.select_related("team")}
        known = course.enrolments.filter(user__in=remove).select_related("user")
        names = {one.user_id: str(one) for one in known}
        taken_part = Participant.objects.filter(
            entry__tournament__in=runs, user=add.user_id if add else 0
        ).select_related("entry__team")
        before = {one.entry.tournament_id: one for one in taken_part}
        origin = before.get(entry.tournament_id)
        expected_teams = {entry.team_id, origin.entry.team_id if origin else None}
        outcome = Outcome([], [])
        for run in runs:
            target, old = by_run.get(run.pk), before.get(run.pk)
            sentences = _remove(target, remove, names) if target else []
            if add and (target is None or (old and old.entry.team_id not in expected_teams)):
                outcome.skipped.append(run)
            elif add and target:
                sentences += _add(target, add, old)
            for sentence in sentences:
                audit.record(
                    tournament=run, actor=actor, action=Action.PARTICIPANTS, sentence=sentence
                )
            if sentences:
                outcome.changed.append(run)
        calculated.enqueue(course.pk)
        return outcome

    return atomically(change)


def assign(
    *,
    person: Enrolment,
    tournament: Tournament,
    team: Team | None,
    in_later_runs: bool,
    actor: User,
) -> Outcome:
    """Make the person count for `team` in the tournament, or for no team if `team` is None."""
    entries = tournament.entries.select_related("team")
    if team is None:
        entry = entries.filter(participants__user=person.user_id).first()
        if entry is None:
            raise Refusal(
                f"Nothing was changed, because {person} did not take part in {tournament}."
            )
        return correct(
            entry=entry, remove=[person.user_id], in_later_runs=in_later_runs, actor=actor
        )
    entry = entries.filter(team=team).first()
    if entry is None:
        raise Refusal(f"Nothing was changed, because {team} did not play in {tournament}.")
    return correct(entry=entry, add=person, in_later_runs=in_later_runs, actor=actor)


def _remove(entry: Entry, users: Collection[int], names: dict[int, str]) -> list[str]:
    rows = entry.participants.filter(user__in=users)
    removed = [mention(one.user, name=names.get(one.user_id, "")) for one in rows]
    rows.delete()
    team = mention(entry.team)
    return ["Removed " + name + " from the participants of " + team + "." for name in removed]


def _add(entry: Entry, person: Enrolment, old: Participant | None) -> list[str]:
    name, team = mention(person.user, name=str(person)), mention(entry.team)
    if old is None:
        entry.participants.create(user_id=person.user_id, joined_at=timezone.now())
        return ["Added " + name + " to the participants of " + team + "."]
    if old.entry_id == entry.pk:
        return []
    Participant.objects.filter(pk=old.pk).update(entry=entry, is_lead=False)
    origin = " from the participants of " + mention(old.team)
    return ["Moved " + name + origin + " to those of " + team + "."]
