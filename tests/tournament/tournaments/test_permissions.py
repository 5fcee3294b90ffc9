"""Every address of tournaments, standings and replays, walked as everybody."""

from __future__ import annotations

import pytest

from tests.tournament.walking import A, I, M, S, Stop, T, to, trespass, unwalked, walk
from tournament.accounts.permissions import Audience

pytestmark = pytest.mark.django_db
NO_PICTURE = "0" * 64

HERE = "/tournaments/{slug}/"
OPEN = (
    *("/tournaments/", HERE, f"{HERE}live/", f"{HERE}live/standings/", f"{HERE}live/cross-table/"),
    *(f"{HERE}cross-table/", f"{HERE}jobs/", f"{HERE}statistics/", f"{HERE}standings.csv"),
    *("/jobs/{job}/", "/jobs/{job}/live/", "/jobs/{job}/film/"),
    *("/leaderboard/", "/leaderboard/statistics/"),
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
    Stop(f"{HERE}settings/", to(I)),
    Stop("/matches/{match}/notes-{side}.json", to(M, T, I)),
]


@pytest.fixture
def names(job, bobs_team):
    match = job.matches.first()
    side = "red" if match.red.team == bobs_team else "blue"
    return {"slug": job.tournament.slug, "job": job.pk, "match": match.pk, "side": side}


@pytest.mark.parametrize("audience", list(Audience))
def test_the_walk(audience, names, people):
    assert walk(WALK, names, audience, people[audience]) == []


def test_owning_another_course_opens_nothing(names, robotics, ida, client_of):
    assert trespass(WALK, names, client_of(ida)) == []


def test_every_address_is_walked():
    names = {"slug": "cup", "job": 1, "match": 1, "side": "red"}
    assert unwalked(WALK, "tournaments", "standings", "replays", "similarity", **names) == []
