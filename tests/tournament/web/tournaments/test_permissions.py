"""Permission matrix tests that request every tournament-related URL as every role."""

from __future__ import annotations

import pytest

from tests.tournament.factories import finish
from tests.tournament.permission_matrix import A, I, M, S, Stop, T, to, trespass, unwalked, walk
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.domain.permissions import Audience

pytestmark = pytest.mark.django_db
UNKNOWN_GIF_HASH = "0" * 64

TOURNAMENT = "/tournaments/{slug}/"
GRADING = "/gradings/{grading}/"
PUBLIC_PAGES = (
    *(
        "/tournaments/",
        TOURNAMENT,
        f"{TOURNAMENT}live/",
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
    *("/leaderboard/", "/leaderboard/statistics/", "/leaderboard/compare/"),
    *(f"/gifs/{UNKNOWN_GIF_HASH}.gif", f"/gifs/{UNKNOWN_GIF_HASH}.png"),
    *("/matches/{match}/", "/matches/{match}/film.json", "/matches/{match}/replay.json"),
    "/matches/{match}/proof.json",
)
INSTRUCTOR_PAGES = (
    "/tournaments/new/",
    *(f"{TOURNAMENT}{page}/" for page in ("live/waits", "edit")),
)
STAFF_PAGES = ("audit/", "people.csv", "sources.zip", "similar/", "similar/1-2/")
INSTRUCTOR_ACTIONS = (
    *(f"{TOURNAMENT}pause/", f"{TOURNAMENT}entries/1/out/", f"{TOURNAMENT}entries/1/in/"),
    *("/jobs/{job}/requeue/", "/jobs/{job}/drop/", "/jobs/{job}/count/"),
    *("/matches/{match}/picture/", f"{TOURNAMENT}publish/"),
)
WALK = [
    *(Stop(path, to(A, S, M, I)) for path in PUBLIC_PAGES),
    *(Stop(path, to(I)) for path in INSTRUCTOR_PAGES),
    *(Stop(TOURNAMENT + page, to(T, I)) for page in STAFF_PAGES),
    *(Stop(path, to(I), "post") for path in INSTRUCTOR_ACTIONS),
    *(Stop(f"{TOURNAMENT}{page}/", to(I)) for page in ("settings", "extensions", "grades")),
    *(Stop(f"{TOURNAMENT}{act}/", to(I), "post") for act in ("results", "extensions/1/withdraw")),
    *(Stop(f"/series/{page}/", to(I)) for page in ("new", "{series}", "{series}/edit")),
    Stop("/series/{series}/end/", to(I), "post"),
    Stop("/calendar.ics", to(A, S, M, I)),
    *(Stop(f"/my-team/{page}/", to(S, M, I)) for page in ("notices", "grades")),
    Stop("/my-team/notices/read/", to(S, M, I), "post"),
    Stop("/unsubscribe/abc/", to(A, S, M, I), "post"),
    Stop("/instructor/emails/", to(T, I)),
    *(Stop(f"/instructor/emails/{act}/", to(T, I), "post") for act in ("send", "dismiss")),
    Stop("/matches/{other}/contest/", to(M, I), "post"),
    Stop("/matches/{match}/contest/live/", to(S, M, I)),
    Stop("/matches/{match}/ruling/", to(I), "post"),
    Stop("/instructor/grades/", to(T, I)),
    *(Stop(GRADING + page, to(T, I)) for page in ("", "fill/", "grades.csv", "grades.xlsx")),
    *(Stop(GRADING + act, to(I), "post") for act in ("edit/", "publish/", "remove/")),
    Stop("/matches/{match}/notes-{side}.json", to(M, T, I)),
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
        "other": finish(without_eve).matches.first().pk,
        "series": Series.objects.create(course=cup.course, at="02:00").pk,
        "grading": Grading.objects.create(tournament=cup, for_points=1).pk,
    }


@pytest.mark.parametrize("audience", list(Audience))
def test_permission_matrix(audience, names, people):
    assert walk(WALK, names, audience, people[audience]) == []


def test_the_owner_of_another_course_has_no_access(names, robotics, ida, client_of):
    assert trespass(WALK, names, client_of(ida)) == []


def test_the_permission_matrix_covers_every_url():
    names = {
        "slug": "cup",
        "job": 1,
        "match": 1,
        "side": "red",
        "other": 1,
        "series": 1,
        "grading": 1,
    }
    apps = ("tournaments", "standings", "replays", "similarity", "series", "notices", "contests")
    assert unwalked(WALK, *apps, "grades", **names) == []
