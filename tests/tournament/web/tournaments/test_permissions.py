"""Permission matrix tests that request every tournament-related URL as every role."""

from __future__ import annotations

import pytest

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import finish_job
from tests.tournament.permission_matrix import (
    A,
    Endpoint,
    I,
    M,
    S,
    T,
    access_violations,
    allow,
    cross_course_violations,
    uncovered_patterns,
)
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.domain.permissions import Audience

pytestmark = pytest.mark.django_db
UNKNOWN_GIF_HASH = "0" * 64

TOURNAMENT = "/tournaments/{slug}/"
SERIES = "/series/{series}/"
CELL = "season/2027-01-01/{team}/"
GRADING = "/gradings/{grading}/"
PUBLIC_PAGES = (
    *(
        "/tournaments/",
        TOURNAMENT,
        f"{TOURNAMENT}live/",
        f"{TOURNAMENT}live/feed/",
        f"{TOURNAMENT}live/standings/",
        f"{TOURNAMENT}live/cross-table/",
    ),
    *(
        f"{TOURNAMENT}cross-table/",
        f"{TOURNAMENT}jobs/",
        f"{TOURNAMENT}statistics/",
        f"{TOURNAMENT}standings.csv",
    ),
    *("/jobs/{job}/", "/jobs/{job}/live/", "/jobs/{job}/film/"),
    *("/leaderboard/", "/leaderboard/statistics/", "/leaderboard/compare/", "/leaderboard.csv"),
    *(f"/gifs/{UNKNOWN_GIF_HASH}.gif", f"/gifs/{UNKNOWN_GIF_HASH}.png"),
    *("/matches/{match}/", "/matches/{match}/film.json", "/matches/{match}/replay.json"),
    "/matches/{match}/proof.json",
)
INSTRUCTOR_PAGES = (
    "/tournaments/new/",
    *(f"{TOURNAMENT}{page}/" for page in ("live/waits", "edit", "projector")),
)
STAFF_PAGES = ("audit/", "people.csv", "report.zip", "sources.zip", "similar/", "similar/1-2/")
INSTRUCTOR_ACTIONS = (
    *(f"{TOURNAMENT}pause/", f"{TOURNAMENT}entries/1/out/", f"{TOURNAMENT}entries/1/in/"),
    f"{TOURNAMENT}entries/1/restore/",
    *("/jobs/{job}/requeue/", "/jobs/{job}/drop/", "/jobs/{job}/count/"),
    *("/matches/{match}/picture/", f"{TOURNAMENT}publish/", f"{TOURNAMENT}projector/reveal/"),
)
WALK = [
    *(Endpoint(path, allow(A, S, M, I)) for path in PUBLIC_PAGES),
    *(Endpoint(path, allow(I)) for path in INSTRUCTOR_PAGES),
    *(Endpoint(TOURNAMENT + page, allow(T, I)) for page in STAFF_PAGES),
    Endpoint(f"{TOURNAMENT}live/staff-feed/", allow(T, I)),
    *(Endpoint(f"{TOURNAMENT}similar/{page}/", allow(T, I)) for page in ("progress", "1/abc")),
    *(
        Endpoint(f"{TOURNAMENT}similar/{action}/", allow(T, I), "post")
        for action in ("1-2/mark", "1/abc/mark", "starter-code")
    ),
    *(Endpoint("/instructor/references/", allow(T, I), method) for method in ("get", "post")),
    *(
        Endpoint(f"{TOURNAMENT}similar/groups/abc/{page}", allow(T, I), method)
        for page, method in (("", "get"), ("mark/", "post"), ("unmark/", "post"))
    ),
    *(Endpoint(path, allow(I), "post") for path in INSTRUCTOR_ACTIONS),
    *(Endpoint(f"{TOURNAMENT}{page}/", allow(I)) for page in ("settings", "extensions", "grades")),
    Endpoint(f"{TOURNAMENT}results/", allow(I), "post"),
    Endpoint(f"{SERIES}edit/", allow(I)),
    *(Endpoint(SERIES + page, allow(*Audience)) for page in ("season/", "statistics/", CELL)),
    Endpoint(SERIES + CELL, allow(I), "post"),
    *(Endpoint(f"{SERIES}season/2027-01-01/", allow(I), method) for method in ("get", "post")),
    Endpoint(SERIES, allow(T, I)),
    Endpoint(f"{SERIES}settings/", allow(I)),
    *(
        Endpoint(page, allow(I), method)
        for page in (f"{TOURNAMENT}teams/", f"{TOURNAMENT}release/", f"{SERIES}release/")
        for method in ("get", "post")
    ),
    *(Endpoint(f"{TOURNAMENT}delete/", allow(I), method) for method in ("get", "post")),
    *(Endpoint("/instructor/extensions/", allow(I), method) for method in ("get", "post")),
    *(
        Endpoint(f"/instructor/extensions/{act}/", allow(I), "post")
        for act in ("1/revoke", "1/penalty", "planned/1/revoke", "accommodations/1/revoke")
    ),
    Endpoint("/series/{series}/end/", allow(I), "post"),
    Endpoint("/series/{series}/delete/", allow(I), "post"),
    Endpoint(f"{TOURNAMENT}entries/1/participants/", allow(I)),
    Endpoint(f"{TOURNAMENT}entries/1/participants/", allow(I), "post"),
    Endpoint("/calendar.ics", allow(A, S, M, I)),
    *(Endpoint(f"/my-team/{page}/", allow(S, M, I)) for page in ("notices", "grades")),
    Endpoint("/my-team/notices/read/", allow(S, M, I), "post"),
    Endpoint("/unsubscribe/abc/", allow(A, S, M, I), "post"),
    Endpoint("/instructor/emails/", allow(T, I)),
    *(Endpoint(f"/instructor/emails/{act}/", allow(T, I), "post") for act in ("send", "dismiss")),
    Endpoint("/matches/{other}/contest/", allow(M, I), "post"),
    Endpoint("/matches/{match}/contest/live/", allow(S, M, I)),
    Endpoint("/matches/{match}/ruling/", allow(I), "post"),
    Endpoint("/instructor/grades/new/?copy={grading}", allow(I)),
    *(Endpoint("/series/{series}/grades/", allow(I), method) for method in ("get", "post")),
    *(
        Endpoint(f"/instructor/gradebook{page}", allow(T, I))
        for page in ("/", "/fill/", "/sent/", ".csv", ".xlsx")
    ),
    *(
        Endpoint(path, allow(I), method)
        for path in (
            "/instructor/gradebook/weights/",
            "/instructor/gradebook/columns/new/",
            "/instructor/gradebook/send/",
            GRADING + "column/",
            GRADING + "send/",
        )
        for method in ("get", "post")
    ),
    *(Endpoint(GRADING + page, allow(T, I)) for page in ("", "fill/", "grades.csv", "grades.xlsx")),
    *(Endpoint(GRADING + act, allow(I), "post") for act in ("edit/", "publish/", "remove/")),
    Endpoint(GRADING + "publish/", allow(I)),
    Endpoint(GRADING + "sent/", allow(T, I)),
    *(
        Endpoint(GRADING + page, allow(T, I), method)
        for page in ("students/1/", "teams/1/")
        for method in ("get", "post")
    ),
    Endpoint("/matches/{match}/notes-{side}.json", allow(M, T, I)),
    Endpoint("/matches/{match}/debug/{side}/", allow(M, T, I)),
]


@pytest.fixture
def names(job, bobs_team):
    match = job.matches.first()
    side = "red" if match.red.team == bobs_team else "blue"
    cup = job.tournament
    without_eve = next(
        j for j in cup.jobs.all() if j != job and bobs_team in (j.first.team, j.second.team)
    )
    return {
        "slug": cup.slug,
        "job": job.pk,
        "match": match.pk,
        "side": side,
        "team": bobs_team.pk,
        "other": finish_job(without_eve).matches.first().pk,
        "series": Series.objects.create(course=cup.course, at="02:00").pk,
        "grading": Grading.objects.create(tournament=cup, parts=parts_of(points=1)).pk,
    }


@pytest.mark.parametrize("audience", list(Audience))
def test_permission_matrix(audience, names, people):
    assert access_violations(WALK, names, audience, people[audience]) == []


def test_the_owner_of_another_course_has_no_access(names, robotics, ida, client_of):
    assert cross_course_violations(WALK, names, client_of(ida)) == []


def test_the_permission_matrix_covers_every_url():
    names = {
        "slug": "cup",
        "job": 1,
        "match": 1,
        "side": "red",
        "other": 1,
        "series": 1,
        "team": 1,
        "grading": 1,
    }
    apps = ("tournaments", "standings", "replays", "similarity", "series", "notices", "contests")
    assert uncovered_patterns(WALK, *apps, "extensions", "grades", **names) == []
