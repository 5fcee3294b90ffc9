"""Tests that statistics equal the replays, and follow corrections, visibility and pruning."""

from collections import Counter
from datetime import date, timedelta

import pytest
from django.utils import timezone

from pacman_engine.match.analysis.figures import FIGURES, HABITS
from pacman_engine.match.analysis.measurement import Measurement
from tests.pacman_engine.match.analysis.independent_count import count_side
from tests.tournament.built_once import built_once
from tests.tournament.factories import add_agent, make_teams, make_tournament
from tests.tournament.knockouts import play_knockout, started_knockout
from tests.tournament.pipeline.real_tournament import (
    make_builtin_teams,
    run_master,
    started_tournament,
)
from tests.tournament.results.statistics.recorded import (
    recorded_tournament,
    replay_of,
    run_recounts,
    sides_of,
)
from tournament.classroom import retention
from tournament.classroom.disputes.services import apply_ruling
from tournament.classroom.series.models import Series
from tournament.core.files import store
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.models import HIDDEN, Job, Match, Tournament
from tournament.domain.tournaments.states import EntryState
from tournament.pipeline import entry_controls, job_controls
from tournament.pipeline.controls import locked_tournament
from tournament.results.standings.selectors import standings
from tournament.results.statistics import match_figures, recount, stored_summaries, team_maps
from tournament.results.statistics.models import MatchFigures, Recount
from tournament.results.statistics.overview import Overview
from tournament.results.statistics.summary import SIDES

pytestmark = [pytest.mark.django_db, pytest.mark.database]


@pytest.fixture
@built_once
def old(db):
    return recorded_tournament(make_teams(4))


@pytest.fixture
def cup(old):
    run_recounts()
    return old


@pytest.fixture
def large(monkeypatch):
    """Make every tournament too large for a page to add up."""
    monkeypatch.setattr(stored_summaries, "MAX_JOBS_ON_DEMAND", 0)


def overview(*tournaments):
    return Overview([Tournament.objects.get(pk=one.pk) for one in tournaments])


def assert_equals_the_replays(found, team, matches):
    played = matches.filter(ruling="", faults=None, job__annulled="")
    total = Counter()
    for match, side in (own := list(sides_of(team, played))):
        total += count_side(replay_of(match), side)[0]
    for habit in HABITS:
        ratio = found.of_team(team.pk).habits[habit]
        assert (ratio.x, ratio.y) == (
            total[habit.figure],
            total[habit.per] if habit.per else len(own),
        )


def assert_agrees_with_the_standings(tournament):
    found, lines = overview(tournament), [one for one in standings(tournament) if one.rank]
    assert found.total.red + found.total.blue == sum(one.tally.matches_won for one in lines)
    assert [
        (one.team, one.record.won, one.record.lost, one.record.forfeited) for one in found.teams
    ] == [
        (one.entry.team, one.tally.matches_won, one.tally.matches_lost, one.faults) for one in lines
    ]


def test_the_averages_equal_the_replays_without_the_forfeit(cup):
    found = overview(cup)
    assert (found.total.matches, found.total.forfeited, found.faults) == (18, 1, {"crash": 1})
    assert_agrees_with_the_standings(cup)
    for team in Team.objects.all():
        assert_equals_the_replays(found, team, Match.objects.all())


def test_corrections_count_before_and_after_the_recount(cup, ada):
    decided = Match.objects.filter(faults=None).exclude(winner="draw")
    for match, ruling in ((decided[0], "draw"), (decided[3], "annulled")):
        apply_ruling(match=match, ruling=ruling, reason="Test", actor=ada)
    job_controls.annul_job(job=Job.objects.last(), actor=ada, reason="Test")
    for _ in range(2):
        assert_agrees_with_the_standings(cup)
        for team in Team.objects.all():
            assert_equals_the_replays(overview(cup), team, Match.objects.all())
        run_recounts()


def test_a_removed_team_is_in_nobodys_figures_until_it_is_reinstated(cup, ada):
    entry = cup.entries.first()
    entry_controls.remove_entry(entry=entry, state=EntryState.DISQUALIFIED, reason="x", actor=ada)
    assert (overview(cup).total.matches, overview(cup).of_team(entry.team_id)) == (9, None)
    entry_controls.reinstate(entry=entry, actor=ada)
    assert overview(cup).total.matches == 18


def test_a_one_sided_pairing_counts_only_for_its_first_team(old):
    job = Job.objects.last()
    Job.objects.filter(pk=job.pk).update(one_sided=True)
    found = overview(old)
    played = [found.of_team(one.team_id).record.matches for one in (job.first, job.second)]
    assert played == [9, 6]


def test_a_large_tournament_is_left_out_until_its_correction_is_counted(cup, ada, large):
    assert (overview(cup).total.matches, overview(cup).pending) == (18, 0)
    job_controls.annul_job(job=Job.objects.last(), actor=ada, reason="Test")
    assert (overview(cup).total.matches, overview(cup).pending) == (0, 18)
    run_recounts()
    assert (overview(cup).total.matches, overview(cup).pending) == (15, 0)


def test_hidden_and_frozen_results_are_never_read_from_a_stored_summary(cup, large):
    Job.objects.filter(pk=Job.objects.first().pk).update(finished_at=cup.started_at)
    Tournament.objects.update(shown_until=cup.started_at)
    assert (overview(cup).total.matches, overview(cup).pending) == (0, 3)
    run_recounts()
    assert overview(cup).total.matches == 3
    assert Overview([Tournament.objects.get().in_full()]).total.matches == 18
    own = overview(cup).teams[0]
    assert len(team_maps.matches_on(overview(cup), own, "even")) == 2
    Tournament.objects.update(shown_until=HIDDEN)
    assert (overview(cup).total.matches, overview(cup).pending, recount.due()) == (0, 0, [])


def test_a_live_summary_says_what_it_lacks_and_is_renewed_later(old, large, time_machine):
    Tournament.objects.update(state="running", finished_at=None)
    last = Job.objects.last()
    Job.objects.filter(pk=last.pk).update(state="waiting", outcome="", representative=None)
    run_recounts()
    last.save()
    assert (overview(old).total.matches, overview(old).pending, recount.due()) == (15, 3, [])
    time_machine.move_to(timezone.now() + timedelta(minutes=2))
    assert recount.due() == [old]


def test_old_matches_are_counted_in_batches_and_a_lost_replay_is_skipped(old, monkeypatch):
    monkeypatch.setattr(match_figures, "BATCH_SIZE", 5)
    store.path(Match.objects.first().replay_sha256).unlink()
    before = overview(old)
    assert (before.total.matches, before.lacking(is_counting=True)) == (18, 18)
    run_recounts()
    after = overview(old)
    assert (after.lacking(is_counting=True), after.lacking(is_counting=False)) == (0, 1)
    assert (MatchFigures.objects.count(), Recount.objects.count(), recount.due()) == (17, 1, [])


def test_a_requeued_pairing_loses_its_figures(cup):
    with_figures = MatchFigures.objects.count()
    with locked_tournament(cup):
        job_controls.discard_matches([Job.objects.select_for_update().last()])
    assert MatchFigures.objects.count() == with_figures - 3


def test_runs_add_up_only_while_the_submission_and_the_game_are_the_same(old):
    teams = list(Team.objects.all())
    add_agent(teams[0])
    second = recorded_tournament(teams, "Second", seed=1)
    run_recounts()
    found = overview(second, old)
    assert [found.of_team(one.pk).record.matches for one in teams] == [9, 18, 18, 18]
    assert_equals_the_replays(found, teams[0], Match.objects.filter(job__tournament=second))
    assert_equals_the_replays(found, teams[1], Match.objects.all())
    Tournament.objects.filter(pk=old.pk).update(rules="classic")
    found = overview(second, old)
    assert (found.total.matches, {one.record.matches for one in found.teams}) == (36, {9})


def drawn(found, team, layout):
    matches = team_maps.matches_on(found, found.of_team(team.pk), layout)
    matches = team_maps.on_deadliest_layout(matches)
    return team_maps.draw_maps(matches, team_maps.load_layouts(matches))


def test_blue_matches_are_turned_around_only_on_a_symmetric_layout(cup):
    team, found = Team.objects.all()[2], overview(cup)
    (both,) = drawn(found, team, "even")
    visits, deaths = Counter(), Counter()
    for match, side in sides_of(team, Match.objects.filter(layout_name="even")):
        for total, counts in zip(
            (visits, deaths), count_side(replay_of(match), side)[1:], strict=True
        ):
            turn = (lambda x, y: (13 - x, 7 - y)) if side == "blue" else (lambda x, y: (x, y))
            total.update({turn(*cell): number for cell, number in counts.items()})
    assert (both.matches, both.visits, both.deaths) == (6, visits, deaths)
    assert deaths
    own = list(sides_of(team, Match.objects.filter(layout_name="uneven", faults=None)))
    maps = {one.side: one for one in drawn(found, team, "uneven")}
    assert set(maps) == {side for _, side in own} == {"red", "blue"}
    for side, one in maps.items():
        counted = (count_side(replay_of(match), side)[1] for match, its in own if its == side)
        assert one.visits == sum(counted, Counter())


def test_random_mazes_are_one_layout_whose_map_shows_one_maze():
    teams = make_teams(4)
    tournament = recorded_tournament(teams, mazes=True, layouts=["even", "RANDOM", "RANDOM2"])
    run_recounts()
    found = overview(tournament)
    assert {name: one.matches for name, one in found.layouts.items()} == {
        "even": 12,
        "RANDOM": 5,
        "RANDOM2": 1,
    }
    for team in teams:
        (one,) = drawn(found, team, "RANDOM")
        assert (one.matches, one.layout.name in ("even", "RANDOM2")) == (1, False)


@pytest.mark.django_db(transaction=True)
def test_a_result_is_counted_when_it_is_validated_as_its_replay_would_be(runtime_image):
    started_tournament(make_builtin_teams("baseline", "greedy"), length=200)
    run_master(workers=1)
    stored = list(MatchFigures.objects.order_by("pk").values())
    for match in Match.objects.all():
        counts = Measurement.of(match.figures.counts)
        expected = count_side(replay_of(match), "red")[0]
        assert counts.figures_of("red") == {key: expected[key] for key in FIGURES}
        assert counts.times[0].slowest > 0
    MatchFigures.objects.all().delete()
    match_figures.count_all(Match.objects.all())
    assert list(MatchFigures.objects.order_by("pk").values()) == stored


def test_matches_are_counted_before_their_replays_expire(old, course, settings, time_machine):
    league = Series.objects.create(course=course, name="League", at="02:00")
    Tournament.objects.update(series=league, night=timezone.localdate())
    make_tournament("Next", state="finished", series=league, night=date.max)
    replays = {match.pk: replay_of(match) for match in Match.objects.filter(faults=None)}
    settings.RETENTION_DAYS = 30
    time_machine.move_to(timezone.now() + timedelta(days=40))
    assert retention.apply(timezone.now()).matches == 18
    found = overview(old)
    deaths = sum(count_side(one, side)[0]["deaths"] for one in replays.values() for side in SIDES)
    assert sum(one.record.deaths for one in found.teams) == deaths > 0
    assert drawn(found, found.teams[0].team, "even")[0].matches == 6


def test_a_small_tournament_with_another_game_does_not_displace_the_class():
    teams = make_teams(5)
    whole, small = recorded_tournament(teams), recorded_tournament(teams[:2], "Small", length=99)
    found = overview(small, whole)
    assert (found.main, found.comparable, len(found.teams)) == (whole, [whole], 5)


def test_only_seeds_that_come_from_ranks_can_be_upset():
    teams = make_builtin_teams("baseline", "greedy", "wanderer", "homebound")
    drawn_at_random = started_tournament(teams, name="First", system="knockout")
    play_knockout(max)
    seeded = started_knockout(teams)
    play_knockout(max)
    assert [overview(one).surprises.upsets for one in (drawn_at_random, seeded)] == [0, 3]
