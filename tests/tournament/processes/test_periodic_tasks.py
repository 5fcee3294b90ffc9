"""Tests that the work that grows over a term does not hold up the master's other duties."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from tournament.classroom.grades import calculated
from tournament.classroom.grades.models import Grading
from tournament.classroom.submission_import import staging
from tournament.core.failures import outages
from tournament.processes import periodic_tasks

pytestmark = pytest.mark.django_db
SCHEMES = list(range(1, 301))


@pytest.fixture
def site(monkeypatch):
    """A site with 300 gradings, each of which takes 1/8 s of a simulated clock to check."""
    site = SimpleNamespace(now=0.0, checked=[], damaged=None, other_runs=0)

    def check(grading):
        site.now += 0.125
        site.checked.append(grading.pk)
        if grading.pk == site.damaged:
            raise ValueError("damaged")

    def other_action():
        site.other_runs += 1

    monkeypatch.setattr(periodic_tasks, "time", SimpleNamespace(monotonic=lambda: site.now))
    monkeypatch.setattr(calculated, "gradings_to_check", lambda: [Grading(pk=n) for n in SCHEMES])
    monkeypatch.setattr(calculated, "enqueue_if_outdated", check)
    monkeypatch.setattr(staging, "delete_expired", other_action)
    return site


def test_checking_many_schemes_delays_no_step_and_no_scheduled_action(site):
    tasks, is_busy = periodic_tasks.PeriodicTasks(), True
    while is_busy:
        began = site.now
        is_busy = tasks.step()
        assert site.now - began <= 1
    assert site.checked == SCHEMES
    assert site.other_runs >= site.now // periodic_tasks.INTERVAL

    site.now += periodic_tasks.INTERVAL - 0.125
    tasks.step()
    assert site.checked == SCHEMES, "the master rests between two passes, however long they take"
    site.now += 0.125
    tasks.step()
    assert site.checked[len(SCHEMES)] == 1


def test_a_damaged_scheme_blocks_no_other_and_stays_reported_until_it_is_repaired(site):
    tasks, site.damaged = periodic_tasks.PeriodicTasks(), 150
    while tasks.step():
        pass
    assert site.checked == SCHEMES
    site.now += periodic_tasks.INTERVAL
    site.damaged = None
    while tasks.step():
        assert outages.current()
    assert not outages.current()
