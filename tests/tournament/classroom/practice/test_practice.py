"""Tests for practice matches and version comparisons on the server, from the form to the viewer."""

import errno
import itertools
import threading
from concurrent.futures import Future
from datetime import timedelta

import pytest

from pacman_engine.agents import team_path
from pacman_engine.teams.upload.archive import TeamArchive
from tests.tournament.factories import add_agent, finish_job, make_teams
from tests.tournament.permission_matrix import (
    A,
    Endpoint,
    I,
    M,
    S,
    T,
    access_violations,
    allow,
    cross_course_violations,
    uncovered_patterns,
)
from tests.tournament.pipeline.real_tournament import run_master, started_tournament
from tests.tournament.simulated_term import DAY, make_baselines, play_to_completion
from tournament.classroom.courses.lifecycle import create_course
from tournament.classroom.practice import opponents, services
from tournament.classroom.practice.models import Practice
from tournament.classroom.practice.runner import PracticeRunner
from tournament.core.background import work
from tournament.core.files import store
from tournament.domain.agents.models import Agent, Check, Team
from tournament.domain.courses.models import Course
from tournament.domain.permissions import Audience
from tournament.domain.tournaments import master_lease
from tournament.pipeline.dispatch.dispatcher import Dispatcher

PAGE = "/my-team/practice/"


class FakeMaster:
    """A fake PyMW master whose matches are completed explicitly by the test."""

    def __init__(self):
        self.tasks, self.left, self.moves = [], 0, itertools.count()
        self.master = PracticeRunner(1, lambda: None, lambda workers: self)

    def submit_task(self, _, input_data, **__):
        self.tasks.append((Future(), input_data[0]))
        return self.tasks[-1][0]

    def leave(self):
        self.left += 1
        self.tasks.clear()

    def end(self, place=0, score=1):
        task, match = self.tasks.pop(place)
        replay = {"layout": "", "faults": [], "starter": 0, "moves": str(next(self.moves))}
        replay["score"] = score if match["side"] == "red" else -score
        if not task.cancelled():
            task.set_result({"replay": replay, "logs": {"red": {}, "blue": {}}, "seconds": 30})

    def play_all(self, score=lambda match: 1):
        while self.master.step():
            self.end(score=score(self.tasks[0][1]))


@pytest.fixture
def machine(rivals):
    Agent.objects.update(sha256=store.put(b"agent"))
    return FakeMaster()


@pytest.fixture
def ask(client_of, rivals):
    def ask(user, opponent="greedy", boards=("glowworm",), **more):
        agent = Agent.objects.filter(team__members=user).first()
        form = {"agent": agent.pk, "opponent": opponent, "boards": boards, **more}
        return client_of(user).post(PAGE, form, follow=True).text

    return ask


@pytest.mark.django_db(transaction=True)
def test_practice_needs_consent_and_each_team_sees_only_its_own_debug_log(
    rivals, ask, client_of, bob, eve, vic
):
    for team, name in zip(rivals, ("crasher", "greedy"), strict=True):
        source = team_path(name).read_bytes() + b"# theirs"
        archive = TeamArchive({f"{name}.py": source}, f"{name}.py")
        team.agents.update(sha256=store.put(archive.to_zip()))
    theirs = rivals[1].agents.get().pk
    assert "no longer available" in ask(bob, theirs)
    client_of(eve).post(f"{PAGE}allow/", {"allowed": "1"})
    assert "1st in the queue" in ask(bob, theirs, publishes="on")
    run_master(workers=1)
    page = Practice.objects.get().get_absolute_url()
    assert client_of(bob).get(page).text.count("Forfeited") == 2
    owls, birds, other = map(client_of, (bob, eve, vic))
    assert "crasher.py" in owls.get(f"{page}2/notes-blue.json").text
    assert owls.get(f"{page}2/proof.json").json()["archives"] == []
    assert birds.get(f"{page}2/notes-red.json").status_code == 200
    for client, end in ((owls, "2/notes-red.json"), (birds, "2/notes-blue.json"), (other, "")):
        assert client.get(page + end).status_code == 403
    assert "no practice matches that are visible" in other.get("/teams/night-owls/practice/").text
    birds.post(f"{page}publish/", {"wanted": "1"})
    assert "0 won, 0 drawn, 2 lost." in other.get("/teams/early-birds/practice/").text
    assert other.get(f"{page}1/film.json").json()["moves"] > 0
    assert "data-notes" not in other.get(f"{page}1/").text
    assert other.get(f"{page}1/notes-red.json").status_code == 403


@pytest.mark.database
def test_a_tournament_preempts_practice_which_resumes_afterwards(
    machine, rivals, ask, client_of, bob, eve
):
    master_lease.acquire(interface="multicore", workers=1)
    ask(bob, boards=["glowworm", "citadel"])
    machine.master.step()
    Team.objects.filter(pk=rivals[0].pk).update(name="Renamed meanwhile")
    machine.end()
    machine.master.step()
    assert "2nd in the queue.</strong> About 3 min left." in ask(eve)
    first = Practice.objects.last()
    assert client_of(bob).get(f"{first.get_absolute_url()}live/").text.count(">Waiting<") == 3
    started_tournament(rivals)
    assert (machine.master.step(), machine.left) == (False, 1)
    assert "behind a tournament" in client_of(bob).get(first.get_absolute_url()).text
    play_to_completion()
    machine.play_all()
    assert [one.outcome[:5] for one in Practice.objects.all()] == ["2 won", "4 won"]


def test_a_master_finishes_queued_practice_before_it_exits_when_idle(machine, rivals, ask, bob):
    ask(bob)
    for job in started_tournament(rivals).jobs.all():
        finish_job(job)
    owner = master_lease.acquire(interface="multicore", workers=1)
    master = Dispatcher(
        pymw=None, checker=None, owner=owner, workers=1, loop_tasks=[machine.master]
    )
    master.wait = lambda seconds: machine.end()
    master.run(threading.Event(), until_idle=True)
    assert Practice.objects.get().state == "done"


def test_results_are_stored_in_order_and_once_even_with_two_masters(machine, ask, bob):
    ask(bob)
    other = FakeMaster()
    for one in (machine, other):
        one.master.step()
    machine.end(1, score=-5)
    machine.master.step()
    assert Practice.objects.get().played == 0
    for one in (other, machine):
        one.end(0, score=7)
        one.master.step()
    machine.end(score=-4)  # This master has resumed from the other master's progress.
    machine.master.step()
    assert [match.score for match in Practice.objects.get().matches.all()] == [7, -4]


def test_a_team_is_limited_to_one_practice_at_a_time_and_a_daily_quota(
    machine, ask, clock, client_of, bob, eve
):
    Course.objects.update(practice_matches=4)
    ask(bob, boards=["glowworm", "citadel"])
    assert "already playing practice matches" in ask(bob)
    client_of(bob).post(f"{Practice.objects.get().get_absolute_url()}stop/")
    ask(bob)
    machine.play_all()
    assert "4 matches, but your team has 2 left" in ask(bob, boards=["glowworm", "citadel"])
    assert "in the queue" in ask(eve, boards=["glowworm", "citadel"])
    clock.shift(DAY)
    assert "in the queue" in ask(bob, boards=["glowworm", "citadel"])


def test_a_server_error_ends_the_practice_with_a_message(machine, ask, bob):
    ask(bob)
    while machine.master.step():
        machine.tasks[-2][0].set_exception(OSError())
    assert "not caused by your code" in Practice.objects.get().outcome
    Agent.objects.update(sha256="00" * 32)
    ask(bob)
    machine.master.step()
    assert "is missing" in Practice.objects.first().outcome


def test_a_full_disk_only_delays_a_practice(machine, ask, bob, monkeypatch):
    monkeypatch.setattr(work, "BACKOFF", timedelta(0))
    ask(bob)
    for _ in range(10):
        machine.master.step()
        machine.tasks[0][0].set_exception(OSError(errno.ENOSPC, "No space left on device"))
        machine.tasks.clear()
    machine.play_all()
    assert Practice.objects.get().outcome == "2 won, 0 drawn, 0 lost."


def test_non_consecutive_failures_do_not_end_the_practice(machine, ask, bob):
    ask(bob, boards=["glowworm", "citadel"])
    for _ in range(3):
        machine.master.step()
        machine.tasks[0][0].set_exception(OSError())
        machine.tasks.clear()
        machine.master.step()
        machine.end()
    machine.play_all()
    assert Practice.objects.get().outcome == "4 won, 0 drawn, 0 lost."


def test_the_next_course_inherits_the_practice_limits(course, ada):
    course.comparisons = 3
    assert create_course(name="Next", owner=ada, follows=course).comparisons == 3


def test_withdrawing_consent_cancels_pending_practice(machine, rivals, ask, bob):
    services.allow(team=rivals[1], allowed=True)
    ask(bob, rivals[1].agents.get().pk)
    machine.master.step()
    services.allow(team=rivals[1], allowed=False)
    machine.end()
    assert not machine.master.step()
    assert (Practice.objects.get().state, Practice.objects.get().played) == ("cancelled", 0)


def test_baselines_and_published_agents_of_archived_courses_are_offered(rivals, robotics, clock):
    make_baselines(1)
    former, private = make_teams(2, "Old")
    robotics.teams.add(former, private)
    former.agents.update(published=True, sha256="cd" * 32)
    assert opponents.PUBLISHED not in opponents.available_to(rivals[0])
    Course.objects.filter(pk=robotics.pk).update(archived_at="2026-01-01T00:00Z")
    offered = [str(one) for kind in opponents.available_to(rivals[0]).values() for one in kind]
    assert offered[:3] == ["Baseline 002 v1", "Old 003 v1", "baseline"]


@pytest.mark.database
def test_a_comparison_obeys_limits_yields_to_practice_and_stops_when_decided(
    machine, rivals, ask, client_of, ada, bob, eve
):
    old, student = rivals[0].agents.get(), client_of(bob)
    new = add_agent(rivals[0], sha256=old.sha256)
    Check.objects.create(agent=new, state="done")
    form = {"old": old.pk, "new": new.pk, "opponents": ["baseline", "greedy"]}
    assert student.post(PAGE, form | {"browser": ""}).url == f"/agents/{new.pk}/play/?old={old.pk}"
    assert "two different submissions" in student.post(PAGE, form | {"old": new.pk}).text
    assert "comparisons are turned off" in student.post(PAGE, form).text
    limits = {"practice_matches": 48, "comparisons": 1, "comparison_matches": 301}
    client_of(ada).post("/instructor/course/practice/", limits)
    page = student.post(PAGE, form).url
    assert "1st in the queue" in ask(eve)
    machine.play_all(lambda match: 1 if match["name"].endswith("v2") else -1)
    assert Practice.objects.last().played == 44
    assert "v2 is better than v1 on these layouts." in student.get(page).text
    assert "limit of server comparisons" in student.post(PAGE, form).text


PRACTICE_URL = "/practice/{practice}/"
WALK = [
    Endpoint(PAGE, allow(S, M, I)),
    Endpoint(f"{PAGE}allow/", allow(S, M, I), "post"),
    Endpoint("/instructor/course/practice/", allow(I), "post"),
    Endpoint("/teams/night-owls/practice/", allow(A, S, M, I)),
    *(
        Endpoint(PRACTICE_URL + end, allow(M, T, I))
        for end in ("", "live/", "1/", "1/film.json", "1/proof.json")
    ),
    Endpoint(f"{PRACTICE_URL}1/notes-red.json", allow(M, T, I)),
    Endpoint(f"{PRACTICE_URL}1/debug/red/", allow(M, T, I)),
    Endpoint(f"{PRACTICE_URL}stop/", allow(M, I), "post"),
    Endpoint(f"{PRACTICE_URL}publish/", allow(M), "post"),
]


def test_permission_matrix(machine, ask, bob, people, robotics, ida, client_of):
    ask(bob)
    machine.play_all()
    names = {"practice": Practice.objects.get().pk}
    assert [
        one for who in Audience for one in access_violations(WALK, names, who, people[who])
    ] == []
    assert cross_course_violations(WALK, names, client_of(ida)) == []
    assert uncovered_patterns(WALK, "practice", **names) == []
