"""The API's permission matrix: a valid request for each operation, and the roles that may send it.

The paths refer to the samples that `fill_course` returns. The tests of privacy, query counts and
generated input send these requests too.
"""

from __future__ import annotations

from datetime import timedelta

from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from pacman_engine.teams.upload.archive import TeamArchive
from tests.course_teams import SMALL_LIBRARY
from tests.tournament.permission_matrix import A, ApiEndpoint, I, M, S, T, allow
from tournament.classroom.grades.models import Override
from tournament.classroom.practice.models import Practice
from tournament.classroom.series.models import Series
from tournament.classroom.tables.table_reader import read_text
from tournament.core.database.locks import lock_rows
from tournament.domain.agents.models import Agent, Check, Team
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import HIDDEN, Entry, PlannedExtension, Tournament
from tournament.web.rosters.forms import ReviewForm

EVERYBODY, SIGNED_IN, TEAM = allow(A, S, M, I), allow(S, M, I), allow(M, T, I)
STAFF, INSTRUCTORS = allow(T, I), allow(I)

COURSE = "/courses/{courses/slug}"
OWN_TEAM = "/teams/{teams/slug}"
SUBMISSION, REPORT = "/submissions/{agents/pk}", "/agents/{agents/pk}"
CUP = "/tournaments/{tournaments/slug}"
DRAFT = "/tournaments/{tournaments/slug/edit}"
RUNNING = "/tournaments/{tournaments/slug/extensions}"
KNOCKOUT = "/tournaments/{tournaments/slug/bracket}"
LATE_WINDOW = SUBMISSION + "/late-windows/{tournaments/slug/extensions}"
MATCH = "/matches/{matches/pk}"
PRACTICE = "/practice/{practice/pk}"
GRADING = "/gradings/{gradings/pk}"
SERIES, PERSON = "/series/{series/pk}", "/people/{people/pk}"
OF_STUDENT = f"{GRADING}/overrides/students/{{person}}"
OF_TEAM = f"{GRADING}/overrides/teams/{{teams/slug}}"
STUDENT_GRADE, TEAM_GRADE = f"{GRADING}/students/{{person}}/", f"{GRADING}/teams/{{teams/team}}/"
EXTRA_TIME, IMPORT = "/instructor/extensions/", "/instructor/people/import/"
GAME = "/instructor/game/"
ROSTER = "Name,Email\nZoe Zhang,zoe@uni.example\n"
RUN_DAY = timezone.now().date() + timedelta(days=30)


def read(path, open_to, page=""):
    scope = "staff" if open_to <= STAFF else "read"
    return ApiEndpoint(path, open_to, "get", page, scope)


def write(method, path, open_to, page, **more):
    scope = "staff" if open_to <= STAFF else "submit"
    return ApiEndpoint(path, open_to, method, page, scope, **more)


def _upload(names):
    code = b"def createTeam(first, second, is_red):\n    return []\n"
    archive = TeamArchive({"myTeam.py": code}, "myTeam.py")
    return {"file": SimpleUploadedFile("team.zip", archive.to_zip())}


def _library(names):
    return {"file": SimpleUploadedFile("library.zip", SMALL_LIBRARY.to_zip())}


def _extension(names):
    deadline = (timezone.now() + timedelta(days=3)).isoformat()
    return {"team": names["teams/slug"], "deadline": deadline, "reason": "Illness"}


def _fail_check(names):
    Check.objects.filter(agent=names["agents/pk"]).update(state="failed")
    Agent.objects.filter(pk=names["agents/pk"]).update(state="checking", published=False)


def _end_practice(names):
    lock_rows(Team.objects.all())  # in the order in which the request will lock them
    lock_rows(Agent.objects.all())
    Practice.objects.update(state="done")


def _complete_draft(names):
    Tournament.objects.filter(state="draft").update(layouts=["glowworm", "meadow"])


def _hide_results(names):
    Tournament.objects.filter(slug=names["tournaments/slug"]).update(shown_until=HIDDEN)


def _with(**body):
    return lambda names: dict(body)


def _roster(names):
    course = Course.objects.get(slug=names["courses/slug"])
    form = ReviewForm.of(read_text(ROSTER))
    assert form.is_valid()
    return {"text": ROSTER, "digest": form.plan(course).digest}


def _schedule_run(names):
    lock_rows(Course.objects.all())
    Series.objects.update(also=[RUN_DAY.isoformat()], next_at=timezone.now() + timedelta(days=1))
    PlannedExtension.objects.update(day=RUN_DAY)


def _run_extension(names):
    deadline = f"{RUN_DAY + timedelta(days=2)}T12:00"
    return _extension(names) | {"day": RUN_DAY.isoformat(), "deadline": deadline}


def _disqualify(names):
    lock_rows(Tournament.objects.filter(slug=names["tournaments/slug/extensions"]))
    Entry.objects.filter(
        tournament__slug=names["tournaments/slug/extensions"], team=names["teams/team"]
    ).update(state="disqualified")


def _open_late_window(names):
    now, cup = timezone.now(), Tournament.objects.filter(slug=names["tournaments/slug/extensions"])
    lock_rows(Tournament.objects.all())
    cup.get().extensions.all().delete()
    cup.update(submissions_close_at=now - timedelta(hours=1), late_until=now + timedelta(days=1))
    lock_rows(Team.objects.all())
    Agent.objects.filter(team=names["teams/team"]).update(uploaded_at=now - timedelta(days=1))


def _override_student(names):
    lock_rows(Course.objects.all())
    Override.objects.filter(grading=names["gradings/pk"]).update(team=None, person=names["person"])


_OVERRIDE = _with(value=9, comment="Oral exam")

SITE_ENDPOINTS = [
    read("/", EVERYBODY),
    read("/me", SIGNED_IN, "/accounts/"),
    ApiEndpoint("/me/token", SIGNED_IN, "delete", "/accounts/tokens/revoke/"),
    read("/courses", EVERYBODY, "/courses/"),
]
COURSE_ENDPOINTS = [
    read(COURSE, EVERYBODY, "/"),
    read(f"{COURSE}/play-settings", EVERYBODY, "/play/"),
    read(f"{COURSE}/libraries/{{library/sha256}}", EVERYBODY, "/play/"),
    # People
    read(f"{COURSE}/people", STAFF, "/instructor/people/"),
    write(
        "post",
        f"{COURSE}/people",
        INSTRUCTORS,
        "/instructor/people/promote/",
        body=_with(account="ivy"),
    ),
    write("put", f"{PERSON}/role", INSTRUCTORS, f"{PERSON}/role/", body=_with(role="student")),
    write(
        "put",
        f"{PERSON}/team",
        STAFF,
        f"{PERSON}/team/",
        body=lambda names: {"team": names["teams/slug"]},
    ),
    write("delete", PERSON, INSTRUCTORS, f"{PERSON}/remove/"),
    write("post", f"{COURSE}/roster/preview", INSTRUCTORS, IMPORT, body=_with(text=ROSTER)),
    write("post", f"{COURSE}/roster", INSTRUCTORS, IMPORT, body=_roster),
    # Teams and submissions
    read(f"{COURSE}/teams", EVERYBODY, "/leaderboard/"),
    read(OWN_TEAM, EVERYBODY, f"{OWN_TEAM}/"),
    read(f"{COURSE}/my-team", SIGNED_IN, "/my-team/"),
    read(f"{COURSE}/submissions", SIGNED_IN, "/my-team/submissions/"),
    read(f"{COURSE}/submissions?team={{teams/slug}}", TEAM, f"{REPORT}/"),
    read(SUBMISSION, TEAM, f"{REPORT}/"),
    read(f"{SUBMISSION}/check", TEAM, f"{REPORT}/report/"),
    read(f"{SUBMISSION}/matches/1", TEAM, f"{REPORT}/matches/1/"),
    read(f"{SUBMISSION}/matches/1/replay", TEAM, f"{REPORT}/matches/1/film.json"),
    read(f"{SUBMISSION}/matches/1/logs/red", TEAM, f"{REPORT}/matches/1/notes-red.json"),
    read(f"{SUBMISSION}/source", TEAM, f"{REPORT}/source/"),
    write("post", f"{COURSE}/submissions", SIGNED_IN, "/my-team/upload/", body=_upload),
    write("post", f"{SUBMISSION}/check", TEAM, f"{REPORT}/again/", prepare=_fail_check),
    write(
        "put",
        f"{OWN_TEAM}/active-submission",
        allow(M),
        f"{REPORT}/choose/",
        body=lambda names: {"submission": names["agents/pk"]},
    ),
    # Practice
    read(f"{COURSE}/practice-options", SIGNED_IN, "/my-team/practice/"),
    read(f"{COURSE}/practice?team={{teams/slug}}", EVERYBODY, f"{OWN_TEAM}/practice/"),
    read(PRACTICE, TEAM, f"{PRACTICE}/"),
    read(f"{PRACTICE}/matches/1", TEAM, f"{PRACTICE}/1/"),
    read(f"{PRACTICE}/matches/1/replay", TEAM, f"{PRACTICE}/1/film.json"),
    read(f"{PRACTICE}/matches/1/logs/red", TEAM, f"{PRACTICE}/1/notes-red.json"),
    write("post", f"{PRACTICE}/stop", allow(M, I), f"{PRACTICE}/stop/"),
    write(
        "post",
        f"{COURSE}/practice",
        SIGNED_IN,
        "/my-team/practice/",
        body=lambda names: {"opponent": "baseline"},
        prepare=_end_practice,
    ),
    # Tournaments and results
    read(f"{COURSE}/tournaments", EVERYBODY, "/tournaments/"),
    read(f"{COURSE}/deadlines", EVERYBODY, "/tournaments/"),
    read(CUP, EVERYBODY, f"{CUP}/"),
    ApiEndpoint(DRAFT, INSTRUCTORS, page=f"{DRAFT}/edit/", is_concealed=True),
    read(f"{CUP}/standings", EVERYBODY, f"{CUP}/standings.csv"),
    read(f"{KNOCKOUT}/bracket", EVERYBODY, f"{KNOCKOUT}/bracket.csv"),
    read(f"{COURSE}/ratings", EVERYBODY, "/leaderboard/"),
    read(f"{COURSE}/matches", EVERYBODY, f"{CUP}/jobs/"),
    read(f"{COURSE}/matches?team={{teams/slug}}", EVERYBODY, f"{OWN_TEAM}/"),
    read(f"{COURSE}/matches?tournament={{tournaments/slug}}", EVERYBODY, f"{CUP}/matches.csv"),
    read(MATCH, EVERYBODY, f"{MATCH}/"),
    read(f"{MATCH}/replay", EVERYBODY, f"{MATCH}/replay.json"),
    read(f"{MATCH}/logs/red", TEAM, f"{MATCH}/notes-red.json"),
    write(
        "post",
        f"{COURSE}/tournaments",
        INSTRUCTORS,
        "/tournaments/new/",
        body=lambda names: {"name": "Summer cup"},
    ),
    write("post", f"{DRAFT}/start", INSTRUCTORS, f"{DRAFT}/start/", prepare=_complete_draft),
    write("post", f"{CUP}/publish", INSTRUCTORS, f"{CUP}/results/", prepare=_hide_results),
    write("post", f"{RUNNING}/cancel", INSTRUCTORS, f"{RUNNING}/cancel/"),
    write("delete", DRAFT, INSTRUCTORS, f"{DRAFT}/delete/"),
    write(
        "post",
        f"{RUNNING}/removals",
        INSTRUCTORS,
        f"{RUNNING}/entries/1/out/",
        body=lambda names: {"team": names["teams/slug"], "state": "disqualified"},
    ),
    write(
        "delete",
        f"{RUNNING}/removals/{{teams/slug}}",
        INSTRUCTORS,
        f"{RUNNING}/entries/1/in/",
        prepare=_disqualify,
    ),
    write(
        "put",
        f"{RUNNING}/entries/{{teams/slug}}",
        INSTRUCTORS,
        f"{RUNNING}/entries/1/restore/",
        body=_with(version=1),
    ),
    write("put", LATE_WINDOW, allow(M), f"{REPORT}/late/", prepare=_open_late_window),
    write("delete", LATE_WINDOW, allow(M), f"{REPORT}/late/", prepare=_open_late_window),
    # Series
    read(f"{COURSE}/series", INSTRUCTORS, f"{SERIES}/settings/"),
    read(SERIES, INSTRUCTORS, f"{SERIES}/settings/"),
    write(
        "post",
        f"{COURSE}/series",
        INSTRUCTORS,
        "/tournaments/new/",
        body=_with(name="League", extra_dates=[RUN_DAY.isoformat()]),
    ),
    write(
        "patch",
        SERIES,
        INSTRUCTORS,
        f"{SERIES}/edit/",
        body=_with(time="03:00", backend="wasm", layouts=["glowworm", "meadow"]),
    ),
    write("post", f"{SERIES}/end", INSTRUCTORS, f"{SERIES}/end/"),
    write("post", f"{SERIES}/publish", INSTRUCTORS, f"{SERIES}/release/"),
    # The game
    read(f"{COURSE}/game", INSTRUCTORS, GAME),
    write("patch", f"{COURSE}/game", INSTRUCTORS, GAME, body=lambda names: {"rules": "full-sight"}),
    write("post", f"{COURSE}/game/library", INSTRUCTORS, GAME, body=_library),
    write("delete", f"{COURSE}/game/library", INSTRUCTORS, GAME),
    # Extensions
    read(f"{COURSE}/accommodations", INSTRUCTORS, EXTRA_TIME),
    write(
        "post",
        f"{COURSE}/accommodations",
        INSTRUCTORS,
        EXTRA_TIME,
        body=lambda names: {"student": names["person"], "hours": 24},
    ),
    write(
        "delete",
        f"{COURSE}/accommodations/{{accommodations/number}}",
        INSTRUCTORS,
        f"{EXTRA_TIME}accommodations/{{accommodations/number}}/revoke/",
    ),
    read(f"{SERIES}/extensions", INSTRUCTORS, EXTRA_TIME),
    write(
        "post",
        f"{SERIES}/extensions",
        INSTRUCTORS,
        EXTRA_TIME,
        body=_run_extension,
        prepare=_schedule_run,
    ),
    write(
        "delete",
        f"{SERIES}/extensions/{RUN_DAY}/{{teams/slug}}",
        INSTRUCTORS,
        f"{EXTRA_TIME}planned/{{planned/number}}/revoke/",
        prepare=_schedule_run,
    ),
    read(f"{RUNNING}/extensions", INSTRUCTORS, f"{RUNNING}/teams/"),
    write("post", f"{RUNNING}/extensions", INSTRUCTORS, f"{RUNNING}/teams/", body=_extension),
    write(
        "delete",
        f"{RUNNING}/extensions/{{teams/slug}}",
        INSTRUCTORS,
        f"{EXTRA_TIME}{{extensions/number}}/revoke/",
    ),
    # Grades
    read(f"{COURSE}/my-grades", SIGNED_IN, "/my-team/grades/"),
    read(f"{COURSE}/gradebook", STAFF, "/instructor/gradebook/"),
    read(f"{COURSE}/gradings", STAFF, "/instructor/gradebook/"),
    read(f"{GRADING}/overrides", STAFF, f"{GRADING}/"),
    write("put", OF_STUDENT, STAFF, STUDENT_GRADE, body=_OVERRIDE),
    write("delete", OF_STUDENT, STAFF, STUDENT_GRADE, prepare=_override_student),
    write("put", OF_TEAM, STAFF, TEAM_GRADE, body=_OVERRIDE),
    write("delete", OF_TEAM, STAFF, TEAM_GRADE),
    write(
        "post",
        f"{COURSE}/manual-columns",
        INSTRUCTORS,
        "/instructor/gradebook/columns/new/",
        body=_with(name="Report", out_of=20),
    ),
    write(
        "put",
        f"{COURSE}/weights",
        INSTRUCTORS,
        "/instructor/gradebook/weights/",
        body=lambda names: {"weights": {str(names["gradings/pk"]): 2}},
    ),
    write(
        "post",
        f"{SERIES}/gradings",
        INSTRUCTORS,
        f"{SERIES}/grades/",
        body=_with(name="League"),
        prepare=_schedule_run,
    ),
    read(GRADING, STAFF, f"{GRADING}/"),
    read(f"{GRADING}/grades", STAFF, f"{GRADING}/grades.csv"),
    write(
        "post",
        f"{CUP}/gradings",
        INSTRUCTORS,
        f"{CUP}/grades/",
        body=lambda names: {"name": "Second project"},
    ),
    write(
        "post",
        f"{GRADING}/publish",
        INSTRUCTORS,
        f"{GRADING}/publish/",
        body=lambda names: {"confirm": True},
    ),
]
ENDPOINTS = SITE_ENDPOINTS + COURSE_ENDPOINTS


def readable_urls(samples):
    """Return the URLs of all GET requests."""
    return [one.url(samples) for one in ENDPOINTS if one.method == "get"]
