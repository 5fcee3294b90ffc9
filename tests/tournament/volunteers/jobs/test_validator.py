"""Tests for validating volunteers' outputs: genuine, forged and malformed ones."""

from __future__ import annotations

import copy
import gzip
import json
import os
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from concurrent.futures.process import BrokenProcessPool
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from pacman_engine.job import job_spec, play_job
from pacman_engine.match.fuel import MAX_FUEL
from pacman_engine.match.replay import MAX_LENGTH
from pacman_engine.teams.runners.output import OutputByCall
from pacman_engine.teams.upload.archive import find_team
from pymw_bridge.boinc.task_documents import pack_output
from pymw_bridge.codec import ResultDocument
from tests.tournament.pipeline.real_tournament import make_builtin_teams, started_tournament
from tournament.domain.tournaments.models import Job
from tournament.pipeline.dispatch.validation import Validator
from tournament.volunteers.jobs.output_check import (
    MAX_OUTPUT_BYTES,
    _without_advice,
    validate_output_file,
)
from tournament.volunteers.jobs.validator import MatchJudge


@pytest.fixture(scope="module")
def played(tmp_path_factory: pytest.TempPathFactory) -> tuple[dict[str, Any], dict[str, Any]]:
    """Play a short job, and return its spec and its genuine result."""
    folder = tmp_path_factory.mktemp("job")
    teams = []
    for name in ("greedy", "wanderer"):
        archive = find_team(name)
        (folder / f"{archive.sha256}.zip").write_bytes(archive.to_zip())
        teams.append({"name": name, "sha256": archive.sha256})
    spec = job_spec(
        tournament="cup",
        job="cup/1",
        red=teams[0],
        blue=teams[1],
        layouts=["glowworm"],
        length=24,
        secret="a secret",
    )
    before = os.getcwd()
    os.chdir(folder)
    try:
        return spec, play_job(spec)
    finally:
        os.chdir(before)


@pytest.fixture
def examine(played: Any, tmp_path: Path) -> Callable[..., Any]:
    """Return a function that applies `change` to a copy of a genuine job result and returns the
    validator's verdict.
    """
    spec, honest = played

    def look(change: Callable[[dict[str, Any]], None] = lambda result: None) -> Any:
        result = copy.deepcopy(honest)
        change(result)
        (tmp_path / "output").write_bytes(pack_output(ResultDocument(ok=True, value=result)))
        return validate_output_file(spec, tmp_path / "output")

    return look


@pytest.fixture
def checker() -> Iterator[Validator]:
    made = Validator()
    yield made
    made.close()


def test_a_genuine_result_gets_a_digest(examine):
    found = examine()
    assert (len(found.digest), found.problem, found.faults) == (64, "", False)


def test_wall_clock_time_does_not_affect_the_digest(examine):
    def slower(result):
        result["matches"][1]["seconds"] += 100.0
        result["matches"][1]["logs"]["red"]["seconds"]["total"] += 1.0

    assert examine(slower).digest == examine().digest


def test_hosts_agree_whether_or_not_they_report_variables_and_the_line_of_an_illegal_action():
    def compared(kind, *frames):
        return _without_advice({"fault": {"kind": kind, "hint": "", "traceback": [*frames]}})

    frame = {"file": "myTeam.py", "line": 3}
    with_variables = {**frame, "variables": [{"name": "a", "value": "1"}]}
    assert compared("crash", with_variables) == compared("crash", frame) != compared("crash")
    assert compared("illegal", frame) == compared("illegal")


def test_the_wording_of_hints_does_not_affect_the_digest():
    fault = {"kind": "crash", "message": "IndexError", "hint": "Look at the list.", "traceback": []}
    log = {"stdout": "", "fault": fault}
    assert _without_advice(log) == _without_advice(
        {**log, "fault": {**fault, "hint": "Test it first."}}
    )
    assert _without_advice(log) != _without_advice(
        {**log, "fault": {**fault, "message": "KeyError"}}
    )
    assert _without_advice({**log, "fault": None})["fault"] is None


@pytest.mark.parametrize(
    "made_up", [{"stdout": "I was never here"}, {"drawn": "cells ff0000 1.1;"}, {"move": 7}]
)
def test_agent_output_and_drawings_affect_the_digest(examine, made_up):
    def printed(result, **changes):
        call = {"call": "act", "agent": 1, "move": 3, "stdout": "I was here", "stderr": ""}
        call |= {"drawn": "", "truncated": False, **changes}
        result["matches"][1]["logs"]["blue"]["calls"].append(call)

    found = examine(printed)
    assert examine(lambda result: printed(result, **made_up)).digest not in ("", found.digest)


@pytest.mark.parametrize("field", ["engine_version", "rules_version", "backend"])
def test_another_version_is_rejected_but_not_as_forged(examine, field):
    found = examine(lambda result: result.update({field: "1999"}))
    assert f"wrong {field.replace('_', ' ')}" in found.problem
    assert not found.forged


@pytest.mark.parametrize(
    "forge",
    [
        lambda result: result["matches"][0].update(score=99),
        lambda result: result["outcome"].update(wins=[3, 3]),
        lambda result: result["matches"][2]["replay"].update(moves=""),
        lambda result: result["matches"].pop(),
        lambda result: result.update(job="cup/2"),
        lambda result: result["matches"][0]["fuel"]["moves"].append(1),
        lambda result: result.clear(),
    ],
)
def test_an_impossible_result_is_forged(examine, forge):
    found = examine(forge)
    assert found.forged
    assert found.problem


@pytest.mark.parametrize(
    "data",
    [
        b"",
        b"no gzip",
        gzip.compress(b"{"),
        gzip.compress(b"[]"),
        gzip.compress(b'{"a":' * 100_000),
        gzip.compress(bytes(40_000_000)),
    ],
    ids=["empty", "no gzip", "half", "other document", "deep", "bomb"],
)
def test_a_malformed_output_is_rejected(played, tmp_path, data):
    (tmp_path / "output").write_bytes(data)
    found = validate_output_file(played[0], tmp_path / "output")
    assert found.problem
    assert not found.digest


def test_a_local_read_error_is_not_blamed_on_the_host(played, tmp_path):
    with pytest.raises(OSError, match="nowhere"):
        validate_output_file(played[0], tmp_path / "nowhere")


@pytest.mark.django_db
def test_only_a_result_of_the_current_generation_is_checked(checker, played, tmp_path):
    started_tournament(make_builtin_teams("baseline", "greedy"))
    job = Job.objects.get()
    Job.objects.filter(pk=job.pk).update(spec=played[0], generation=1)
    (tmp_path / "output").write_bytes(pack_output(ResultDocument(ok=True, value=played[1])))
    judge = MatchJudge(checker)
    keys = (job.task_key, Job.objects.get().task_key)
    old, new = judge.examine([(SimpleNamespace(key=k), None, tmp_path / "output") for k in keys])
    assert (old.obsolete, old.forged) == (True, False)
    assert new.digest


@pytest.mark.django_db
def test_a_crashed_validation_does_not_mark_the_result_as_forged(played, tmp_path):
    started_tournament(make_builtin_teams("baseline", "greedy"))
    job = Job.objects.get()
    (tmp_path / "output").write_bytes(b"")
    judge = MatchJudge(SimpleNamespace(run=lambda check, *work: _died()))
    (found,) = judge.examine([(SimpleNamespace(key=job.task_key), None, tmp_path / "output")])
    assert "crashed" in found.problem
    assert not found.forged


def _died():
    future = Future()
    future.set_exception(BrokenProcessPool("killed"))
    return future


def test_the_maximum_agent_output_fits_into_a_valid_result(examine):
    output = OutputByCall(MAX_LENGTH)
    for move in range(MAX_LENGTH // 2 + 6):
        output.begin("act", 0, move)
        output.outputs.keep(1, b"\x01" * 3_000)
        output.outputs.keep(3, b"cells ffffff 1.1 1.2 1.3 1.4 1.5 1.6 1.7;")
    calls = list(output.so_far().calls)
    fuel = len(json.dumps([MAX_FUEL] * MAX_LENGTH))

    def chatty(result):
        for match in result["matches"]:
            for log in match["logs"].values():
                log["calls"] = calls

    assert examine(chatty).digest
    # The evidence and the match each store the fuel of every move. This short job has few moves, so
    # the maximum size of those lists is added.
    assert len(json.dumps([calls] * 6, separators=(",", ":"))) + 6 * fuel < 0.95 * MAX_OUTPUT_BYTES


def test_an_error_reported_by_a_host_is_passed_on(played, tmp_path):
    error = {"type": "JobError", "message": "The disk is full.", "traceback": ""}
    (tmp_path / "output").write_bytes(pack_output(ResultDocument(ok=False, error=error)))
    found = validate_output_file(played[0], tmp_path / "output")
    assert found.problem.endswith(": JobError: The disk is full.")
    assert not found.forged


@pytest.mark.django_db
def test_each_output_is_validated_against_its_own_job(checker, played, tmp_path):
    started_tournament(make_builtin_teams("baseline", "greedy"))
    job = Job.objects.get()
    Job.objects.filter(pk=job.pk).update(spec=played[0])
    (tmp_path / "good").write_bytes(pack_output(ResultDocument(ok=True, value=played[1])))
    (tmp_path / "bad").write_bytes(b"no gzip")
    names = [(job.task_key, "good"), ("cup/gone#0", "good"), (job.task_key, "bad")]
    found = MatchJudge(checker).examine(
        [(SimpleNamespace(key=key), None, tmp_path / name) for key, name in names]
    )
    assert [bool(each.digest) for each in found] == [True, False, False]
    assert found[1].obsolete
