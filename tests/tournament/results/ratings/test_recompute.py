"""Tests that ratings are recomputed when results or versions change, and never by a page view."""

import re

import pytest
from django.core.management import call_command

from tests.tournament.factories import add_agent, make_teams
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.results.statistics.recorded import run_recounts
from tests.tournament.simulated_term import HOUR, make_baselines, play_to_completion, update_ratings
from tournament.classroom.disputes.services import apply_ruling
from tournament.core.background import work, work_queue
from tournament.domain.agents.models import Check
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import HIDDEN, Match, Tournament
from tournament.pipeline import controls, entry_controls, job_controls
from tournament.pipeline.submissions.activation import choose
from tournament.pipeline.submissions.checks import apply_verdict
from tournament.results.ratings import queue
from tournament.results.ratings.leaderboard import leaderboard
from tournament.results.ratings.models import Refresh, TeamRating, TournamentRating, VersionRating

pytestmark = pytest.mark.usefixtures("rivals")


def play_and_rate(teams, **how):
    """Play and rate a tournament of `teams`, and return it. By default, the older team wins."""
    fields = {name: how.pop(name) for name in ("counts", "rounds", "course") if name in how}
    cup = started_tournament(teams, name=f"Night {Tournament.objects.count()}", **fields)
    play_to_completion(**how)
    update_ratings()
    return cup


def rating(team):
    return TeamRating.objects.get(team=team)


def leaderboard_ratings():
    return [
        (line.team, line.rating.points, line.rating.margin) for line in leaderboard(course=FIRST)
    ]


def text(client, address):
    return " ".join(re.sub("<[^>]*>", " ", client.get(address).text).split())


def upload(team):
    agent = add_agent(team, state="checking")
    Check.objects.create(agent=agent, state="done")
    apply_verdict(agent=agent, verdict="ready")
    update_ratings()
    return agent


@pytest.mark.database
def test_a_bug_fix_starts_unrated_and_recovers_in_one_tournament(rivals, bob, client_of):
    owls, field = rivals[0], [*rivals, *make_teams(3)]
    play_and_rate(field, crashes=[owls], rounds=3)
    broken = rating(owls)
    assert (broken.worst, broken.matches) == (5, 36)
    upload(owls)
    assert (rating(owls).points, rating(owls).version) == (broken.points, 2)
    assert rating(owls).margin > broken.margin
    assert f"{broken.points} v2 unrated" in text(client_of(bob), "/leaderboard/")
    play_and_rate(field, rounds=3)
    assert (leaderboard(course=FIRST)[0].team, rating(owls).best) == (owls, 1)
    assert leaderboard(course=FIRST)[0].tally.average < leaderboard(course=FIRST)[1].tally.average
    page = text(client_of(bob), "/my-team/results/")
    assert re.search(
        r"v2 \+\d+: 99% chance that it is stronger than v1 .* has no forfeits.*36 forfeits", page
    )
    choose(agent=owls.agents.get(version=1), user=bob)
    update_ratings()
    assert (rating(owls).version, rating(owls).matches, rating(owls).worst) == (1, 36, 5)


@pytest.mark.database
def test_hidden_requeued_and_removed_results_do_not_affect_ratings(rivals):
    field = [*rivals, *make_teams(1)]
    play_and_rate(field)
    alone = leaderboard_ratings()
    second = play_and_rate(field, upset=True)
    both = leaderboard_ratings()
    assert both != alone
    controls.set_visibility(tournament=second, actor=None, shown_until=HIDDEN)
    update_ratings()
    assert leaderboard_ratings() == alone
    controls.set_visibility(tournament=second, actor=None)
    job_controls.requeue(job=second.jobs.first(), actor=None)
    update_ratings()
    assert leaderboard_ratings() == alone
    play_to_completion(upset=True)
    play_and_rate(field, counts=False)
    assert leaderboard_ratings() == both
    entry_controls.remove_entry(
        entry=second.entries.last(), state="disqualified", reason="", actor=None
    )
    update_ratings()
    assert sorted(rating(team).matches for team in field) == [6, 9, 9]


def test_identical_matches_count_once_and_rulings_are_applied(rivals):
    first = play_and_rate(rivals)
    started_tournament(rivals)
    play_to_completion()
    for match in Match.objects.filter(job__tournament=first):
        Match.objects.filter(number=match.number).update(fingerprint=match.fingerprint)
    update_ratings()
    assert rating(rivals[0]).matches == 3
    before = rating(rivals[0]).mean
    for number, ruling in ((1, "annulled"), (2, "draw")):
        for match in Match.objects.filter(number=number):
            apply_ruling(match=match, ruling=ruling, reason="So", actor=None)
    update_ratings()
    assert rating(rivals[0]).matches == 2
    assert rating(rivals[0]).mean < before


def test_a_baseline_anchors_the_rating_scale_across_courses(rivals, robotics):
    (baseline,) = make_baselines(1)
    baseline.agents.update(sha256="cd" * 32)
    play_and_rate([*rivals, baseline])
    play_and_rate([*rivals, baseline], upset=True, rounds=2)
    assert (rating(baseline).points, rating(baseline).best) == (2000, 0)
    rivals[1].agents.update(sha256="ef" * 32)
    heir, newcomer = *make_baselines(1), *make_teams(1)
    heir.agents.update(sha256="ef" * 32)
    robotics.teams.add(heir, newcomer)
    play_and_rate([heir, newcomer], course=robotics)
    assert rating(heir).points == rating(rivals[1]).points != 2000


def test_only_its_members_are_told_that_a_team_is_unranked(rivals, anonymous, client_of, bob, eve):
    cup = play_and_rate(rivals)
    entry_controls.remove_entry(
        entry=cup.entries.first(), state="disqualified", reason="", actor=None
    )
    update_ratings()
    page = text(anonymous, "/leaderboard/")
    assert "Night Owls \N{EN DASH} Unrated" in page
    assert "Early Birds" not in page
    pages = [one.get("/leaderboard/").text for one in (anonymous, client_of(bob), client_of(eve))]
    assert ['id="unranked"' in html for html in pages] == [False, False, True]
    assert "once at least two" in text(anonymous, "/leaderboard/compare/")


def test_pages_show_statistical_ties_without_refitting(rivals, anonymous, monkeypatch):
    cup = play_and_rate([*rivals, *make_teams(2)])
    run_recounts()
    monkeypatch.delattr("tournament.results.ratings.bradley_terry.Fit.__init__")
    assert "2 likely 1\N{EN DASH}3 Early Birds" in text(anonymous, cup.get_absolute_url())
    assert "Night Owls 1 1\N{EN DASH}2" in text(anonymous, "/leaderboard/statistics/")
    assert "#1 of 4" in text(anonymous, "/teams/night-owls/")
    page = text(anonymous, "/leaderboard/compare/?team=early-birds&team=night-owls")
    assert re.search(r"[89]\d% chance that Night Owls is stronger .* About \d+ more matches", page)
    assert "Night Owls won Drawn Early Birds won Pairings 1 0 0 Matches 3 0 0" in page
    assert "Night 0 3\N{EN DASH}0" in page
    for odd in ("team=night-owls&team=night-owls", "team=nobody&team=night-owls", "team=%00"):
        assert "Choose two different" in text(anonymous, f"/leaderboard/compare/?{odd}")


def test_every_page_with_an_interval_mentions_the_layouts(rivals, bob, client_of):
    cup = play_and_rate([*rivals, *make_teams(2)])
    duel = "/leaderboard/compare/?team=early-birds&team=night-owls"
    for url in ("/leaderboard/", "/my-team/results/", "/teams/early-birds/", duel):
        assert re.search(r"(the|these) layouts", text(client_of(bob), url)), url
    assert re.search(r"(the|these) layouts", text(client_of(bob), cup.get_absolute_url()))


def test_one_worker_rates_a_course_at_a_time_and_lost_work_is_redone(rivals, clock):
    play_and_rate(rivals)
    started_tournament(rivals)
    play_to_completion()
    lost = work.claim(Refresh, Refresh.objects.get(state="queued").pk)
    clock.shift(HOUR / 3600)
    queue.enqueue_for_version(rivals[0].agents.get())
    work_queue.run(queue.KIND, Refresh.objects.latest("pk").pk)
    assert rating(rivals[0]).matches == 3
    clock.shift(HOUR)
    work_queue.run(queue.KIND, lost.pk)
    assert rating(rivals[0]).matches == 6
    assert Refresh.objects.count() == 1


def test_migrate_computes_missing_ratings(rivals):
    play_and_rate(rivals)
    before = leaderboard_ratings()
    for model in (TournamentRating, VersionRating, TeamRating):
        model.objects.all().delete()
    Match.objects.update(fingerprint="")
    call_command("migrate", verbosity=0)
    update_ratings()
    assert leaderboard_ratings() == before
