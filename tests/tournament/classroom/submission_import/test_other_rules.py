"""Tests for the review page's notice about engines with other rules."""

from django.urls import reverse

from tests.pacman_engine.teams.engine_samples import CAPTURE, FULL_SIGHT_AGENTS
from tests.tournament.classroom.submission_import.import_helpers import Review, code, zipped
from tournament.domain.courses.models import FIRST
from tournament.domain.games.selectors import game_of
from tournament.pipeline.games import change_game

FINDING = "2 of 3 submissions contain an engine with full sight."


def download():
    files = {f"{team}/myTeam.py": code(team) for team in ("Owls", "Foxes", "Herons")}
    for team in ("Owls", "Foxes"):
        files |= {f"{team}/capture.py": CAPTURE, f"{team}/captureAgents.py": FULL_SIGHT_AGENTS}
    return zipped(files)


def test_other_rules_are_suggested_until_the_course_plays_them(staff):
    review = Review(staff, download())
    assert review.page.text.count(FINDING) == 1
    assert f'“Full sight” in the <a href="{reverse("games:settings")}">' in review.page.text
    assert game_of(FIRST).rules == "modern"
    change_game(FIRST, None, rules="full-sight", length=1200, limits={}, layouts=[])
    assert FINDING not in staff.get(review.url).text
