"""Tests for the removal of the trial matches of replaced submissions."""

from datetime import timedelta

import pytest
from django.utils import timezone

from tests.pacman_engine.trials.trial_results import finished_trial, trial_after
from tests.tournament.pipeline.submissions.upload_factories import (
    complete_check,
    ready_agent,
    store_trial,
    upload_agent,
)
from tournament.classroom import retention
from tournament.core.files import store
from tournament.domain.agents.models import Choice, Trial
from tournament.pipeline.trial_matches.tasks import store_match_files
from tournament.processes.pruning import sweep

pytestmark = [pytest.mark.django_db, pytest.mark.database]
PERIOD = timedelta(days=30)


@pytest.fixture
def old(bobs_team, bob, settings, clock):
    settings.RETENTION_DAYS = PERIOD.days
    report = finished_trial("W W W")
    report["matches"] = [
        {**one, **store_match_files(one, {"red": one})} for one in report["matches"]
    ]
    agent = store_trial(ready_agent(bobs_team, bob), report)
    Trial.objects.update(finished_at=timezone.now())
    clock.shift(2 * PERIOD)
    return agent


def prune():
    return retention.apply(timezone.now())


def test_the_files_go_a_period_after_the_replacement_and_the_level_stays(
    old, bobs_team, bob, clock, client_of
):
    ready_agent(bobs_team, bob)
    clock.shift(PERIOD - timedelta(hours=1))
    assert not prune()
    clock.shift(timedelta(hours=2))
    matches, preview = old.trial.report["matches"], retention.expired(timezone.now())
    files = {name for one in matches for name in (one["replay"], one["logs"]["red"])}
    assert (preview.trial_matches, set(preview.references)) == (len(matches), files)
    assert str(sweep.prune(grace=timedelta(0)).expired) == str(preview)
    assert not files & store.names()
    assert not prune()
    client = client_of(bob)
    page = client.get(old.get_absolute_url()).text
    assert "v1 beats 3 of 8" in page
    assert "data-pruned" in page
    assert page.count('class="result-') == len(matches)
    assert f"/agents/{old.pk}/matches/" not in page
    assert client.get(f"/agents/{old.pk}/matches/1/").status_code == 404


@pytest.mark.parametrize("reason", ["newest", "rejected successor", "active again", "unfinished"])
def test_a_submission_keeps_its_matches(reason, old, bobs_team, bob, clock):
    if reason == "rejected successor":
        complete_check(upload_agent(bobs_team, bob), {"verdict": "rejected"})
    elif reason != "newest":
        ready_agent(bobs_team, bob)
    if reason == "active again":
        Choice.objects.create(team=bobs_team, agent=old)
    if reason == "unfinished":
        Trial.objects.update(state="queued", report=trial_after("W"))
    clock.shift(2 * PERIOD)
    prune()
    assert Trial.objects.get().pruned_after_days is None
