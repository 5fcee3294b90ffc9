"""Queries for released grades, and for how they differ from the currently calculated grades."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from functools import cache
from itertools import chain

from django.db.models import Case, Q, TextField, When
from django.db.models.functions import Cast

from tournament.classroom.disputes.selectors import open_disputes
from tournament.core.database.folding import fold
from tournament.core.plurals import counted
from tournament.domain.agents.enrolled_people import borrowed_addresses
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Course, Enrolment
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.late_code import late_code_in
from tournament.domain.tournaments.models import AuditEvent, Job, Tournament
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.domain.tournaments.visibility import withholding
from tournament.results.exports.rows import Columns, Rows

from . import calculated, disqualifications, overrides
from .calculation import graded_tournaments, is_public, runs_revealed_by, source_tournaments
from .comparison import unreleased
from .comparison.preview import Change, Preview
from .grading_texts import missing_baselines
from .models import Grade, Grading
from .rules import Mark

PROVISIONAL_WARNING = (
    "These grades are provisional. They follow the results, up or down, until you release them"
    " after the last result."
)
_EXTRA_TIME, _LATE_WINDOW = "extra time has not ended", "a late submission is waiting to play"
_GRADE_CHANGING_ACTIONS = (
    Action.RULING,
    Action.ANNUL,
    Action.RESTORE,
    Action.REQUEUE,
    Action.LATE_ENTRY,
    Action.REINSTATE,
    Action.PARTICIPANTS,
    Action.WITHDRAW,
    Action.PENALTY,
    Action.DISQUALIFY,
)


@dataclass(frozen=True)
class TeamIssue:
    """Something unresolved that could still change one team's grades."""

    team: Team
    label: str
    blocks: bool = False  # the team's grades cannot be published
    postpones: bool = False  # the team's grades are published only on request

    def __str__(self) -> str:
        return f"{self.team}: {self.label}."


@dataclass
class Group:
    """The grades that are released together: those of a team, or of students without a team."""

    key: str
    team: Team | None
    issues: list[TeamIssue]
    rows: list[Change] = field(default_factory=list)

    @property
    def is_blocked(self) -> bool:
        return any(issue.blocks for issue in self.issues)

    @property
    def is_suggested(self) -> bool:
        return not any(issue.blocks or issue.postpones for issue in self.issues)

    @property
    def changes(self) -> int:
        return sum(row.is_changed for row in self.rows)


def published(grading: Grading) -> list[Grade]:
    grades = grading.grades.select_related("person__user", "entry__team", "team")
    return list(grades.order_by("pk"))


def preview_of(
    grading: Grading, grades: list[Grade] | None = None, *, with_users: bool = True
) -> Preview:
    """Compare the released grades with `grades`, which default to the stored calculation.

    Pass `with_users=False` to skip loading the students' accounts if only a few names are needed.
    """
    current = None if grades is None else calculated.Calculation(grades, False)
    if current is None and not calculated.is_current(grading):
        current = calculated.load(grading)
    rows = unreleased.rows(grading, current.grades if current else None, with_users=with_users)
    return Preview(rows, current is not None and current.is_pending)


def causes_of_changes(grading: Grading) -> list[AuditEvent]:
    """Return the events that may explain why the grades differ from the released ones."""
    if not (grading.published_at and grading.has_unpublished_changes):
        return []
    events = AuditEvent.objects.filter(
        action__in=_GRADE_CHANGING_ACTIONS,
        at__gt=grading.published_at,
        tournament__course=grading.course_id,
    )
    if not events.exists():  # saves loading the runs
        return []
    return list(events.filter(tournament__in=graded_tournaments(grading)))


def preview_for(grading: Grading, target: Enrolment | Team) -> Preview:
    """Return the release preview for one student, or for the students graded with one team."""
    is_team = isinstance(target, Team)
    members = grading.override_members.filter(override__team=target.pk).values_list("person")
    own = {pk for (pk,) in members} if is_team else {target.pk}
    if not calculated.is_current(grading):
        whole = preview_of(grading)
        rows, is_pending = whole.rows, whole.is_pending
    else:
        keys = own.union(_linked_to(grading, target)) if isinstance(target, Team) else own
        rows, is_pending = unreleased.rows(grading, only=keys, with_users=True), False
        rows.sort(key=lambda row: row.person.pk)
    return Preview([row for row in rows if row.person.pk in own or row.team == target], is_pending)


def _linked_to(grading: Grading, team: Team) -> list[int]:
    """Return the IDs of the enrolments that are, were or may be graded with a team."""
    released = grading.grades.filter(Q(team=team) | Q(entry__team=team)).values("person")
    results = grading.calculated.filter(entry__team=team).values("person")
    linked = Q(pk__in=released) | Q(pk__in=results) | Q(user__in=team.members.all())
    return list(
        Enrolment.objects.filter(linked, course=team.course_id).values_list("pk", flat=True)
    )


def publication_blocker(grading: Grading) -> str:
    """Return the reason why none of the grades can be released now, or "" if there is none."""
    sources = graded_tournaments(grading)
    for tournament in sources:
        if tournament.state != TournamentState.FINISHED:
            return f"{tournament} has not finished."
    for tournament in sources:
        if not is_public(grading, tournament):
            return f"The results of {tournament} are not public, and grades would reveal them."
    return missing_baselines.blocker(grading, sources)


def hidden_runs_note(grading: Grading) -> str:
    hidden = set(source_tournaments(grading)) - set(graded_tournaments(grading))
    if not hidden:
        return ""
    return f"The grades leave out {counted(len(hidden), 'run')} whose results are not public yet."


def grade_warnings(
    course: int, grades: Sequence[Grade] | Mapping[int, Mark], grading: Grading | None = None
) -> list[str]:
    """Return warnings for staff who release, export or send a grading's grades, or the total."""
    by_person = grades if isinstance(grades, Mapping) else {one.person_id: one for one in grades}
    found = [disqualifications.new_warning(course, by_person, grading)]
    provisional = [pk for pk, one in by_person.items() if one.is_provisional]
    if provisional and Enrolment.objects.filter(pk__in=provisional, has_left=False).exists():
        found.append(PROVISIONAL_WARNING)
    return list(filter(None, found))


def team_issues(grading: Grading) -> list[TeamIssue]:
    """Return the teams' undecided pairings, open extensions and open disputes."""
    sources = graded_tournaments(grading)
    graded = list(filter(grading.is_for, sources))
    undecided = Job.objects.filter(tournament__in=sources, state=JobState.UNDECIDED)
    extended = [one for late in late_code_in(graded).values() for one in late.waiting]
    disputes = open_disputes().filter(job__tournament__in=graded).exclude(team=None)
    waiting = list(chain(*undecided.values_list("first__team", "second__team")))
    late = {one.team: _EXTRA_TIME if one.is_personal else _LATE_WINDOW for one in extended}
    disputing = list(disputes.values_list("team", flat=True))
    teams = Team.objects.in_bulk({*waiting, *late, *disputing})
    issues = [
        *(
            TeamIssue(teams[pk], "a pairing needs a decision", blocks=True)
            for pk in waiting
            if not teams[pk].is_baseline
        ),
        *(TeamIssue(teams[pk], label, postpones=True) for pk, label in late.items()),
        *(TeamIssue(teams[pk], "open dispute") for pk in disputing),
    ]
    return list(dict.fromkeys(issues))


def groups_of(preview: Preview, issues: list[TeamIssue]) -> list[Group]:
    """Group the preview's rows by team. Teams with an issue come first, teamless students last."""
    by_team: defaultdict[Team | None, list[TeamIssue]] = defaultdict(list)
    for issue in issues:
        by_team[issue.team].append(issue)
    groups: dict[str, Group] = {}
    for row in preview.rows:
        if row.group not in groups:
            groups[row.group] = Group(row.group, row.team, by_team[row.team])
        groups[row.group].rows.append(row)
    return sorted(
        groups.values(), key=lambda one: (not one.issues, not one.team, fold(str(one.team)))
    )


def export_warning(grading: Grading, preview: Preview, *, released: bool) -> str:
    """Return what a file with the current or the `released` grades leaves out, or ""."""
    sentences = [] if released else [hidden_runs_note(grading)]
    left_out = len(preview.unpublished)
    if released and left_out:
        sentences.append(f"The file leaves out {counted(left_out, 'unreleased grade')}.")
    if released and len(preview.changes) > left_out:
        sentences.append(
            "The file contains the grades as they were released. Later changes are not included."
        )
    if kept := sum(1 for row in preview.kept if row.old):
        sentences.append(f"It has {counted(kept, 'grade')} that a recalculation would lower.")
    return " ".join(filter(None, sentences))


def visible_grades(grading: Grading) -> list[Grade]:
    """Return the released grades, except those that would reveal hidden results."""
    withheld = hidden(grading.course_id)
    return [one for one in published(grading) if (grading.pk, one.person_id) not in withheld]


def export_rows(grading: Grading, *, released: bool = False) -> Rows[Grade]:
    """Return a download's rows, with the current grades or only the `released` ones.

    Writes nothing, as downloads use a read-only snapshot.
    """
    preview = preview_of(grading, calculated.read(grading))
    changed = set() if released else {row.person.pk for row in preview.changes}
    kept = {row.person.pk for row in preview.kept}
    disqualified = disqualifications.of_course(grading.course_id)
    borrowed = borrowed_addresses(grading.course_id)
    grades = visible_grades(grading) if released else preview.grades
    columns: Columns[Grade] = {
        "full_name": lambda one: str(one.person),
        "email": lambda one: "" if one.person_id in borrowed else one.person.address,
        "login": lambda one: one.person.login,
        "number": lambda one: one.person.number,
        "team": lambda one: one.entry.team.name if one.entry else one.team.name if one.team else "",
        "grade": lambda one: overrides.EXCUSED if one.is_excused else float(one.value),
        "out_of": lambda one: float(one.most),
        "reason": lambda one: one.reason.replace("\n", " "),
        "kept": lambda one: one.person_id in kept,
        "provisional": lambda one: one.is_provisional,
        "sanctions": lambda one: disqualifications.describe(disqualified.get(one.person_id, [])),
        "released": lambda one: one.person_id not in changed,
    }
    return Rows(columns, grades)


def own_grades(user: int, course: Course) -> list[Grade]:
    """Return a student's released grades, except those that would reveal hidden results."""
    found = Grade.objects.filter(person__user=user, person__course=course).order_by("-grading")
    grades = list(found.select_related("grading__tournament", "entry__team", "entry__tournament"))
    withheld = _withheld(course.pk) if grades else {}
    return [
        one
        for one in grades
        if not _reveals(one, one.entry.tournament_id if one.entry else None, withheld)
    ]


def hidden(course: int) -> set[tuple[int, int]]:
    """Return (grading ID, enrolment ID) for each grade that would reveal hidden results."""
    if not (withheld := _withheld(course)):
        return set()
    series = set(withheld.values()) - {None}
    affected = Q(grading__tournament__in=withheld) | Q(entry__tournament__in=withheld)
    affected |= Q(grading__series__in=series) | Q(grading__tournament__series__in=series)
    gradings = Grading.objects.filter(course=course).select_related("tournament").in_bulk()

    @cache  # the grades of one release have the same runs
    def reveals(grading: int, played: int | None, used: str | None, at: datetime | None) -> bool:
        grade = Grade(grading=gradings[grading], runs=json.loads(used or "null"), published_at=at)
        return _reveals(grade, played, withheld)

    release = (Cast("runs", TextField()), Case(When(runs__isnull=True, then="published_at")))
    rows = Grade.objects.filter(affected, grading__in=list(gradings)).values_list(
        "grading", "person", "entry__tournament", *release
    )
    return {(grading, person) for grading, person, *facts in rows if reveals(grading, *facts)}


def _withheld(course: int) -> dict[int, int | None]:
    """Map the ID of each tournament with hidden results to its series' ID, if it is in a series."""
    runs = Tournament.objects.filter(withholding(), course=course).order_by()
    return dict(runs.values_list("pk", "series"))


def _reveals(grade: Grade, played: int | None, withheld: Mapping[int, int | None]) -> bool:
    """Return True if the grade uses hidden results. `played` is the tournament it was earned in."""
    grading = grade.grading
    if grading.tournament_id in withheld or played in withheld:
        return True
    last = grading.tournament
    series = last.series_id if last and grading.nights > 1 else grading.series_id
    hidden = {run for run, own in withheld.items() if series and own == series}
    return bool(hidden and hidden.intersection(runs_revealed_by(grade, grading)))
