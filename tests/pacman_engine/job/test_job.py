"""Tests for job specs, job results and the detection of forged results."""

from __future__ import annotations

import copy
import hashlib
import itertools
import json

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from pacman_engine.job import (
    JobError,
    check_result,
    job_outcome,
    job_spec,
    play_job,
    representative,
)
from pacman_engine.job.result_check import evidence_of
from pacman_engine.layout import Layout, load_layout
from pacman_engine.match.digests import digest
from pacman_engine.match.fuel import fuel_document
from pacman_engine.match.replay import verify
from pacman_engine.rules import UnknownRules
from pacman_engine.runtime import WASMTIME_VERSION, current_image
from pacman_engine.teams.interface import BackendUnavailable
from pacman_engine.teams.upload.archive import find_team
from tests.timeouts import LONG_TIMEOUT

from .fake_metering import IMAGE, RUNTIME, WASMTIME, metered, metered_spec

BOARD = """\
%%%%%%%%%%
%3 .  . 4%
%  .  .  %
%1 .  . 2%
%%%%%%%%%%
"""
OTHER = BOARD.replace("%  .  .  %", "%  %  %  %")
LAYOUTS = [Layout.parse(BOARD, "small"), Layout.parse(OTHER, "other")]


def team(name):
    return {"name": name, "sha256": find_team(name).sha256, "options": {}}


def spec_of(job="t.1.1-2", red="greedy", blue="crasher", **changes):
    values = {
        "tournament": "t",
        "job": job,
        "red": team(red),
        "blue": team(blue),
        "layouts": LAYOUTS,
        "length": 120,
        "rules": "modern",
        "secret": "s3cret",
        "limits": {"move": LONG_TIMEOUT, "warning": LONG_TIMEOUT},
        "backend": "none",
    }
    return job_spec(**{**values, **changes})


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    path = tmp_path_factory.mktemp("job")
    for name in ("greedy", "crasher", "wanderer"):
        archive = find_team(name)
        (path / f"{archive.sha256}.zip").write_bytes(archive.to_zip())
    return path


@pytest.fixture
def here(folder, monkeypatch):
    monkeypatch.chdir(folder)


def play_metered(folder, spec):
    with pytest.MonkeyPatch.context() as patch:
        patch.chdir(folder)
        metered(patch)
        return play_job(spec)


@pytest.fixture(scope="module")
def unmetered(folder):
    """Return the spec and result of a job played on the `none` backend, without fuel."""
    with pytest.MonkeyPatch.context() as patch:
        patch.chdir(folder)
        spec = spec_of()
        return spec, play_job(spec)


@pytest.fixture(scope="module")
def counted(folder):
    """Return the spec and result of a short job played with fake fuel metering."""
    spec = metered_spec(spec_of(length=20))
    spec["teams"][1]["options"]["after"] = "3"  # Number of moves before the team crashes.
    return spec, play_metered(folder, spec)


@pytest.fixture(scope="module", params=["unmetered", "counted"])
def played(request):
    return request.getfixturevalue(request.param)


def test_matches_one_and_two_swap_sides_and_three_uses_another_layout():
    first, second, third = spec_of()["matches"]
    assert (first["red"], second["red"]) == (0, 1)
    assert first["layout"] == second["layout"] != third["layout"]
    assert len({m["seed"] for m in (first, second, third)}) == 3
    assert [m["number"] for m in (first, second, third)] == [1, 2, 3]


def test_the_spec_is_a_function_of_secret_tournament_and_job():
    assert spec_of() == spec_of()
    seeds = {
        spec["matches"][0]["seed"]
        for spec in (
            spec_of(),
            spec_of(job="t.1.1-3"),
            spec_of(secret="other"),
            spec_of(tournament="u"),
        )
    }
    assert len(seeds) == 4


def test_random_choices_vary_between_jobs():
    specs = [spec_of(job=str(n)) for n in range(40)]
    assert {s["matches"][2]["red"] for s in specs} == {0, 1}
    assert {s["matches"][0]["layout_name"] for s in specs} == {"small", "other"}
    for place in range(3):
        assert {s["matches"][place]["starter"] for s in specs} == {0, 1}


def test_the_spec_contains_its_layouts_as_text_and_survives_json():
    spec = spec_of(layouts=["RANDOM", "glowworm"])
    assert json.loads(json.dumps(spec)) == spec
    for match in spec["matches"]:
        assert load_layout(match["layout_name"]).text == match["layout"]


def test_with_one_layout_the_third_match_is_on_a_maze():
    spec = spec_of(layouts=LAYOUTS[:1])
    assert spec["matches"][0]["layout_name"] == "small"
    assert spec["matches"][2]["layout_name"].startswith("RANDOM")


@pytest.mark.parametrize(
    "changes",
    [
        {"length": 0},
        {"length": 10**6},
        {"rules": "chess"},
        {"backend": "magic"},
        {"layouts": []},
        {"layouts": ["nowhere"]},
        {"limits": {"move": -1}},
        {"limits": {"tea": 5}},
        {"limits": {"move": "3"}},
        {"limits": {"warnings": 2.5}},
        {"secret": ""},
    ],
)
def test_a_spec_that_cannot_be_played_is_refused(changes):
    with pytest.raises((ValueError, UnknownRules)):
        spec_of(**changes)


def test_a_played_job_is_valid_for_its_spec(played):
    spec, result = played
    assert check_result(spec, result) == []
    assert json.loads(json.dumps(result)) == result
    assert len(result["matches"]) == 3
    assert result["outcome"] == job_outcome(result["matches"])


def test_rerunning_a_job_gives_the_same_digests(unmetered, here):
    spec, result = unmetered
    again = play_job(spec)
    assert [m["evidence_digest"] for m in again["matches"]] == [
        m["evidence_digest"] for m in result["matches"]
    ]


def without_wall_time(result):
    return {**result, "matches": [{**match, "seconds": 0} for match in result["matches"]]}


def test_a_metered_result_is_deterministic_except_for_wall_time(counted, folder):
    spec, result = counted
    assert without_wall_time(play_metered(folder, spec)) == without_wall_time(result)


def test_a_sandboxed_result_is_deterministic_and_valid(here):
    spec = spec_of(length=40, backend="wasm", image=current_image().sha256)
    results = [play_job(spec) for _ in range(2)]
    assert without_wall_time(results[0]) == without_wall_time(results[1])
    assert check_result(spec, results[0]) == []
    assert all(sum(match["fuel"]["moves"]) > 0 for match in results[0]["matches"])


def test_result_and_replays_record_the_runtime(counted):
    spec, result = counted
    assert result["runtime"] == RUNTIME
    for match_spec, match in zip(spec["matches"], result["matches"], strict=True):
        evidence = match["replay"]["evidence"]
        assert evidence["runtime"]["image"] == IMAGE
        assert evidence["runtime"]["wasmtime"] == WASMTIME
        assert evidence["runtime"]["backend"] == "wasm"
        assert evidence["evidence_digest"] == match["evidence_digest"]
        assert evidence["limits"] == spec["limits"]
        shas = [entry["sha256"] for entry in spec["teams"]]
        assert evidence["archives"] == (shas if match_spec["red"] == 0 else shas[::-1])
        assert verify(match["replay"]) == []


def test_validation_ignores_number_format_and_key_order_of_limits(counted, folder):
    """A JSON store may return 3 for 3.0 and may reorder the keys."""
    spec, result = counted
    limits = {name: int(value) for name, value in spec["limits"].items()}
    other = {**spec, "limits": dict(reversed(limits.items()))}
    assert json.dumps(other) != json.dumps(spec)
    assert check_result(other, result) == check_result(spec, result) == []
    assert check_result(spec, play_metered(folder, other)) == []


def test_metered_matches_record_fuel_for_every_move(counted, unmetered):
    for match in counted[1]["matches"]:
        assert len(match["fuel"]["moves"]) == match["moves"]
        assert match["fuel"] == match["replay"]["evidence"]["fuel"]
    assert all(match["fuel"] is None for match in unmetered[1]["matches"])
    assert unmetered[1]["runtime"] == {"image": "", "wasmtime": ""}


@pytest.mark.parametrize(
    ("runtime", "expected"),
    [
        ({"image": IMAGE, "wasmtime": "1.2.3"}, "1.2.3"),
        ({"image": IMAGE, "wasmtime": ""}, "fuel table"),
        ({"image": "", "wasmtime": "here"}, "image"),
        ({"image": "f" * 12, "wasmtime": "here"}, "image"),
        ({"image": "/etc/passwd", "wasmtime": "here"}, "image"),
        ({"image": "f" * 64, "wasmtime": "here"}, "f" * 64),
    ],
)
def test_a_job_for_another_runtime_is_rejected_with_an_explanation(
    here, tmp_path, monkeypatch, runtime, expected
):
    monkeypatch.setenv("IMAGES_DIR", str(tmp_path))
    if runtime["wasmtime"] == "here":
        runtime = {**runtime, "wasmtime": WASMTIME_VERSION}
    with pytest.raises(JobError, match=expected):
        play_job({**spec_of(), "backend": "wasm", "runtime": runtime})


def test_a_job_without_a_sandbox_has_no_runtime(here):
    with pytest.raises(JobError, match="runtime"):
        play_job({**spec_of(), "runtime": RUNTIME})
    with pytest.raises(ValueError, match="image"):
        spec_of(image=IMAGE)


def test_a_spec_for_the_sandbox_is_pinned_to_an_image_and_the_installed_wasmtime():
    spec = spec_of(backend="wasm", image=IMAGE)
    assert spec["runtime"] == {"image": IMAGE, "wasmtime": WASMTIME_VERSION}
    with pytest.raises(ValueError, match="full SHA-256"):
        spec_of(backend="wasm", image=IMAGE[:12])


def test_progress_rises_from_match_to_match(here):
    shares = []
    play_job(spec_of(blue="wanderer"), progress=shares.append)
    assert shares == sorted(shares)
    assert shares[0] == 0.0
    assert 0.66 < shares[-1] < 1


def test_an_archive_with_other_content_is_not_played(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    spec = spec_of()
    with pytest.raises(JobError, match="cannot be read"):
        play_job(spec)
    for entry in spec["teams"]:
        (tmp_path / entry["file"]).write_bytes(b"something else")
    with pytest.raises(JobError, match="does not have the SHA-256"):
        play_job(spec)


@pytest.mark.parametrize(
    ("field", "value", "error"),
    [
        ("engine_version", "0", JobError),
        ("rules_version", "0", JobError),
        ("format", "x", JobError),
        ("matches", [], JobError),
        ("limits", {"move": -1}, JobError),
        ("limits", {1: 2}, JobError),
        ("rules", "chess", JobError),
        ("length", 0, JobError),
        ("backend", "magic", BackendUnavailable),
    ],
)
def test_an_invalid_or_incompatible_spec_is_not_played(here, field, value, error):
    with pytest.raises(error):
        play_job({**spec_of(), field: value})


@pytest.mark.parametrize(
    ("field", "value"),
    [("red", 2), ("red", -1), ("starter", 5), ("number", 3), ("seed", "\ud800"), ("seed", ""),
     ("layout", "%")],
)  # fmt: skip
def test_an_invalid_match_spec_is_not_played(here, field, value):
    spec = spec_of()
    spec["matches"][1][field] = value
    with pytest.raises(JobError):
        play_job(spec)


@pytest.mark.parametrize("options", [{"depth": 3}, {"not a name": "1"}, {"a": ["b"]}])
def test_invalid_team_options_are_rejected(here, options):
    spec = spec_of()
    spec["teams"][0]["options"] = options
    with pytest.raises(JobError, match="options"):
        play_job(spec)


def test_an_archive_outside_the_folder_is_not_opened(here):
    spec = spec_of()
    spec["teams"][0]["file"] = "../team.zip"
    with pytest.raises(JobError, match="must not contain a path"):
        play_job(spec)


# --- forging ---------------------------------------------------------------------------------

# Fields that do not affect the score and cannot be verified without running the agents.
METADATA = {"seconds", "stdout", "stderr", "truncated", "message", "traceback", "hint", "warnings"}


def fields(document, path=()):
    """Yield the path of every scalar value in a result, except for unverifiable metadata."""
    if isinstance(document, dict):
        for key, value in document.items():
            if key not in METADATA or "evidence" in path:
                yield from fields(value, (*path, key))
    elif isinstance(document, list):
        for number, value in enumerate(document):
            yield from fields(value, (*path, number))
    else:
        yield path


def changed(result, path, value):
    forged = copy.deepcopy(result)
    place = forged
    for step in path[:-1]:
        place = place[step]
    if place[path[-1]] == value and type(place[path[-1]]) is type(value):
        return None
    place[path[-1]] = value
    return forged


def test_the_result_used_for_forgery_tests_contains_a_fault(played):
    assert any(m["faults"] for m in played[1]["matches"])


@pytest.mark.parametrize("value", [None, 7, -1, "x", True, 1.5, [], {}])
def test_replacing_any_field_of_a_result_is_detected(played, value):
    spec, result = played
    for path in fields(result):
        forged = changed(result, path, value)
        assert forged is None or check_result(spec, forged), path


@settings(max_examples=60, suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(data=st.data())
def test_every_small_change_to_a_field_is_detected(played, data):
    spec, result = played
    path = data.draw(st.sampled_from(sorted(fields(result), key=str)))
    old = result
    for step in path:
        old = old[step]
    near = {
        str: lambda: st.one_of(
            st.just(old[:-1] + ("0" if old[-1:] != "0" else "1")), st.just(old[:-1]),
            st.sampled_from(["red", "blue", "draw", "N", "-", "length", "fault", "void", "crash"]),
        ),
        int: lambda: st.integers(old - 2, old + 2),
    }.get(type(old), lambda: st.integers())()  # fmt: skip
    forged = changed(result, path, data.draw(near))
    assert forged is None or check_result(spec, forged), path


def test_no_field_can_be_left_out_or_added(played):
    spec, result = played
    for path in fields(result):
        for change in ("drop", "add"):
            forged = copy.deepcopy(result)
            place = forged
            for step in path[:-1]:
                place = place[step]
            if change == "add" and isinstance(place, dict):
                place["more"] = 1
            elif change == "drop" or isinstance(place, list):
                del place[path[-1]]
            assert check_result(spec, forged), (change, path)


@pytest.mark.parametrize("field", ["stdout", "stderr", "drawn"])
@pytest.mark.parametrize("text", ["half a character: \ud83d", "x" * 10**6], ids=["half", "long"])
def test_text_that_cannot_be_stored_or_shown_is_refused(played, field, text):
    spec, result = played
    forged = copy.deepcopy(result)
    call = {"call": "act", "agent": 1, "move": 1, "stdout": "", "stderr": "", "drawn": ""}
    forged["matches"][1]["logs"]["blue"]["calls"] = [{**call, "truncated": False, field: text}]
    assert f"logs.blue.calls[0].{field}" in check_result(spec, forged)[0]


@pytest.mark.parametrize("seconds", [float("nan"), float("inf"), -0.1, 10**400, True])
def test_invalid_durations_are_rejected(played, seconds):
    spec, result = played
    forged = copy.deepcopy(result)
    forged["matches"][0]["seconds"] = seconds
    assert check_result(spec, forged)


@settings(max_examples=60, suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(data=st.data())
def test_changed_fuel_is_detected_even_with_consistent_totals(counted, data):
    """Changing the fuel of a move also requires a different evidence digest."""
    spec, result = counted
    forged = copy.deepcopy(result)
    match = forged["matches"][data.draw(st.integers(0, 2))]
    moves = match["fuel"]["moves"]
    if not moves:
        return
    moves[data.draw(st.integers(0, len(moves) - 1))] += data.draw(st.integers(1, 10**6))
    starter = match["replay"]["starter"]
    match["fuel"] = fuel_document(match["fuel"]["startup"], moves, starter)
    match["replay"]["evidence"]["fuel"] = copy.deepcopy(match["fuel"])
    assert check_result(spec, forged)


def test_fuel_above_the_limits_is_detected_even_with_valid_digests(counted):
    spec, result = counted
    for part, number, expected in (("startup", 1, "agent 1"), ("moves", 3, "move 3")):
        forged = copy.deepcopy(result)
        for match_spec, match in zip(spec["matches"], forged["matches"], strict=True):
            changed = copy.deepcopy(match["fuel"])
            changed[part][number] = 10**13
            match["fuel"] = fuel_document(
                changed["startup"], changed["moves"], match_spec["starter"]
            )
            evidence = evidence_of(spec, match_spec, match["replay"], match["fuel"])
            match["replay"]["evidence"] = evidence
            match["evidence_digest"] = evidence["evidence_digest"]
        problems = check_result(spec, forged)
        assert len(problems) == 3
        assert all(expected in problem for problem in problems)


@pytest.mark.parametrize("field", ["image", "wasmtime"])
def test_a_result_from_another_runtime_is_rejected(counted, field):
    spec, result = counted
    other = {**spec, "runtime": {**RUNTIME, field: "2b" * 32}}
    problems = check_result(other, result)
    assert "The result's runtime does not match the job." in problems
    assert len(problems) > 3  # The evidence digests also depend on the runtime.


def test_metered_and_unmetered_results_are_not_interchangeable(counted, unmetered):
    spec, result = copy.deepcopy(unmetered)
    for match in result["matches"]:
        match["fuel"] = fuel_document([0] * 4, [0] * match["moves"], match["replay"]["starter"])
    assert check_result(spec, result)
    spec, result = copy.deepcopy(counted)
    for match in result["matches"]:
        match["fuel"] = None
    assert check_result(spec, result)


def test_a_changed_seed_is_detected_even_with_recomputed_digests(played):
    """Recomputing the digests can produce a legal match, but its seed must still match the spec."""
    spec, result = played
    forged = copy.deepcopy(result)
    replay = forged["matches"][0]["replay"]
    replay["seed"] = "0" * 64
    replay["digest"] = forged["matches"][0]["digest"] = digest(replay)
    assert any("seed" in problem for problem in check_result(spec, forged))


@pytest.mark.parametrize("junk", [None, 5, "x", [], {}, {"format": "pacman-result/2"}])
def test_a_result_of_the_wrong_shape_is_rejected(junk):
    assert check_result(spec_of(), junk)


def test_the_result_of_another_job_is_rejected(played):
    spec, result = played
    assert check_result(spec_of(job="t.1.1-9"), result)
    assert check_result({**spec, "teams": spec["teams"][::-1]}, result)


def test_a_job_for_engine_version_1_gives_the_old_result_format(folder):
    """Old and new workers may both compute the job, so their results must agree."""
    spec = metered_spec(spec_of(length=8)) | {"engine_version": "1"}
    result = play_metered(folder, spec)
    assert check_result(spec, result) == []
    assert result["format"] == "pacman-result/2"
    fields = {"stdout", "stderr", "truncated", "fault", "seconds", "warnings"}
    assert result["matches"][0]["logs"]["red"].keys() == fields


@pytest.mark.parametrize("seconds", [float("nan"), float("inf"), -1.0, "1", None, True, 10**400])
def test_seconds_must_be_a_finite_non_negative_number(played, seconds):
    spec, result = played
    forged = copy.deepcopy(result)
    forged["matches"][0]["seconds"] = seconds
    assert check_result(spec, forged)


# --- outcome and representative --------------------------------------------------------------


def matches_of(*results):
    """Return three match results with the given scores, from team 0's point of view.

    The teams alternate sides, as in a real job.
    """
    reds = (0, 1, 0)
    made = []
    for number, (red, score) in enumerate(zip(reds, results, strict=True), start=1):
        own = score if red == 0 else -score
        winner = "draw" if own == 0 else "red" if own > 0 else "blue"
        made.append({"number": number, "red": red, "score": own, "winner": winner,
                     "end": "length", "faults": []})  # fmt: skip
    return made


@pytest.mark.parametrize(
    ("results", "winner", "score", "shown"),
    [
        ((3, 4, 5), 0, 12, 3),
        ((-3, -4, -5), 1, -12, 3),
        ((3, 4, -20), 0, -13, 2),
        ((-1, -1, 20), 1, 18, 1),
        ((0, 0, 1), 0, 1, 3),
        ((5, -2, 0), 0, 3, 1),
        ((-5, 2, 0), 1, -3, 1),
        ((0, 2, -5), 1, -3, 3),
        ((2, -2, 0), None, 0, 3),
        ((0, 7, -7), None, 0, 1),
        ((0, 0, 0), None, 0, 1),
        ((3, 3, 0), 0, 6, 1),
    ],
)
def test_the_winner_is_decided_by_wins_and_then_by_total_score(results, winner, score, shown):
    matches = matches_of(*results)
    outcome = job_outcome(matches)
    assert (outcome["winner"], outcome["score"]) == (winner, score)
    assert representative(matches, outcome) == shown


def test_a_played_match_is_preferred_to_a_forfeit_as_representative():
    matches = matches_of(2, 9, 1)
    matches[1]["faults"] = [{}]
    assert representative(matches, job_outcome(matches)) == 1


def test_a_void_match_is_a_draw_and_the_last_choice_as_representative():
    matches = matches_of(0, 0, 0)
    matches[0]["end"] = "void"
    outcome = job_outcome(matches)
    assert (outcome["draws"], outcome["winner"]) == (3, None)
    assert representative(matches, outcome) == 2


def test_the_representative_always_agrees_with_the_outcome():
    for results in itertools.product(range(-3, 4), repeat=3):
        matches = matches_of(*results)
        outcome = job_outcome(matches)
        score = results[representative(matches, outcome) - 1]
        assert {0: score > 0, 1: score < 0, None: score == 0}[outcome["winner"]], results


def test_swapping_the_teams_swaps_the_outcome():
    for results in itertools.product((-2, 0, 1), repeat=3):
        there = job_outcome(matches_of(*results))
        back = job_outcome(matches_of(*(-score for score in results)))
        assert there["wins"] == back["wins"][::-1]
        assert there["score"] == -back["score"]


def test_the_seed_of_a_match_is_the_hmac_of_the_secret():
    import hmac

    text = json.dumps(["t", "t.1.1-2", "seed", 2])
    expected = hmac.new(b"s3cret", text.encode(), hashlib.sha256).hexdigest()
    assert spec_of()["matches"][1]["seed"] == expected


def test_play_job_has_the_task_name_that_volunteers_accept():
    assert f"{play_job.__module__}:{play_job.__qualname__}" == "pacman_engine.job:play_job"
