"""Tests that the soak test of full-length matches detects differing results and memory growth."""

from __future__ import annotations

import pytest

from benchmarks.soak import repeats
from benchmarks.soak.repeats import PlayedMatch, differing, growth, main, report


def matches():
    return [
        PlayedMatch(pair, f"digest {pair}", 1200, 7 + turn % 2, 50.0 + turn)
        for turn in range(3)
        for pair in range(len(repeats.PAIRS))
    ]


def test_a_match_with_a_different_result_is_detected():
    all_equal = matches()
    assert differing(all_equal) == []
    other = [*all_equal, all_equal[0]._replace(digest="another")]
    assert differing(other) == ["baseline - tactician: 1 of 4 matches differ"]
    assert report(other, 2.0).endswith("1 of 4 matches differ")


def test_memory_growth_is_detected():
    assert growth(matches()) == 2.0


@pytest.mark.parametrize("arguments", [["0"], ["many"], ["-1"]])
def test_an_invalid_number_of_repeats_is_rejected(arguments, capsys):
    with pytest.raises(SystemExit) as refusal:
        main(arguments)
    assert refusal.value.code == 2
    assert "Traceback" not in capsys.readouterr().err


def test_the_same_pair_of_teams_gives_the_same_digest_twice(monkeypatch):
    monkeypatch.setattr(repeats, "LENGTH", 40)
    first, again = (repeats.play(2) for _ in range(2))
    assert first.digest == again.digest
    assert first.moves == 40
