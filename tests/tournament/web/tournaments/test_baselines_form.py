"""Tests for choosing the baselines-only format in the tournament and series forms."""

import pytest
from django.utils import timezone

from tests.tournament.factories import add_agent
from tests.tournament.simulated_term import DAY, ONCE_FORM, make_baselines, play_to_completion
from tournament.domain.agents.models import Agent, Team
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.errors import NO_BASELINE
from tournament.web.tournaments.forms import TournamentForm

DATA = ONCE_FORM | {"system": "baselines", "rounds": 3}


def errors(**changes):
    return TournamentForm(DATA | changes, course=FIRST).errors


def test_selected_teams_must_include_a_student_team_and_a_baseline(rivals):
    teams, baselines = ([one.pk for one in kind] for kind in (rivals, make_baselines(2)))
    assert errors(field="chosen", teams=teams) == {"system": [NO_BASELINE]}
    assert list(errors(field="chosen", teams=baselines)) == ["teams"]
    assert errors(field="chosen", teams=[teams[0], baselines[0]]) == {}
    assert errors(field="baselines") == {"system": [NO_BASELINE]}
    assert errors(field="baselines", baselines=baselines[:1]) == {}


def test_an_automatic_start_needs_a_baseline_but_no_submissions_yet(db):
    automatic = {"starts_itself": "on", "submissions_close_at": f"{timezone.now() + DAY:%FT%H:%M}"}
    assert errors(**automatic) == {"system": [NO_BASELINE]}
    (baseline,) = make_baselines(1)
    Agent.objects.update(state="rejected")
    add_agent(baseline, state="checking")
    assert errors(**automatic) == {}
    Team.objects.update(retired=True)
    assert errors(**automatic) == {"system": [NO_BASELINE]}


def test_the_preview_reports_a_missing_baseline_until_one_is_added(rivals, client_of, ada):
    staff = client_of(ada)
    assert NO_BASELINE in staff.post("/tournaments/new/", DATA, follow=True).text
    make_baselines(2)
    plan = staff.get(Tournament.objects.get().get_absolute_url()).context["plan"]
    assert (plan.problem, plan.jobs) == ("", 12)


@pytest.mark.database
def test_a_series_keeps_the_format_for_its_runs(clock, rivals, client_of, ada):
    staff, data = client_of(ada), DATA | {"repeat": "weekly", "last_day": "2026-10-24"}
    assert NO_BASELINE in staff.post("/tournaments/new/", data).text
    make_baselines(1)
    staff.post("/tournaments/new/", data)
    clock.shift(DAY)
    play_to_completion()
    run = Tournament.objects.get()
    assert (run.system, run.state, run.jobs.count()) == ("baselines", "finished", 6)
