"""Tests for what the page, the API and the service ask before they release grades."""

import pytest

from tests.tournament.classroom.grades.publishing import override, page_of, publish, release
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import make_baselines, play_to_completion
from tests.tournament.web.api.clients import api_client, problem_of
from tests.tournament.web.api.test_tournament_management import post
from tournament.classroom.grades.models import Grading
from tournament.core.obstacles import Unconfirmed, keys_of, unconfirmed

ASKED = (409, "confirmation-required")


@pytest.fixture
def cup(rivals):
    """A column with marks for two baselines, of which only the first played."""
    played, absent = make_baselines(2)
    absent.retired = True
    absent.save()
    tournament = started_tournament([*rivals, played])
    play_to_completion()
    marks = {played.pk: 5, absent.pk: 10}
    return Grading.objects.create(
        tournament=tournament, name="Cup", parts=parts_of(thresholds=marks)
    )


def test_marks_that_nobody_could_earn_stop_every_way_to_release(cup, ada, bob, client_of):
    staff, path = client_of(ada), f"/gradings/{cup.pk}/publish"
    with pytest.raises(Unconfirmed) as stopped:
        release(cup, ada)
    (obstacle,) = stopped.value.obstacles
    assert problem_of(post(api_client(ada), path)) == ASKED
    assert not publish(staff, cup)
    for page in (f"{path}/", page_of(cup, bob)):
        assert f'value="{obstacle.key}"' in staff.get(page).text
    assert publish(staff, cup, confirm=obstacle.key)


def test_a_confirmation_covers_only_the_baseline_that_it_named(cup, ada):
    with pytest.raises(Unconfirmed) as first:
        release(cup, ada)
    (later,) = make_baselines(1, "Later")
    cup.parts = parts_of(thresholds=cup.threshold_marks | {later.pk: 20})
    cup.save()
    with pytest.raises(Unconfirmed) as second:
        release(cup, ada)
    (new,) = unconfirmed(second.value.obstacles, keys_of(first.value.obstacles).split())
    assert later.name in new.cause


def test_only_a_script_must_confirm_changes_to_released_grades(cup, ada, bob, eve, client_of):
    played, _ = cup.threshold_marks
    Grading.objects.update(parts=parts_of(thresholds={played: 5}))
    staff, api, path = client_of(ada), api_client(ada), f"/gradings/{cup.pk}/publish"
    assert post(api, path).status_code == post(api, path).status_code == 200
    override(staff, cup, bob, 3)
    refused = post(api, path)
    assert (problem_of(refused), "bob" in refused.text, "eve (" in refused.text) == (
        ASKED,
        True,
        False,
    )
    assert ("1 published grade:" in refused.text, "to 3" in refused.text) == (True, True)
    assert publish(staff, cup)["bob"] == 3
    override(staff, cup, bob, 4)
    assert post(api, path, confirm=True).json()["changed"] == 1
