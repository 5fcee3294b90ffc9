"""Erasing a deleted person's names, and reasons given about them, from logs and notifications."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from typing import Any

from django.db.models import F, Q, QuerySet

from tournament.core.old_sentences import Reader
from tournament.core.sentences import Part, about, subject_key
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import CourseEvent, Team
from tournament.domain.courses.models import Enrolment
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.models import AuditEvent, Entry, Extension
from tournament.results.notices.models import Notice
from tournament.volunteers.models import ProjectEvent


class Erasure:
    """Erases one user from logs and notifications, in separate steps to respect the lock order.

    Create it before renaming anything, because it searches plain-text entries for the old names.
    """

    def __init__(self, user: User, teams: Mapping[Team, str], person: str) -> None:
        """`person` replaces the user's name, and `teams` maps teams to their replacement names."""
        hosts = list(user.hosts.exclude(domain_name=""))
        self._user = user
        self._courses = {team.course_id for team in teams}
        self._courses.update(user.enrolments.values_list("course", flat=True))
        self._new_names = {
            subject_key(user): person,
            **{subject_key(team): name for team, name in teams.items()},
            **{subject_key(host): f"host {host.pk}" for host in user.hosts.all()},
        }
        everyone = [*Team.objects.filter(course__in=self._courses), *teams]
        team_names = {team.name: subject_key(team) for team in everyone}
        self._teams = Reader(team_names)
        self._people = Reader(team_names | dict(_person_names(user, self._courses)))
        self._hosts = Reader({host.domain_name: subject_key(host) for host in hosts})
        self._reasons = dict(_old_reasons(user, list(teams)))

    def from_project_log(self) -> None:
        events = ProjectEvent.objects.filter(host__user=self._user)
        self._erase(events, lambda event: self._hosts.parts(event.sentence))

    def from_activity_logs(self) -> None:
        events = AuditEvent.objects.annotate(course_id=F("tournament__course"))
        self._erase(events, self._old_event)
        self._erase(CourseEvent.objects.filter(course__in=self._courses), self._old_course_event)

    def from_notices(self) -> None:
        notices = Notice.objects.filter(course__in=self._courses)
        self._erase(notices, lambda notice: self._teams.parts(notice.sentence))

    def _erase(self, rows: QuerySet[Any], read_old: Callable[[Any], list[Part]]) -> None:
        for row in (about(rows, self._new_names) | rows.filter(parts__isnull=True)).order_by("pk"):
            row.rewrite(read_old(row) if row.parts is None else row.stored_parts(), self._replace)

    def _replace(self, part: Part) -> Part:
        key = next((key for key in part.subjects if key in self._new_names), None)
        return part if key is None else Part("" if part.is_reason else self._new_names[key])

    def _old_event(self, event: Any) -> list[Part]:
        if event.action == Action.REQUEUE:
            return self._hosts.parts(event.sentence) if " had computed " in event.sentence else []
        if event.course_id not in self._courses:
            return []
        reader = self._people if event.action == Action.PARTICIPANTS else self._teams
        return reader.parts(event.sentence, self._reasons.get(event.pk))

    def _old_course_event(self, event: CourseEvent) -> list[Part]:
        is_merge = event.sentence.startswith("Merged the ")
        return self._people.parts(event.sentence) if is_merge else []


def _person_names(user: User, courses: set[int]) -> Iterator[tuple[str, str]]:
    """Yield (name, user's `subject_key`) for everyone in the courses, with `user` last."""
    for other in Enrolment.objects.filter(course__in=courses).select_related("user"):
        yield str(other), subject_key(other.user)
    for person in user.enrolments.all():
        names = [str(person), user.username, person.email, person.login, person.number]
        for merge in person.merges.all():
            names += [str(merge), merge.email, merge.login, merge.number]
        yield from ((name, subject_key(user)) for name in names)


def _old_reasons(user: User, teams: list[Team]) -> Iterator[tuple[int, str]]:
    """Yield (log entry ID, team's `subject_key`) for plain-text entries that may quote a reason.

    Entries are found through disputes, extensions and other rows, as teams may have been renamed.
    """
    for team in teams:
        events = AuditEvent.objects.filter(tournament__course=team.course_id, parts__isnull=True)
        told = Notice.objects.filter(user=user, key__regex=r"^event-[0-9]+$")
        keys = [key.removeprefix("event-") for key in told.values_list("key", flat=True)]
        own = Q(actor=user) & (Q(job__first__team=team) | Q(job__second__team=team))
        found = Q(action=Action.DISPUTE) & own
        if team.members.filter(pk=user.pk).exists():
            since = team.memberships.get(user=user).joined_at
            found |= Q(pk__in=keys, at__gte=since)
        for model in (Extension, Entry):
            given = model.objects.filter(team=team).exclude(reason="")
            for tournament, reason in given.values_list("tournament", "reason"):
                found |= Q(tournament=tournament, sentence__endswith=f": {reason}")
        yield from (
            (pk, subject_key(team)) for pk in events.filter(found).values_list("pk", flat=True)
        )
