"""Tests of seeding and playing a knockout, and of what later changes do to its bracket."""

import random
from contextlib import suppress
from decimal import Decimal
from importlib import import_module

import pytest
from django.apps import apps
from django.utils import timezone

from tests.tournament.built_once import built_once
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import add_agent, make_teams
from tests.tournament.knockouts import (
    job_between,
    play_knockout,
    qualifier,
    ranks,
    started_knockout,
    winners,
)
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import (
    HOUR,
    make_baselines,
    notifications_of,
    play_jobs,
    play_to_completion,
    tick,
    update_ratings,
)
from tournament.classroom.disputes.services import apply_ruling
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.results.team_marks import team_marks
from tournament.core.database.locks import lock_rows
from tournament.core.errors import Refusal
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.models import HIDDEN, AutomaticAnnulment
from tournament.domain.tournaments.progress import progress
from tournament.domain.tournaments.states import EntryState
from tournament.domain.tournaments.transitions import IllegalTransition
from tournament.pipeline import controls, entry_controls, job_controls
from tournament.pipeline.dispatch.claims import claim_jobs
from tournament.pipeline.dispatch.result_storage import Claim, record_failure
from tournament.pipeline.errors import CannotStart
from tournament.pipeline.planning.extensions import extend
from tournament.results.ratings.leaderboard import leaderboard
from tournament.results.ratings.pair_counts import pairs_of
from tournament.results.standings.knockout import Knockout

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("runtime_image")]


def knockout(teams, **fields):
    return started_tournament(teams, system="knockout", **fields)


def seeded(tournament):
    return [entry.team for entry in tournament.entries.order_by("number")]


def remove(tournament, team, state):
    entry = tournament.entries.get(team=team)
    entry_controls.remove_entry(entry=entry, state=state, reason="", actor=None)


@pytest.fixture
@built_once
def cup(db):
    """Return a finished knockout of four teams, in which the higher seeds have won."""
    tournament = started_knockout(make_teams(4), third_place=True)
    play_knockout()
    assert winners(tournament) == [1, 2, 3, 1]
    return tournament


class TestSeeding:
    def test_the_leaderboard_gives_the_seeds_and_baselines_do_not_play(self):
        teams, baselines = make_teams(3), make_baselines(1)
        started_tournament([*teams[1:], *baselines], name="Week 1")
        play_jobs(upset=True)
        tick()
        update_ratings()
        assert seeded(knockout([*teams, *baselines])) == [teams[2], teams[1], teams[0]]
        assert baselines[0] in [line.team for line in leaderboard(course=FIRST)]

    def test_only_the_top_teams_play_and_never_one_without_a_rank(self):
        teams = make_teams(6)
        source = qualifier(teams[2:]).slug
        assert seeded(knockout(teams, seeded_from=source, top=3)) == teams[2:5]
        assert seeded(knockout(teams, name="Five", seeded_from=source, top=5)) == teams[2:]
        assert seeded(knockout(teams, name="All", seeded_from=source, top=8)) == teams[2:]

    @pytest.mark.parametrize("top", [2, 8])
    def test_the_top_teams_are_not_picked_at_random(self, top):
        with pytest.raises(CannotStart, match="fewer than two teams have a rank"):
            knockout(make_teams(3), top=top)

    @pytest.mark.parametrize("state", [EntryState.DISQUALIFIED, EntryState.WITHDRAWN])
    def test_a_removed_team_does_not_qualify_for_a_small_final(self, state):
        teams = make_teams(3)
        source = qualifier(teams)
        remove(source, teams[0], state)
        assert seeded(knockout(teams, seeded_from=source.slug, top=8)) == teams[1:]

    def test_a_disqualified_team_does_not_qualify_with_its_other_results(self):
        teams = make_teams(3)
        remove(qualifier(teams), teams[0], EntryState.DISQUALIFIED)
        remove(qualifier(teams, "Week 2"), teams[2], EntryState.WITHDRAWN)
        assert teams[0] in [line.team for line in leaderboard(course=FIRST)]
        update_ratings()
        assert set(seeded(knockout(teams, top=8))) == set(teams[1:])

    def test_without_a_limit_a_disqualified_team_plays_only_if_it_is_selected(self):
        teams = make_teams(3)
        Team.objects.update(plays_without_members=True)
        source = qualifier(teams)
        remove(source, teams[0], EntryState.DISQUALIFIED)
        for name, selected, expected in (("All", [], 2), ("Selected", teams, 3)):
            cup = knockout(selected, name=name, seeded_from=source.slug)
            assert seeded(cup) == [*teams[1:], teams[0]][:expected]
            assert teams[0].name in cup.events.get(action=Action.SEEDING).sentence

    def test_the_log_names_the_teams_among_which_the_last_place_was_drawn(self):
        teams = make_teams(4)
        source = started_knockout(teams)
        play_knockout()
        cup = knockout(teams, name="Three", seeded_from=source.slug, top=3)
        logged = cup.events.get(action=Action.SEEDING).sentence
        assert [team.name in logged for team in teams] == [False, False, True, True]

    def test_frozen_results_give_no_seeds(self, clock):
        teams = make_teams(3)
        source = started_tournament(teams, name="Frozen", shown_until=timezone.now() + HOUR)
        play_jobs(1)
        clock.shift(2 * HOUR)
        play_to_completion()
        source.refresh_from_db()
        assert (source.state, source.withholds, source.is_hidden) == ("finished", True, False)
        for name, slug in (("Direct", source.slug), ("Leaderboard", "")):
            with pytest.raises(CannotStart):
                knockout(teams, name=name, seeded_from=slug, top=2)

    def test_a_source_must_be_finished_and_public(self):
        teams = make_teams(2)
        hidden = qualifier(teams, shown_until=HIDDEN)
        running = started_tournament(teams, name="Running")
        for slug, reason in (
            (hidden.slug, "hidden"),
            (running.slug, "not complete"),
            ("gone", "deleted"),
        ):
            with pytest.raises(CannotStart, match=reason):
                knockout(teams, name=f"After {slug}", seeded_from=slug)

    @pytest.mark.parametrize(("teams", "message"), [(1, "at least two"), (129, "at most 128")])
    def test_the_number_of_teams_is_limited(self, teams, message):
        with pytest.raises(CannotStart, match=message):
            knockout([*make_teams(teams), *make_baselines(1)])


@pytest.mark.database
def test_a_knockout_with_byes_is_played_to_its_end(rivals, bob):
    tournament = started_knockout([*rivals, *make_teams(4)])
    assert progress(tournament).total == 5
    play_knockout(max)
    assert ranks(tournament) == [3, 3, 5, 5, 2, 1]
    assert (tournament.state, tournament.jobs.count()) == ("finished", 5)
    assert "joint 3rd of 6" in notifications_of(bob)[-1]
    marks = team_marks(Grading(parts=parts_of(rank=100), confidence=None), [tournament], {})
    assert [one.value for one in marks] == [*map(Decimal, (100, 80, 60, 60, 20, 20))]


def test_a_draw_leads_to_other_matches_and_then_to_the_higher_seed():
    tournament = started_knockout(make_teams(4))
    play_knockout(lambda first, second: 4 if (first, second) == (4, 1) else None)
    assert winners(tournament) == [4, 2, 2]
    assert (tournament.state, tournament.jobs.count()) == ("finished", 6)
    seeds = {match["seed"] for job in tournament.jobs.all() for match in job.spec["matches"]}
    assert len(seeds) == 18


def test_if_both_teams_forfeit_every_match_the_higher_seed_advances():
    tournament = started_knockout(make_teams(2))
    for _ in range(2):
        play_jobs(upset=True)
        tournament.jobs.update(outcome="void", first_wins=0, second_wins=0, score=0)
        tick()
        tick()
    assert (ranks(tournament), tournament.state) == ([1, 2], "finished")


@pytest.mark.database
def test_a_removal_replays_later_rounds_and_reinstating_restores_them(cup):
    champion, original = cup.entries.get(number=1), set(cup.jobs.values_list("pk", "generation"))
    rated = pairs_of(cup)
    entry_controls.remove_entry(
        entry=champion, state=EntryState.DISQUALIFIED, reason="", actor=None
    )
    play_knockout(max)
    assert ranks(cup) == [None, 2, 3, 1]
    assert job_between(cup, 3, 4).is_superseded
    entry_controls.reinstate(entry=champion, actor=None)
    play_knockout(max)
    assert (ranks(cup), cup.state) == ([1, 2, 3, 4], "finished")
    assert set(cup.jobs.filter(annulled="").values_list("pk", "generation")) == original
    assert pairs_of(cup) == rated


def test_a_correction_changes_later_rounds_only_if_it_changes_the_winner(cup):
    first, _, third = job_between(cup, 1, 4).matches.all()
    apply_ruling(match=third, ruling="draw", reason="A fault", actor=None)
    assert (winners(cup), cup.state) == ([1, 2, 3, 1], "finished")
    apply_ruling(match=third, ruling="blue", reason="A fault", actor=None)
    apply_ruling(match=first, ruling="blue", reason="A fault", actor=None)
    play_knockout()
    assert (ranks(cup), cup.state) == ([3, 1, 4, 2], "finished")
    assert [entry.totals.jobs for entry in cup.entries.all()] == [2, 2, 2, 2]


@pytest.mark.parametrize(("winner_of", "final_ranks"), [(min, [1, 2, 3, 4]), (max, [4, 2, 3, 1])])
def test_a_re_run_keeps_later_rounds_if_the_winner_stays(cup, winner_of, final_ranks):
    job_controls.requeue(job=job_between(cup, 1, 4), actor=None, new_seeds=True)
    play_knockout(winner_of)
    assert ranks(cup) == final_ranks
    assert cup.jobs.count() == (4 if winner_of is min else 6)


def test_an_annulled_pairing_counts_as_a_draw(cup):
    job_controls.annul_job(job=job_between(cup, 1, 2), actor=None, reason="A fault")
    play_knockout(max)
    assert ranks(cup) == [2, 1, 3, 4]
    job_controls.restore_job(job=job_between(cup, 1, 2), actor=None)
    play_knockout()
    assert (ranks(cup), job_between(cup, 2, 1).counts) == ([1, 2, 3, 4], False)


def test_a_pairing_that_cannot_be_played_pauses_the_knockout():
    tournament = started_knockout(make_teams(2))
    (job,) = claim_jobs(owner="here", limit=1)
    record_failure(claim=Claim.of(job), reason="No memory", permanent=True)
    play_knockout()
    assert (winners(tournament), tournament.state) == ([None], "paused")
    job_controls.requeue(job=job, actor=None)
    controls.resume(tournament=tournament, actor=None)
    play_knockout()
    assert (winners(tournament), tournament.state) == ([1], "finished")


def test_a_late_submission_replaces_its_teams_pairings_but_no_team_can_join(cup):
    late = {"tournament": cup, "until": None, "reason": "Illness", "actor": None}
    with pytest.raises(Refusal, match="not in the bracket"):
        extend(team=make_teams(1, "New")[0], **late)
    team = cup.entries.get(number=4).team
    add_agent(team)
    assert not extend(team=team, **late).is_refused
    play_knockout(max)
    assert (ranks(cup), cup.state) == ([4, 2, 3, 1], "finished")


@pytest.mark.parametrize("seed", range(12))
def test_after_any_changes_exactly_the_brackets_pairings_count(seed):
    rng = random.Random(seed)
    cup = started_knockout(make_teams(rng.randint(3, 9)), third_place=True)

    def play():
        play_knockout(lambda *seeds: rng.choice([*seeds, *seeds, None]))

    def one_of(rows):
        return rng.choice(list(rows.all()))

    out = {"state": EntryState.WITHDRAWN, "reason": "", "actor": None}
    changes = [
        *(play, play, tick, lambda: play_jobs(1)),
        lambda: entry_controls.remove_entry(entry=one_of(cup.entries), **out),
        *[lambda: entry_controls.reinstate(entry=one_of(cup.entries), actor=None)] * 3,
        lambda: job_controls.requeue(
            job=one_of(cup.jobs), actor=None, new_seeds=rng.random() < 0.5
        ),
        lambda: job_controls.annul_job(job=one_of(cup.jobs), actor=None, reason="A fault"),
        lambda: job_controls.restore_job(job=one_of(cup.jobs), actor=None),
    ]
    for _ in range(40):
        with suppress(IllegalTransition):
            rng.choice(changes)()
    play()
    cup.refresh_from_db()
    bracket = Knockout.of(cup).bracket
    assert (cup.state, bracket.is_complete) == ("finished", True)
    counted = {job.pk for job in cup.jobs.filter(state="done") if job.counts}
    assert counted == bracket.jobs - {job.pk for job in cup.jobs.filter(annulled="A fault")}
    stored = {entry.number: entry.totals.rank for entry in cup.entries.all() if entry.is_active}
    assert stored == bracket.ranks()


def test_an_instructors_reason_is_never_read_as_a_code(cup):
    job = cup.jobs.first()
    job_controls.annul_job(job=job, actor=None, reason=AutomaticAnnulment.SUPERSEDED.label)
    play_knockout()
    job.refresh_from_db()
    assert (job.counts, job.is_superseded) == (False, False)


@pytest.mark.database
def test_the_upgrade_recognises_the_sites_own_annulments(cup):
    reasons = [*AutomaticAnnulment.labels, "Wrong layout", ""]
    with controls.locked_tournament(cup):
        lock_rows(cup.jobs.all())
        for job, reason in zip(cup.jobs.all(), reasons, strict=True):
            cup.jobs.filter(pk=job.pk).update(annulled=reason)
        migration = import_module("tournament.domain.tournaments.migrations.0023_annulment_cause")
        migration.store_causes(apps, None)
    assert [job.annulment_cause for job in cup.jobs.all()] == [*AutomaticAnnulment, "", ""]
