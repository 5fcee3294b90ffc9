"""A final that follows a league: the season's order, the seeds, sanctions and the preview."""

from datetime import date, time
from random import Random

import pytest

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import make_teams
from tests.tournament.pipeline.real_tournament import LAYOUTS, started_tournament
from tests.tournament.simulated_term import (
    play_quickly,
    play_to_completion,
    update_ratings,
)
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.classroom.grades.results.team_marks import team_marks
from tournament.classroom.series import removals
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.domain.tournaments.seed_sources import season_key
from tournament.pipeline import controls, entry_controls
from tournament.pipeline.planning.seeding import seed_teams
from tournament.pipeline.planning.start import start_tournament
from tournament.results.standings.season import average_ranks

NEW = "/tournaments/new/?preset=final"


@pytest.fixture
def teams(course, clock, runtime_image):
    found = make_teams(6)
    Team.objects.update(plays_without_members=True)
    return found


@pytest.fixture
def league(course):
    return course.series.create(name="League", at=time(12), pattern={"layouts": LAYOUTS})


def play(league, teams, **fields):
    day = league.nights.count() + 1
    place = {"series": league, "night": date(2026, 10, day)}
    run = started_tournament(teams, name=f"{league} {day}", **place, **fields)
    play_to_completion(play_quickly)
    return run


def seeding(league, teams, source=None, top=3):
    key = season_key(league.pk) if source is None else source
    return seed_teams(Tournament(course=league.course, seeded_from=key, top=top, secret="s"), teams)


def test_one_won_run_does_not_lead_the_season(league, teams):
    for _ in range(2):
        play(league, teams[1:3])
    play(league, teams[:3])
    ranks = average_ranks(league.nights.all())
    assert [round(3 * ranks[team.pk]) for team in teams[:3]] == [7, 4, 7]
    assert seeding(league, teams).seeds[0] == teams[1]
    assert set(seeding(league, teams, top=6).seeds) == set(teams[:3])


@pytest.mark.parametrize("seed", range(3))
def test_staying_away_never_helps(league, teams, course, seed):
    rng, other = Random(seed), course.series.create(name="Other", at=time(12))
    absent = rng.choice(teams)
    for week in range(2):
        others = rng.sample([team for team in teams if team != absent], rng.randint(2, 3))
        play(league, [*others, absent])
        play(other, others if week else [*others, absent])
    assert (
        average_ranks(other.nights.all())[absent.pk]
        >= average_ranks(league.nights.all())[absent.pk]
    )


def test_the_season_must_be_public_and_finished(league, teams):
    play(league, teams[:3])
    hidden = play(league, teams[:3], shown_until=HIDDEN)
    assert hidden.name in seeding(league, teams).problem
    controls.set_visibility(tournament=hidden, actor=None)
    assert not seeding(league, teams).problem
    started_tournament(teams[:2], name="Open", series=league, night=date(2026, 10, 9))
    assert "not complete" in seeding(league, teams).problem
    assert "deleted" in seeding(league, teams, season_key(999)).problem


@pytest.mark.parametrize("source", [None, ""], ids=["season", "leaderboard"])
def test_only_a_removal_from_all_runs_keeps_a_team_out(league, teams, source):
    runs = [play(league, teams[:4]) for _ in range(3)]
    once, always = (runs[0].entries.get(team=team) for team in teams[:2])
    entry_controls.remove_entry(entry=once, state="disqualified", reason="", actor=None)
    removals.remove(entry=always, state="disqualified", reason="", actor=None)
    update_ratings()
    found = seeding(league, teams[:4], source, top=4)
    assert (set(found.seeds), list(found.left_out)) == ({teams[0], *teams[2:4]}, [teams[1]])
    assert teams[0] not in seeding(league, teams[:4], runs[0].slug).seeds


@pytest.mark.parametrize(("top", "third_place"), [(4, "on"), (4, ""), (5, "on"), (8, "on")])
def test_the_preview_of_a_final_equals_its_marks(league, teams, client_of, ada, top, third_place):
    play(league, teams)
    staff = client_of(ada)
    given = {"graded": "on", "top": top, "third_place": third_place}
    form = form_with(staff.get(NEW), "name") | given
    assert form["seeded_from"] == [season_key(league.pk)]
    rows = staff.post(NEW, form | {"preview": "1"}).context["marks"].preview.rows
    assert staff.post(NEW, form).status_code == 302
    final = start_tournament(tournament=Tournament.objects.get(name="Final"), actor=None)
    play_to_completion(play_quickly)
    final.refresh_from_db()
    real = {one.rank: one.value for one in team_marks(final.gradings.get(), [final], {})}
    assert {int(row.rank[:-2]): row.value for row in rows} == real
    assert league.season_url in staff.get(f"{final.get_absolute_url()}settings/").text


def test_the_marks_of_a_repeating_knockout_have_a_preview(league, teams, client_of, ada):
    league.pattern |= {"system": "knockout", "top": None}
    league.save()
    column = league.gradings.create(course=league.course, name="Cups", parts=parts_of(rank=10))
    page = client_of(ada).get(f"/gradings/{column.pk}/edit/")
    assert [row.rank for row in page.context["form"].preview.rows] == ["1st", "2nd", "3rd", "5th"]
