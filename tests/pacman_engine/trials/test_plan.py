"""Tests for the order of trial matches and for the level that their results give."""

from __future__ import annotations

import random
from statistics import mean

import pytest

from pacman_engine.layout import layout_names, load_layout
from pacman_engine.match.game import Game
from pacman_engine.trials.ladder import LADDER, STRATEGIES, label
from pacman_engine.trials.plan import (
    MAX_MATCHES,
    MIN_MATCHES,
    Change,
    Level,
    builtin_ladder,
    changes,
    new_trial,
    next_match,
    next_tip,
    waiting_matches,
    with_result,
)
from pacman_engine.trials.records import Verdict, records_of
from tests.pacman_engine.trials.trial_results import (
    earlier_trial,
    ended,
    finished_trial,
    released_trial,
    trial_after,
)

LABELS = [*map(label, LADDER), None]


def ladder_of(count):
    return [{"opponent": str(step), "label": f"Staff {step}"} for step in range(count)]


def stages(trial, score, choose=lambda waiting: waiting[0]):
    """Yield the trial after each match. `score` gives a match's score."""
    while waiting := waiting_matches(trial):
        match = choose(waiting)
        trial = with_result(trial, {**ended(match, "D"), "score": score(match)})
        yield trial


def noisy(strength, seed, noise=12):
    """Return scores against `ladder_of`, whose opponents are five points apart."""
    return lambda match: round(
        random.Random(f"{seed} {match['seed']}").gauss(
            5 * (strength - int(match["opponent"])), noise
        )
    )


@pytest.mark.parametrize(
    ("scripts", "beats", "next_step", "is_minimum"),
    [
        ("W W W W W W W W", 8, 8, False),
        ("", 0, 0, False),
        ("D D D D D D D D", 0, 0, False),
        ("W W W W W", 5, 5, False),
        ("W L L L L W", 2, 1, False),
        ("W W W W L W W W", 7, 4, False),
        ("W ? W", 2, 1, True),
    ],
)
def test_clear_records_give_the_level_that_they_show(scripts, beats, next_step, is_minimum):
    level = Level(**finished_trial(scripts)["level"])
    assert level == Level(beats, 8, LABELS[next_step], True, is_minimum)


@pytest.mark.parametrize("opponents", [1, 3, 8, 14, 15, 28, 40])
@pytest.mark.parametrize("seed", range(6))
def test_the_level_never_contradicts_the_grid_and_the_matches_are_bounded(opponents, seed):
    ladder = ladder_of(opponents)
    random.Random(seed).shuffle(ladder)
    for trial in stages(new_trial(ladder=ladder), noisy(seed * opponents / 5, seed)):
        level, records = Level(**trial["level"]), records_of(trial)
        assert level.beats == sum(record.is_beaten for record in records)
        for record in records:
            won, lost = record.count(1), record.count(-1)
            assert won >= max(1, lost) if record.is_beaten else won < max(1, len(record.matches))
            assert not (record.is_beaten and record.label == level.next_opponent)
        assert bool(level.next_opponent) == (level.is_final and level.beats < opponents)
    assert all(record.matches for record in records)
    assert MIN_MATCHES <= len(trial["matches"]) <= max(MAX_MATCHES, opponents)
    assert len({match["seed"] for match in trial["matches"]}) == len(trial["matches"])


@pytest.mark.parametrize("order", [1, -1], ids=["right order", "reversed"])
@pytest.mark.parametrize(("opponents", "beats"), [(3, 1), (3, 2), (8, 2), (8, 4), (8, 6)])
def test_the_level_follows_the_strength_in_any_order_of_the_ladder(order, opponents, beats):
    ladder = ladder_of(opponents)[::order]
    trials = (
        [*stages(new_trial(ladder=ladder), noisy(beats - 0.5, seed, 6))][-1] for seed in range(8)
    )
    assert mean(one["level"]["beats"] for one in trials) == pytest.approx(beats, abs=0.5)


@pytest.mark.parametrize("score", [20, -20])
def test_a_clear_case_needs_the_fewest_matches(score):
    assert len([*stages(new_trial(expected_level=8), lambda match: score)]) == MIN_MATCHES


def test_further_matches_go_to_the_closest_opponents():
    counts = [len(one.matches) for one in records_of(finished_trial("W W W WL"))]
    assert counts[0] == counts[-1] == 2
    assert counts[3] == max(counts) > 4


def test_an_opponent_against_which_the_team_holds_its_own_is_not_next():
    trial = finished_trial("WL LW WL WL")
    verdicts = {record.label: record.verdict for record in records_of(trial)}
    assert Verdict.EVEN in verdicts.values()
    assert verdicts[trial["level"]["next_opponent"]] == Verdict.NOT_BEATEN


def test_an_early_level_counts_only_what_was_played_and_names_no_opponent():
    assert new_trial()["level"] is None
    assert trial_after("L")["level"]["beats"] == 0
    for trial in (new_trial(), new_trial(expected_level=5)):
        assert Level(**trial_after("W", trial)["level"]) == Level(1, 8, None, False, False)


def test_a_trial_starts_at_the_previous_level():
    assert next_match(new_trial(expected_level=5))["label"] == LABELS[4]


@pytest.mark.parametrize("seed", range(5))
def test_the_final_level_depends_neither_on_the_start_nor_on_the_order_of_results(seed):
    def final(start, *choose):
        trial = new_trial(ladder=ladder_of(8), expected_level=start)
        *_, trial = stages(trial, noisy(4, seed), *choose)
        return trial["level"], [str(record) for record in records_of(trial)]

    assert final(0) == final(4 + seed, random.Random(seed).choice)


def test_every_opponent_is_first_met_on_an_ordinary_layout():
    first = [match["board"] for match in new_trial()["matches"][: len(LADDER)]]
    assert not {"keyhole", "hourglass", "long-night", "glowworm"} & set(first)
    assert len(set(first)) >= 6


@pytest.mark.parametrize("opponents", [1, 3, 8])
@pytest.mark.parametrize("count", [1, 2, 3, 12])
def test_every_layout_is_played_and_a_few_are_played_with_both_colours(opponents, count):
    names = layout_names()[:count]
    trial = new_trial([load_layout(name) for name in names], ladder_of(opponents))
    *_, trial = stages(trial, lambda match: 30)
    played = {(match["board"], match["side"]) for match in trial["matches"]}
    assert {board for board, _ in played} == set(names)
    assert count == 12 or len(played) == 2 * count


def test_the_tip_follows_the_rules_and_is_left_out_if_errors_lose_the_matches():
    def tip(trial):
        return next_tip(trial, records_of(trial)[0])

    lost = finished_trial("")
    assert "home" in tip(lost)
    assert "home" not in tip({**lost, "game": {"rules": "legacy"}}) != ""
    assert (
        tip({**lost, "matches": [{**one, "fault": {"kind": "x"}} for one in lost["matches"]]}) == ""
    )


@pytest.mark.parametrize(("forfeits", "played", "has_tip"), [(1, 3, True), (2, 4, False)])
def test_a_team_that_forfeits_half_of_its_matches_gets_no_tip(forfeits, played, has_tip):
    trial = new_trial()
    lost = ended(next_match(trial), "L")
    matches = [{**lost, "fault": {"kind": "x"}}] * forfeits + [lost] * (played - forfeits)
    record = records_of({**trial, "matches": matches})[0]
    assert (len(record.matches), bool(next_tip(trial, record))) == (played, has_tip)


def test_the_ladder_is_in_the_order_of_all_built_in_opponents():
    assert list(LADDER) == [name for name in STRATEGIES if name in LADDER]


def test_levels_are_comparable_until_the_opponents_or_the_game_change():
    ladder, longer = builtin_ladder(), Game(length=2000).document()
    assert changes(new_trial(), new_trial(ladder=ladder[::-1], expected_level=5)) == []
    assert changes(new_trial(), new_trial(ladder=ladder[1:])) == [Change.LADDER]
    assert changes(new_trial(), new_trial(game=longer)) == [Change.GAME]
    assert changes(new_trial(), new_trial([load_layout("meadow")])) == [Change.GAME]


@pytest.mark.parametrize(
    ("results", "verdict"),
    [
        ("WW", Verdict.BEATEN),
        ("WLWLW", Verdict.BEATEN),
        ("WLWLD", Verdict.NOT_BEATEN),
        ("WLWLWW", Verdict.EVEN),
        ("WLWLWWW", Verdict.BEATEN),
        ("DDDDDD", Verdict.NOT_BEATEN),
    ],
)
def test_the_records_of_earlier_releases_keep_their_verdicts(results, verdict):
    assert records_of(earlier_trial(results))[0].verdict == verdict


def test_a_trial_that_an_earlier_release_began_on_its_ladder_is_finished():
    old = [{"opponent": name, "label": label(name)} for name in ("wanderer", "greedy")]
    begun = trial_after("W W s", new_trial(ladder=old))
    keys = begun.keys() - {"start", "seed", "beaten"}
    trial = finished_trial("W W", {key: begun[key] for key in keys})
    assert Level(**trial["level"]) == Level(2, 2, None, True, False)


def test_an_earlier_trial_that_already_has_enough_matches_ends_after_the_missing_ones():
    begun = earlier_trial("WWWWW WLWLWLWLWLWLWLWLWLWL LLLLL L", is_over=False)
    records = records_of(finished_trial("", begun))
    assert [len(record.matches) for record in records] == [5, 20, 5, 2, 2, 2, 2, 2]


def test_a_trial_of_an_earlier_release_plays_its_own_matches():
    trial = trial_after("WLWL", released_trial())
    assert [match["score"] for match in trial["matches"]] == [5, -5, 5, -5]
    assert "level" not in trial
