"""An action that changes results first shows what that does to the teams' marks."""

from datetime import date
from decimal import Decimal

import pytest
from django.urls import reverse

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import make_teams
from tests.tournament.simulated_term import DAY, notifications_of
from tests.tournament.web.api.clients import API, api_client
from tests.tournament.web.season.league import DAYS, League, submit
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.classroom.grades import grading_services, selectors, services
from tournament.domain.tournaments.models import AuditEvent, Entry
from tournament.pipeline.entry_controls import jobs_of
from tournament.pipeline.job_controls import UNPLAYED_FIELDS

pytestmark = pytest.mark.database
OWLS, BIRDS = "Night Owls", "Early Birds"


@pytest.fixture
def last(rivals):
    """A team that loses to both rivals, so that the Birds owe it all their points."""
    (team,) = make_teams(1)
    team.plays_without_members = True
    team.save()
    return team


@pytest.fixture
def league(clock, client_of, ada, last):
    league = League(clock, client_of(ada))
    league.play(DAYS[0])
    league.release()
    return league


def url_of(team, action="out"):
    entry = team.entries.earliest("pk")
    return f"/tournaments/{entry.tournament.slug}/entries/{entry.number}/{action}/"


def pairing_with_the_birds(team):
    jobs = jobs_of(team.entries.get())
    return next(job for job in jobs if BIRDS in (job.first.team.name, job.second.team.name))


def changes(page):
    (column,) = page.context["preview"].effect.columns
    return {team: [(one.before, one.after) for one in own] for team, own in column.teams}


@pytest.mark.parametrize("state", ["disqualified", "withdrawn"])
def test_the_preview_saves_nothing_and_equals_what_then_happens(league, last, eve, state):
    traces = AuditEvent.objects.count(), notifications_of(eve)
    asked = league.staff.post(url_of(last), {"state": state, "reason": "Copied"})
    assert (changes(asked), BIRDS in asked.text) == ({BIRDS: [(60, 20)]}, True)
    assert (AuditEvent.objects.count(), notifications_of(eve)) == traces
    assert league.table()[BIRDS][0] == "60"
    assert league.staff.post(url_of(last), form_with(asked, "effect")).status_code == 302
    assert last.entries.values_list("state", "reason").get() == (state, "Copied")
    assert league.table()[BIRDS][0] == "20"


def test_all_runs_and_a_reinstatement_are_previewed_with_hidden_runs(league, last):
    league.play(DAYS[1])
    asked = league.staff.post(url_of(last), {"state": "disqualified", "runs": "all"})
    assert changes(asked) == {BIRDS: [(60, 20)] * 2}
    league.staff.post(url_of(last), form_with(asked, "effect"))
    asked = league.staff.post(url_of(last, "in"))
    assert changes(asked) == {BIRDS: [(20, 60)] * 2}
    assert not last.entries.filter(state="active").exists()
    league.staff.post(url_of(last, "in"), form_with(asked, "effect"))
    assert last.entries.filter(state="active", is_out_of_series=False).count() == 2


def test_a_confirmation_is_asked_again_if_the_effect_has_changed(league, last):
    asked = league.staff.post(url_of(last), {"state": "disqualified", "runs": "all"})
    league.play(DAYS[1])
    again = league.staff.post(url_of(last), form_with(asked, "effect"))
    assert changes(again) == {BIRDS: [(60, 20)] * 2}
    assert not Entry.objects.exclude(state="active").exists()


@pytest.mark.parametrize("fields", [{"parts": parts_of(participation=10)}, {"first_day": DAYS[1]}])
def test_no_confirmation_is_needed_if_no_other_team_is_affected(league, last, fields):
    grading_services.save(grading=league.grading, regrade_from=date.min, **fields)
    assert league.staff.post(url_of(last), {"state": "disqualified"}).status_code == 302
    assert league.staff.post(url_of(last, "in")).status_code == 302


def test_a_single_tournament_names_the_final_grades_that_are_kept(league, last, ada):
    column = grading_services.unsaved_for(league.play(DAYS[0], 3 * DAY))
    grading_services.remove(grading=league.grading, actor=ada)
    grading_services.save(grading=column, parts=parts_of(points=10))
    services.publish(grading=column, seen=selectors.preview_of(column).digest, actor=ada)
    asked = league.staff.post(url_of(last), {"state": "disqualified"})
    assert changes(asked) == {BIRDS: [(5, 0)]}
    assert BIRDS in asked.context["preview"].cards[0].notes[0]


def test_a_reinstatement_that_adds_pairings_says_so(league, last):
    league.staff.post(
        url_of(last), form_with(league.staff.post(url_of(last), {"state": "withdrawn"}), "effect")
    )
    jobs_of(last.entries.get()).update(state="cancelled", **UNPLAYED_FIELDS)
    asked = league.staff.post(url_of(last, "in"))
    assert asked.context["preview"].effect.reopened == [last.entries.get().tournament.name]
    assert last.entries.get().tournament.state == "finished"


def test_annulling_and_restoring_a_pairing_are_previewed(league, last):
    job = pairing_with_the_birds(last)
    for action, before, after in (("drop", 60, 30), ("count", 30, 60)):
        url = f"/jobs/{job.pk}/{action}/"
        asked = league.staff.post(url, {"reason": "Wrong layout"})
        assert (changes(asked)[BIRDS], league.table()[BIRDS][0]) == ([(before, after)], str(before))
        assert league.staff.post(url, form_with(asked, "effect")).status_code == 302
        assert league.table()[BIRDS][0] == str(after)


def test_the_preview_of_a_ruling_has_the_marks(league, last):
    """The Birds won 3 to 0, so only the second ruling changes the pairing's winner."""
    previews = []
    for match in pairing_with_the_birds(last).matches.filter(number__lte=2):
        url = reverse("contests:ruling", args=[match.pk])
        ruling = "red" if match.red.team == last else "blue"
        previews.append(league.staff.post(url, {"ruling": ruling, "reason": "Wrong layout"}))
        assert league.table()[BIRDS][0] == "60"
        league.staff.post(url, form_with(previews[-1], "ruling") | {"publish": ""})
    assert previews[0].context["preview"] is None
    assert (changes(previews[1])[BIRDS], league.table()[BIRDS][0]) == ([(60, 20)], "20")


def test_restoring_an_entry_previews_the_other_teams_marks(league, rivals):
    league.give(DAYS[0], rivals[0], hours=24)
    submit(rivals[0])
    league.play(DAYS[0], 2 * DAY, upset=True)
    url, before = url_of(rivals[0], "restore"), Decimal(league.table()[BIRDS][0])
    asked = league.staff.post(url, {"version": 1})
    league.staff.post(url, form_with(asked, "effect"))
    assert changes(asked)[BIRDS] == [(before, Decimal(league.table()[BIRDS][0]))]
    assert rivals[0].entries.earliest("pk").agent.version == 1


def test_an_impossible_change_is_refused_without_a_preview(league, last):
    page = league.staff.post(url_of(last, "in"), follow=True)
    assert [one.level_tag for one in page.context["messages"]][-1] == "error"


def test_the_api_needs_no_confirmation(league, last, ada):
    url = f"{API}/tournaments/{last.entries.get().tournament.slug}/removals"
    body = {"team": last.slug, "state": "disqualified"}
    assert api_client(ada).post(url, body, "application/json").status_code == 201
