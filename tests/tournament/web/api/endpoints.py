"""The API's permission matrix: a valid request for each operation, and the roles that may send it.

The paths refer to the samples that `fill_course` returns. The tests of privacy, query counts and
generated input send these requests too.
"""

from __future__ import annotations

from datetime import timedelta

from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from pacman_engine.teams.upload.archive import TeamArchive
from tests.tournament.permission_matrix import A, ApiEndpoint, I, M, S, T, allow
from tournament.classroom.practice.models import Practice
from tournament.core.database.locks import lock_rows
from tournament.domain.agents.models import Agent, Check, Team
from tournament.domain.tournaments.models import HIDDEN, Tournament

EVERYBODY, SIGNED_IN, TEAM = allow(A, S, M, I), allow(S, M, I), allow(M, T, I)
STAFF, INSTRUCTORS = allow(T, I), allow(I)

COURSE = "/courses/{courses/slug}"
OWN_TEAM = "/teams/{teams/slug}"
SUBMISSION, REPORT = "/submissions/{agents/pk}", "/agents/{agents/pk}"
CUP = "/tournaments/{tournaments/slug}"
DRAFT = "/tournaments/{tournaments/slug/edit}"
RUNNING = "/tournaments/{tournaments/slug/extensions}"
MATCH = "/matches/{matches/pk}"
PRACTICE = "/practice/{practice/pk}"
GRADING = "/gradings/{gradings/pk}"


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


SITE_ENDPOINTS = [
    read("/", EVERYBODY),
    read("/me", SIGNED_IN, "/accounts/"),
    ApiEndpoint("/me/token", SIGNED_IN, "delete", "/accounts/tokens/revoke/"),
    read("/courses", EVERYBODY, "/courses/"),
]
COURSE_ENDPOINTS = [
    read(COURSE, EVERYBODY, "/"),
    read(f"{COURSE}/play-settings", EVERYBODY, "/play/"),
    # Teams and submissions
    read(f"{COURSE}/teams", EVERYBODY, "/leaderboard/"),
    read(OWN_TEAM, EVERYBODY, f"{OWN_TEAM}/"),
    read(f"{COURSE}/my-team", SIGNED_IN, "/my-team/"),
    read(f"{COURSE}/submissions", SIGNED_IN, "/my-team/submissions/"),
    read(f"{COURSE}/submissions?team={{teams/slug}}", TEAM, f"{REPORT}/"),
    read(SUBMISSION, TEAM, f"{REPORT}/"),
    read(f"{SUBMISSION}/check", TEAM, f"{REPORT}/report/"),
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
    # Extensions
    read(f"{RUNNING}/extensions", INSTRUCTORS, f"{RUNNING}/extensions/"),
    write("post", f"{RUNNING}/extensions", INSTRUCTORS, f"{RUNNING}/extensions/", body=_extension),
    write(
        "delete",
        f"{RUNNING}/extensions/{{teams/slug}}",
        INSTRUCTORS,
        f"{RUNNING}/extensions/{{extensions/number}}/withdraw/",
    ),
    # Grades
    read(f"{COURSE}/my-grades", SIGNED_IN, "/my-team/grades/"),
    read(f"{COURSE}/gradebook", STAFF, "/instructor/gradebook/"),
    read(f"{COURSE}/gradings", STAFF, "/instructor/grades/"),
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
