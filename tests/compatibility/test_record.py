"""Tests that every input means what it meant in the last release that accepted it."""

import re

import pytest

from tests.compatibility import meanings, record
from tests.compatibility.__main__ import ROOT, renew


@pytest.mark.parametrize("kind", meanings.KINDS)
def test_an_input_keeps_its_meaning_unless_the_difference_is_intended(kind, db):
    _, interpret = meanings.KINDS[kind]
    recorded = record.read_record()[kind]
    found = {name: record.difference(one, interpret(name)) for name, one in recorded.items()}
    assert any(recorded.values())
    assert {name: one for name, one in found.items() if one} == record.intended(kind)


@pytest.mark.parametrize("kind", meanings.LISTED)
def test_every_listed_input_is_recorded(kind):
    inputs, _ = meanings.KINDS[kind]
    assert set(inputs()) == set(record.read_record()[kind]), "Run `make record RELEASE=COMMIT`."


def test_every_intended_difference_is_in_the_upgrade_notes():
    notes = re.sub(r"\s+", " ", (ROOT / "docs/upgrading.md").read_text("utf-8"))
    for group in record.read_differences().get("difference", []):
        assert set(group) - set(meanings.KINDS) == {"upgrading"}
        assert len(group["upgrading"].split()) > 3
        assert group["upgrading"] in notes


def test_renewing_keeps_what_was_accepted_and_ends_the_differences_of_the_release(
    tmp_path, monkeypatch
):
    monkeypatch.setattr(record, "RECORD", tmp_path / "record.json")
    monkeypatch.setattr(record, "DIFFERENCES", tmp_path / "differences.toml")
    record.write_record({"run": {one: {"a": 1} for one in ("lost", "fewer", "ended", "later")}})
    record.DIFFERENCES.write_text(
        '[[difference]]\nupgrading = "x"\nrun.ended = "refused"\n'
        '[[difference]]\nupgrading = "y"\nrun.later = { a = 2 }\n'
    )
    renew({"run": {"lost": None, "fewer": {"b": 1}, "ended": None, "later": {"a": 1}, "new": None}})
    assert record.read_record()["run"] == {
        "lost": {"a": 1},
        "fewer": {"a": 1, "b": 1},
        "ended": None,
        "later": {"a": 1},
        "new": None,
    }
    assert [group["upgrading"] for group in record.read_differences()["difference"]] == ["y"]
