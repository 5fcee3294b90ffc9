"""Every address of tournaments and of what belongs to them, walked as everybody."""

from __future__ import annotations

import pytest

from tests.tournament.factories import finish
from tests.tournament.permission_matrix import A, I, M, S, Stop, T, to, trespass, unwalked, walk
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.domain.permissions import Audience

pytestmark = pytest.mark.django_db
NO_PICTURE = "0" * 64

HERE = "/tournaments/{slug}/"
GRADING = "/gradings/{grading}/"
OPEN = (
    *("/tournaments/", HERE, f"{HERE}live/", f"{HERE}live/standings/", f"{HERE}live/cross-table/"),
    *(f"{HERE}cross-table/", f"{HERE}jobs/", f"{HERE}statistics/", f"{HERE}standings.csv"),
    *("/jobs/{job}/", "/jobs/{job}/live/", "/jobs/{job}/film/"),
    *("/leaderboard/", "/leaderboard/statistics/", "/leaderboard/compare/"),
    *(f"/gifs/{NO_PICTURE}.gif", f"/gifs/{NO_PICTURE}.png"),
    *("/matches/{match}/", "/matches/{match}/film.json", "/matches/{match}/replay.json"),
    "/matches/{match}/proof.json",
)
TAUGHT = ("/tournaments/new/", *(f"{HERE}{page}/" for page in ("live/waits", "edit")))
READ = ("audit/", "people.csv", "sources.zip", "similar/", "similar/1-2/")
DONE = (
    *(f"{HERE}pause/", f"{HERE}entries/1/out/", f"{HERE}entries/1/in/"),
    *("/jobs/{job}/requeue/", "/jobs/{job}/drop/", "/jobs/{job}/count/"),
    *("/matches/{match}/picture/", f"{HERE}publish/"),
)
WALK = [
    *(Stop(path, to(A, S, M, I)) for path in OPEN),
    *(Stop(path, to(I)) for path in TAUGHT),
    *(Stop(HERE + page, to(T, I)) for page in READ),
    *(Stop(path, to(I), "post") for path in DONE),
    *(Stop(f"{HERE}{page}/", to(I)) for page in ("settings", "extensions", "grades")),
    *(Stop(f"{HERE}{act}/", to(I), "post") for act in ("results", "extensions/1/withdraw")),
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
def test_the_walk(audience, names, people):
    assert walk(WALK, names, audience, people[audience]) == []


def test_owning_another_course_opens_nothing(names, robotics, ida, client_of):
    assert trespass(WALK, names, client_of(ida)) == []


def test_every_address_is_walked():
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
