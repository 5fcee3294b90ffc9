"""Derives what earlier releases did not record. No grade's value or explanation changes."""

from collections import defaultdict
from datetime import date, datetime
from typing import Any

from django.db import migrations

KEPT = "Your earlier result was kept"


def outline_of(text: str | None, is_series: bool) -> str:
    words = []
    for number, line in enumerate(text.split("\n") if text else []):
        first, stop, _ = line.partition(". ")
        kind, summary = "part", len(first + stop[:1]) if number == 0 or not is_series else 0
        if " override: " in line:
            kind, summary = "whole", len(line)
        elif line.startswith(("Runs that do not count", KEPT)):
            kind, summary = "whole", 0
        elif line.startswith("Run of "):
            kind = "run"
        words.append(f"{kind}:{len(line)}:{summary}")
    return " ".join(words)


def was_provisional(grade: Any, grading: Any, runs: list[Any]) -> bool:
    """A kept grade names the runs of its own release, so only the time of the last one counts."""
    released_at = grade.published_at or grading.published_at
    if any(not run.finished_at or (released_at and run.finished_at > released_at) for run in runs):
        return True
    is_complete = grade.runs is None or all(run.pk in grade.runs for run in runs)
    return not is_complete and KEPT not in grade.reason


def describe_grades(apps: Any, schema_editor: Any) -> None:
    tournaments = apps.get_model("tournaments", "Tournament").objects.exclude(state="cancelled")
    for grading in apps.get_model("grades", "Grading").objects.all():
        is_series = grading.series_id is not None
        days = (grading.first_day or date.min, grading.last_day or date.max)
        runs = list(tournaments.filter(series=grading.series_id or 0, night__range=days))
        grades, calculated = list(grading.grades.all()), list(grading.calculated.all())
        for one in (*grades, *calculated):
            one.outline = outline_of(one.reason, is_series)
        for one in grades:
            one.base_outline = outline_of(one.base_reason, is_series)
            has_result = one.base_reason != ""
            one.is_provisional = has_result and was_provisional(one, grading, runs)
        grading.grades.bulk_update(grades, ["outline", "base_outline", "is_provisional"], 100)
        grading.calculated.bulk_update(calculated, ["outline"], 100)
        released = {
            one.person_id: one.reason if one.base_reason is None else one.base_reason
            for one in grades
            if KEPT not in one.reason
        }
        kept = {one.person_id for one in grades} - released.keys()
        if any(
            released.get(one.person_id) != one.reason
            for one in calculated
            if one.person_id not in kept
        ):
            mark_as_unreleased(grading)


def mark_as_unreleased(grading: Any) -> None:
    """Earlier releases looked for some changes in the activity log, instead of setting this."""
    if grading.published_at:
        grading.has_unpublished_changes = True
        grading.save(update_fields=["has_unpublished_changes"])


def given_at(apps: Any, override: Any) -> datetime:
    """Return when a team's override was first saved. Later corrections move `changed_at`."""
    links = apps.get_model("grades", "OverrideEvent").objects.filter(
        grading=override.grading_id, team=override.team_id
    )
    first = override.changed_at
    for at, sentence in links.order_by("-event").values_list("event__at", "event__sentence"):
        if "removed (was: " in sentence:
            break
        first = min(first, at)
    return first


class History:
    """What a course's rows still say about who was in which team. Old memberships are deleted."""

    def __init__(self, apps: Any, course: int) -> None:
        enrolled = apps.get_model("courses", "Enrolment").objects.filter(course=course)
        self.students = list(enrolled.filter(role="student").select_related("user"))
        current = apps.get_model("agents", "Membership").objects.filter(course=course)
        self.memberships = {one.user_id: one for one in current.select_related("team")}
        entered = apps.get_model("tournaments", "Participant").objects
        fields = ("user", "joined_at", "entry__tournament__started_at", "entry__team")
        self.played = defaultdict(list)
        for user, *row in entered.filter(entry__team__course=course).values_list(*fields):
            self.played[user].append(row)

    def team_at(self, person: Any, moment: datetime) -> int | None:
        now = self.memberships.get(person.user_id)
        if now and now.joined_at <= moment:
            return now.team_id
        earlier = [row for row in self.played[person.user_id] if row[0] <= moment and row[1]]
        _, last_seen, team = max(earlier, default=(None, None, None))
        if team and (now or last_seen >= moment):
            return team
        # Claiming a roster entry renews the date of its membership.
        if now and person.on_roster:
            is_as_listed = person.roster_team.casefold() == now.team.name.casefold()
            if is_as_listed or person.user.date_joined > moment:
                return now.team_id
        return None

    def joined_after(self, person: Any, team: int, moment: datetime) -> bool:
        now = self.memberships.get(person.user_id)
        return bool(now and now.team_id == team and self.team_at(person, moment) != team)


def members_of(apps: Any, grading: Any, history: History) -> dict[int, int]:
    """Return the ID of each student's team override, by enrolment ID."""
    overrides = {one.team_id: one for one in grading.overrides.exclude(team=None).order_by("pk")}
    moments = {team: given_at(apps, one) for team, one in overrides.items()}
    graded = dict(grading.calculated.exclude(entry=None).values_list("person", "entry__team"))
    with_results = set(graded.values())
    released = dict(grading.grades.values_list("person", "team"))
    found = {}
    for person in history.students:
        team = graded.get(person.pk)
        if team is None:
            known = released.get(person.pk)
            is_known = known in moments and not history.joined_after(person, known, moments[known])
            then = (one for one, at in moments.items() if history.team_at(person, at) == one)
            team = (
                known if is_known else next((one for one in then if one not in with_results), None)
            )
        if team in overrides:
            found[person.pk] = overrides[team].pk
    return found


def record_members(apps: Any, schema_editor: Any) -> None:
    member = apps.get_model("grades", "OverrideMember")
    member.objects.all().delete()  # left by an interrupted attempt
    gradings = apps.get_model("grades", "Grading").objects.filter(overrides__team__isnull=False)
    histories = {}
    for grading in gradings.distinct():
        if grading.course_id not in histories:
            histories[grading.course_id] = History(apps, grading.course_id)
        members = members_of(apps, grading, histories[grading.course_id])
        rows = (
            member(grading=grading, override_id=pk, person_id=who) for who, pk in members.items()
        )
        member.objects.bulk_create(rows, 200)
        teams = dict(grading.overrides.values_list("pk", "team"))
        released = (
            grading.grades.filter(entry=None).exclude(team=None).values_list("person", "team")
        )
        if any(teams.get(members.get(person)) != team for person, team in released):
            mark_as_unreleased(grading)


class Migration(migrations.Migration):
    dependencies = [
        ("agents", "0016_trial_level"),
        ("grades", "0007_provisional_grades_and_members"),
        ("tournaments", "0021_knockout"),
    ]

    operations = [
        migrations.RunPython(describe_grades, migrations.RunPython.noop),
        migrations.RunPython(record_members, migrations.RunPython.noop),
    ]
