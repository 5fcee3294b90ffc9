"""Tests for finding the lines of a tournament's timeouts in the background."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.db import connection
from django.urls import reverse

from pacman_engine.match.timeout_search import TeamTimeouts
from pacman_engine.teams.library import Library
from tests.pacman_engine.match.timeout_teams import assert_names_line, marked_line, team
from tournament.classroom.disputes.models import Contest
from tournament.classroom.disputes.services import open_dispute
from tournament.core.background import work, work_queue
from tournament.core.files import store
from tournament.domain.agents.models import Membership, Trial
from tournament.domain.tournaments.models import Fault, Job, Match, TimeoutSearch, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.pipeline import timeout_searches
from tournament.pipeline.games import change_game
from tournament.results.forfeits import logged_fault
from tournament.results.notices.models import Notice
from tournament.results.notices.result_notifications import RANK_PREFIX
from tournament.results.replays.models import Gif

from .real_tournament import make_builtin_teams, run_master, started_tournament

pytestmark = pytest.mark.django_db(transaction=True)

ARCHIVE = team(act="time.sleep(60)  # here")
PLACE = f"myTeam.py line {marked_line(ARCHIVE)}"


@pytest.fixture
def tournament(request, make_user):
    """A finished tournament in which Bob's team has timed out in each of its matches.

    The optional parameter is the team's archive.
    """
    archive = getattr(request, "param", ARCHIVE)
    teams = make_builtin_teams("sleeper", "baseline", "wanderer")
    teams[0].agents.update(sha256=store.put(archive.to_zip()))
    Membership.objects.create(team=teams[0], user=make_user("bob", role="student"))
    started = started_tournament(teams, rounds=3)
    run_master(workers=1)
    Gif.objects.all().delete()
    assert Fault.objects.count() >= 6
    return started


@pytest.fixture
def searched(monkeypatch):
    """The digests of the matches in which the team's code is run again."""
    digests, locate = [], TeamTimeouts.locate

    def recording(self, replay, side, log):
        digests.append(replay["digest"])
        return locate(self, replay, side, log)

    monkeypatch.setattr(TeamTimeouts, "locate", recording)
    return digests


def finish_searches(finish_work):
    for _ in range(20):
        finish_work()
    assert TimeoutSearch.objects.get().state == work.WorkState.DONE


def results():
    return list(Job.objects.values()), list(Match.objects.values())


def test_every_timeout_gets_its_line_from_a_few_searches(tournament, searched, finish_work):
    before = results()
    finish_searches(finish_work)
    assert len(searched) == timeout_searches.MAX_SEARCHES
    assert set(Fault.objects.values_list("place", flat=True)) == {PLACE}
    assert results() == before
    for fault in Fault.objects.all():
        shown = logged_fault(fault, fault.match)
        assert_names_line(shown, ARCHIVE)
        assert ("probably" in shown["message"]) != fault.is_searched


def test_a_long_search_gives_way_to_other_work_and_is_repeated(
    tournament, monkeypatch, finish_work
):
    with monkeypatch.context() as patch:
        patch.setattr(timeout_searches, "MAX_BLOCKING_SECONDS", 0.0)
        patch.setattr(timeout_searches, "_has_other_work", iter([False, True, True]).__next__)
        patch.setattr("pacman_engine.check.background_call.POLL_INTERVAL", 0.0)
        timeout_searches.run_search(work.claim(TimeoutSearch, TimeoutSearch.objects.get().pk))
    assert not Fault.objects.filter(is_searched=True).exists()
    finish_searches(finish_work)
    assert set(Fault.objects.values_list("place", flat=True)) == {PLACE}


def test_the_notification_of_the_rank_gets_the_line(tournament, finish_work):
    notices = Notice.objects.filter(key__startswith=RANK_PREFIX)
    assert PLACE not in notices.get().sentence
    finish_searches(finish_work)
    assert PLACE in notices.get().sentence


@pytest.mark.parametrize("tournament", [team(start="time.sleep(60)  # here")], indirect=True)
def test_no_log_is_read_while_the_tournament_is_locked(tournament, monkeypatch, finish_work):
    in_transaction, get = [], store.get

    def recording(sha256):
        in_transaction.append(connection.in_atomic_block)
        return get(sha256)

    monkeypatch.setattr(store, "get", recording)
    finish_searches(finish_work)
    assert not Fault.objects.filter(place="").exists()
    assert set(in_transaction) == {False}


def test_only_the_team_and_the_staff_see_the_line(tournament, client, make_user, finish_work):
    fault, line = Fault.objects.first(), f"line {marked_line(ARCHIVE)}"
    log = reverse("replays:notes", args=[fault.match_id, fault.side])
    pairing = fault.match.job.get_absolute_url()
    client.force_login(make_user("ida", role="instructor"))
    cached = client.get(log)
    assert line not in cached.text
    finish_searches(finish_work)
    assert line in client.get(log, headers={"If-None-Match": cached["ETag"]}).text
    assert line in client.get(pairing).text
    client.force_login(make_user("zoe", role="student"))
    assert client.get(log).status_code == 403
    assert line not in client.get(pairing).text


def test_a_public_match_never_refers_to_a_hidden_one(tournament, monkeypatch, finish_work):
    public = Fault.objects.earliest("match__job__finished_at").match.job
    Job.objects.exclude(pk=public.pk).update(finished_at=public.finished_at + timedelta(hours=1))
    Tournament.objects.update(shown_until=public.finished_at)
    locate = timeout_searches._locate
    monkeypatch.setattr(
        timeout_searches,
        "_locate",
        lambda one, watch: None if one.match.job == public else locate(one, watch),
    )
    finish_searches(finish_work)
    for fault in Fault.objects.all():
        assert fault.place == ("" if fault.match.job == public else PLACE)


def test_other_work_has_priority(tournament, searched, finish_work):
    finish_work()
    search, count = TimeoutSearch.objects.get(), len(searched)
    assert timeout_searches.startable_searches(TimeoutSearch.objects.all())

    def is_waiting():
        work_queue.run(timeout_searches.KIND, search.pk)
        startable = timeout_searches.startable_searches(TimeoutSearch.objects.all())
        return len(searched) == count and not startable

    trial = Trial.objects.create(agent=search.entry.agent, report={})
    assert is_waiting()
    trial.delete()
    Tournament.objects.update(state=TournamentState.RUNNING)
    assert is_waiting()
    Tournament.objects.update(state=TournamentState.FINISHED)
    assert not is_waiting()


def test_a_search_ends_if_the_submission_is_lost(tournament):
    store.path(Fault.objects.first().entry.agent.sha256).unlink()
    search = work.claim(TimeoutSearch, TimeoutSearch.objects.get().pk)
    timeout_searches.run_whole_search(search)
    assert search.state == work.WorkState.DONE
    assert not Fault.objects.exclude(place="").exists()


def test_a_search_and_a_dispute_use_the_game_that_the_match_had(course, finish_work):
    archive = team(act="import pauses; time.sleep(pauses.LONG)  # here")
    change_game(course, None, rules="legacy", library=Library({"pauses.py": b"LONG = 60\n"}))
    teams = make_builtin_teams("sleeper", "wanderer")
    teams[0].agents.update(sha256=store.put(archive.to_zip()))
    started_tournament(teams)
    run_master(workers=1)
    Gif.objects.all().delete()
    change_game(course, None, rules="modern", library=Library({"pauses.py": b"LONG = 0\n"}))
    finish_searches(finish_work)
    open_dispute(match=Match.objects.first(), team=teams[0], reason="", actor=None)
    run_master(workers=1)
    places = Fault.objects.values_list("place", flat=True)
    assert list(places) == [f"myTeam.py line {marked_line(archive)}"] * 3
    assert Contest.objects.get().is_same
