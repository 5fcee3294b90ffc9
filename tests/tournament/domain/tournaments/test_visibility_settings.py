"""Tests for the conversion between the visibility settings and their stored fields."""

from datetime import UTC, datetime, timedelta

import pytest
from django.core.exceptions import ValidationError
from django.utils import timezone

from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.domain.tournaments.visibility_settings import (
    current_fields,
    default_results,
    visibility_fields,
    visibility_settings,
)

EARLIER, NOW, LATER = (datetime(2026, 3, day, tzinfo=UTC) for day in (1, 2, 3))
TICK = timedelta(microseconds=1)
PUBLIC = {"shown_until": None, "public_at": None}


@pytest.fixture(autouse=True)
def _clock(monkeypatch):
    monkeypatch.setattr(timezone, "now", lambda: NOW)


@pytest.mark.parametrize(
    ("results", "frozen_at", "public_at", "until"),
    [
        ("public", None, None, None),
        ("hidden", None, None, HIDDEN),
        ("hidden", None, NOW + TICK, HIDDEN),
        ("frozen", LATER, LATER + TICK, LATER),
    ],
)
def test_settings_are_read_as_they_were_stored(results, frozen_at, public_at, until):
    given = {"results": results, "frozen_at": frozen_at, "public_at": public_at}
    fields = {"shown_until": until, "public_at": public_at}
    assert visibility_fields(given, {}) == current_fields(Tournament(**fields)) == fields
    assert visibility_settings(Tournament(**fields)) == given


def test_the_settings_are_public_from_the_time_of_the_release():
    due = Tournament(shown_until=EARLIER, public_at=NOW)
    assert current_fields(due) == PUBLIC
    assert visibility_settings(due) == visibility_settings(Tournament())


def test_public_results_ignore_both_times():
    assert visibility_fields({"frozen_at": LATER, "public_at": EARLIER}, {}) == PUBLIC


@pytest.mark.parametrize(("frozen_at", "public_at"), [(EARLIER, NOW), (LATER, LATER)])
def test_a_release_must_be_in_the_future_and_after_the_freeze(frozen_at, public_at):
    with pytest.raises(ValidationError) as error:
        visibility_fields({"results": "frozen", "frozen_at": frozen_at, "public_at": public_at}, {})
    assert list(error.value.message_dict) == ["public_at"]


def test_a_freeze_defaults_to_now_and_keeps_its_seconds_while_its_minute_is_unchanged():
    before = EARLIER + timedelta(seconds=30.5)
    for posted, stored in ((None, NOW), (EARLIER, before), (LATER, LATER)):
        given = {"results": "frozen", "frozen_at": posted}
        assert visibility_fields(given, {"frozen_at": before})["shown_until"] == stored


def test_only_a_knockout_is_hidden_by_default():
    assert [default_results(one) for one in ("knockout", "round-robin")] == ["hidden", "public"]


def test_a_stored_tournament_stays_hidden_while_its_release_waits():
    fields = {"shown_until": HIDDEN, "public_at": EARLIER}
    assert current_fields(Tournament(pk=1, **fields)) == fields


@pytest.mark.parametrize("minute", [EARLIER, NOW])
def test_an_edit_may_keep_the_time_of_a_waiting_release_but_not_choose_another_past_one(minute):
    waiting = {"public_at": minute + timedelta(seconds=30)}
    given = {"results": "hidden", "public_at": minute}
    assert visibility_fields(given, waiting) == {"shown_until": HIDDEN, **waiting}
    with pytest.raises(ValidationError):
        visibility_fields(given | {"public_at": minute - timedelta(minutes=1)}, waiting)


def test_a_release_that_is_not_due_must_still_follow_the_freeze():
    given = {"results": "frozen", "frozen_at": LATER, "public_at": LATER}
    with pytest.raises(ValidationError):
        visibility_fields(given, {"public_at": LATER})
