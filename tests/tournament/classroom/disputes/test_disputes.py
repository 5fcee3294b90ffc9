"""Tests for disputing a match and for instructors' rulings.

The end-to-end test of a whole term covers a disputed match that the real master re-runs.
"""

import errno
import json
import re
from concurrent.futures import Future
from types import SimpleNamespace

import pytest

from pymw_bridge.interpreter.constants import WASMTIME
from tests.tournament.built_once import built_once
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import HOUR, notifications_of, play_to_completion
from tournament.classroom.disputes.models import Contest
from tournament.classroom.disputes.rerun import DisputeRunner
from tournament.classroom.disputes.services import apply_ruling
from tournament.core.background import work
from tournament.core.files import store
from tournament.domain.agents.models import Agent
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import Job, Match
from tournament.pipeline import job_controls
from tournament.results.ratings.leaderboard import leaderboard
from tournament.results.replays.models import Gif
from tournament.volunteers.jobs.workunit_terms import terms_of

REPLAY = {"moves": "NS", "starter": 0, "end": "length", "faults": [], "score": 3, "digest": "d"}
REPLAY["evidence"] = {"fuel": None, "evidence_digest": "e", "runtime": {"wasmtime": WASMTIME}}


@pytest.fixture
@built_once
def matches(clock, rivals):
    """The three matches between bob's and eve's teams.

    Bob's team, Night Owls, won them as blue, red and blue, by 3, 1 and 2 points.
    """
    Agent.objects.update(sha256=store.put(b"agent"))
    started_tournament(rivals)
    play_to_completion()
    Match.objects.update(replay_sha256=store.put(json.dumps(REPLAY).encode()))
    return list(Match.objects.all())


class FakeMaster:
    """A fake PyMW master whose task is completed explicitly by the test."""

    def submit_task(self, _, input_data, **__):
        self.task = Future()
        self.task.call = SimpleNamespace(args=input_data)
        return self.task


def decide(match, ruling):
    apply_ruling(match=match, ruling=ruling, reason="Our board was wrong", actor=None)
    job = Job.objects.get()
    return job.outcome, job.first_wins, job.second_wins, job.score


@pytest.mark.database
def test_a_dispute_survives_a_master_restart_and_reports_the_first_difference(
    matches, clock, client_of, eve, ada, vic
):
    page, machine, student = matches[0].get_absolute_url(), FakeMaster(), client_of(eve)
    student.post(f"{page}contest/", {"reason": "<b>Odd</b>"})
    assert "already been requested" in student.post(f"{page}contest/", follow=True).text
    DisputeRunner(machine).step()
    assert terms_of([machine.task]) == [None], "no host gets it"
    clock.shift(HOUR)
    master = DisputeRunner(machine)
    master.step()
    machine.task.set_result({"matches": [{"replay": REPLAY | {"moves": "NW"}}]})
    assert (master.step(), master.step()) == (True, False)
    assert re.search(r"differed .* Move 1 .*agent 1.* is W .* S\.", notifications_of(eve)[-1])
    assert "&lt;b&gt;Odd" in client_of(ada).get(page).text
    assert (
        "Odd" not in client_of(vic).get(page).text + client_of(vic).get(f"{page}contest/live/").text
    )
    assert "Early Birds has disputed" in client_of(ada).get("/instructor/").text
    student.post(f"{page}contest/", {"accept": ""})
    assert "has disputed" not in client_of(ada).get("/instructor/").text


@pytest.mark.parametrize("is_pruned", [False, True])
def test_a_match_with_an_earlier_fuel_table_is_rerun_without_comparing_fuel(
    matches, client_of, eve, is_pruned
):
    job = Job.objects.get()
    runtime = {**job.spec["runtime"], "wasmtime": "1.2.3"}
    Job.objects.update(spec={**job.spec, "runtime": runtime})
    old = REPLAY | {"evidence": {"fuel": None, "evidence_digest": "old", "runtime": runtime}}
    Match.objects.update(replay_sha256=store.put(json.dumps(old).encode()), digest=REPLAY["digest"])
    client_of(eve).post(f"{matches[0].get_absolute_url()}contest/")
    if is_pruned:
        Match.objects.update(pruned_replay_digest="0" * 64)
    master = DisputeRunner(machine := FakeMaster())
    master.step()
    assert machine.task.call.args[0]["runtime"] == job.spec["runtime"]
    machine.task.set_result({"matches": [{"replay": REPLAY}]})
    master.step()
    assert Contest.objects.get().is_same
    assert "Fuel could not be compared" in notifications_of(eve)[-1]


def test_a_failed_rerun_is_reported_and_can_be_requested_again(matches, client_of, ada):
    page, machine = matches[0].get_absolute_url(), FakeMaster()
    client_of(ada).post(f"{page}contest/")
    master = DisputeRunner(machine)
    while master.step():
        machine.task.set_exception(OSError())
        master.step()
    assert "could not be re-run. A server error" in client_of(ada).get(page).text
    assert "waiting to be re-run" in client_of(ada).post(f"{page}contest/", follow=True).text


def test_a_team_can_have_at_most_three_open_disputes(matches, rivals, client_of, eve):
    started_tournament(rivals, name="Second")
    play_to_completion()
    for match in Match.objects.all()[:4]:
        response = client_of(eve).post(f"/matches/{match.pk}/contest/", follow=True)
    assert "3 open disputes" in response.text
    apply_ruling(match=matches[0], ruling="", reason="It was fair", actor=None)
    assert Contest.objects.filter(is_open=True).count() == 2


@pytest.mark.database
def test_a_pairing_leads_only_instructors_to_its_corrections(matches, client_of, ada, bob):
    url = matches[0].job.get_absolute_url()
    pages = [client_of(user).get(url).text for user in (ada, bob)]
    assert [('#correct"' in page, 'id="correct"' in page) for page in pages] == [
        (True, True),
        (False, False),
    ]


def test_a_ruling_is_previewed_and_then_sent_to_both_teams(matches, client_of, ada, bob, eve):
    decide(matches[0], "red")
    staff, url = client_of(ada), f"/matches/{matches[2].pk}/ruling/"
    given = {"ruling": "red", "reason": "The same {board}"}
    preview = staff.post(url, given).text
    assert "Early Birds beat Night Owls 2\N{EN DASH}1" in preview
    assert "2 → <strong>1</strong>" in preview
    staff.post(url, given | {"publish": "", "reason": " "})
    assert leaderboard(course=FIRST)[0].team.name == "Night Owls"
    staff.post(url, given | {"publish": ""})
    assert leaderboard(course=FIRST)[0].team.name == "Early Birds"
    for user in (bob, eve):
        assert notifications_of(user)[-1].endswith(
            "awarded to Early Birds. Reason: The same {board}"
        )
    assert "The same {board}" in client_of(bob).get(matches[0].job.get_absolute_url()).text
    assert b"red,The same {board}" in staff.get("/tournaments/tiny-cup/matches.csv").getvalue()


def test_rulings_determine_the_job_outcome_and_can_be_undone(matches, anonymous):
    assert decide(matches[0], "annulled") == ("second", 0, 2, -3)
    anonymous.get(matches[0].job.get_absolute_url())
    assert Gif.objects.get().match == matches[2]
    assert decide(matches[2], "draw") == ("second", 0, 1, -1)
    assert decide(matches[1], "annulled") == ("draw", 0, 0, 0)
    decide(matches[2], "annulled")
    assert leaderboard(course=FIRST)[0].tally.jobs == 0
    # Existing databases contain this text, and the code recognises it.
    assert Job.objects.get().annulled == "all three matches are annulled."
    assert [decide(match, "") for match in matches][-1] == ("second", 0, 3, -6)
    assert leaderboard(course=FIRST)[0].tally.points == 3


def test_a_match_keeps_its_ruling_if_a_requeue_gives_the_same_result(matches):
    decide(matches[0], "annulled")
    job_controls.requeue(job=matches[0].job, actor=None)
    play_to_completion()
    assert (Job.objects.get().second_wins, Match.objects.first().ruling) == (2, "annulled")


def test_a_full_disk_only_delays_a_dispute(matches, clock, client_of, eve):
    client_of(eve).post(f"{matches[0].get_absolute_url()}contest/", {"reason": "Odd"})
    machine = FakeMaster()
    runner = DisputeRunner(machine)
    for _ in range(work.MAX_FAILURES + 1):
        runner.step()
        machine.task.set_exception(OSError(errno.ENOSPC, "No space left on device"))
        runner.step()
        runner.step()
        assert Contest.objects.values_list("state", "attempt").get() == ("queued", 0)
        clock.shift(work.BACKOFF)
