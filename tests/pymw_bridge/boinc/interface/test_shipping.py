"""Functions travel with what they use of their module, and with nothing else."""

from __future__ import annotations

import base64
import functools
import importlib
import json as text
import sys
from collections import Counter
from pathlib import Path

import pytest

from pymw_bridge.boinc.tasks.payload import shipped
from pymw_bridge.call import CallMaker
from pymw_bridge.errors import BadExecutable
from pymw_bridge.shipping.bundle import Bundle
from pymw_bridge.shipping.shipment import Goods, there_for_volunteers

FACTOR = 3
SETTINGS = {"deep": [1, (2, None)]}
KEPT_OPEN = memoryview(b"")


def triple(value):
    return FACTOR * value


class Base:
    start = FACTOR

    def total(self):
        return self.start + triple(1)


class Derived(Base):
    pass


def uses_helpers(value):
    return triple(value) + Derived().total()


def uses_modules(value):
    words = text.loads(value)
    return [base64.b64encode(b"x").decode(), dict(Counter(words)), Path("a").name]


def uses_constants():
    return SETTINGS["deep"][1][0]


def even(number):
    return number == 0 or odd(number - 1)


def odd(number):
    return number != 0 and even(number - 1)


@functools.lru_cache
def remembered(value):
    return value


def uses_what_is_remembered(value):
    return remembered(value) + 1


def uses_what_cannot_travel():
    return KEPT_OPEN


alias = triple


def uses_an_alias(value):
    return alias(value)


def self_contained(function, dep_funcs=(), modules=()):
    """The text that would travel."""
    goods = Goods("", function.__name__, (*dep_funcs, function), tuple(modules))
    return goods.packed(Bundle(there_for_volunteers)).text()


def run(function, *args, **options):
    names = {"__name__": "elsewhere"}
    exec(self_contained(function, **options), names)
    return names[function.__name__](*args)


def test_helpers_classes_and_their_bases_travel():
    assert run(uses_helpers, 5) == 15 + 6
    assert run(uses_what_is_remembered, 5) == 6


def test_modules_and_parts_of_the_standard_library_are_imported():
    assert run(uses_modules, '["a", "a", "b"]') == ["eA==", {"a": 2, "b": 1}, "a"]


def test_plain_constants_travel():
    assert run(uses_constants) == 2


def test_functions_that_need_each_other_travel_together():
    assert run(even, 10)
    assert run(uses_an_alias, 2) == 6


def test_what_was_named_at_submission_travels_too():
    source = self_contained(triple, dep_funcs=[even], modules=["random"])
    assert source.index("import random") < source.index("def even")


def test_nothing_else_of_the_module_travels():
    source = self_contained(triple)
    assert "FACTOR = 3" in source
    assert "even" not in source
    assert "SETTINGS" not in source


def test_what_cannot_travel_is_missed_by_its_name_over_there():
    with pytest.raises(NameError, match="KEPT_OPEN"):
        run(uses_what_cannot_travel)


def call_of(tmp_path, executable):
    return CallMaker(tmp_path).make(executable, (), {})


def test_an_entry_of_the_worker_is_only_named(tmp_path):
    call = call_of(tmp_path, "the_worker.has:this")
    assert shipped(call, ["the_worker.has:this"]) == ("the_worker.has:this", "")


def test_a_function_given_by_its_name_travels_as_source(tmp_path):
    function, source = shipped(call_of(tmp_path, f"{__name__}:triple"), [])
    assert function == "triple"
    assert "def triple(value):" in source


@pytest.mark.parametrize(
    ("executable", "why"),
    [
        ("a/script.py", "a script cannot be sent to other machines"),
        ("nowhere.at_all:function", "cannot be imported"),
        (Base().total, "a method cannot be sent"),
        (len, "only functions written in Python"),
        (functools.partial(triple, 1), "only functions written in Python"),
        (remembered, "only functions written in Python"),
    ],
)
def test_what_is_no_function_is_refused(tmp_path, executable, why):
    with pytest.raises(BadExecutable, match=why):
        shipped(call_of(tmp_path, executable), [])


def test_a_function_that_needs_its_surroundings_is_refused(tmp_path):
    secret = 5

    def inner():
        return secret

    with pytest.raises(BadExecutable, match=r"enclosing function \(secret\)"):
        shipped(call_of(tmp_path, inner), [])


HELPERS = """
SIZE = 2
PASSWORD = "for the master alone"
def scaled(x):
    return x * SIZE
"""
PROGRAM = """
from hashlib import sha256
from math import tau as turn
from random import choice, randint, random
import helpers_of_it
from helpers_of_it import scaled
SIZE = 10
def mixes(x):
    return scaled(x) + SIZE
def has_its_own(x):
    SIZE = 1
    return scaled(x) + SIZE
def uses_a_module(x):
    return helpers_of_it.scaled(x)
def uses_the_library():
    drawn = randint(1, 6) in range(1, 7) and 0 <= random() < 1 and choice([1]) == 1
    return drawn, turn, sha256(b"x").hexdigest()
"""


@pytest.fixture
def program(tmp_path, monkeypatch):
    """A program whose helpers stand in another module."""
    (tmp_path / "helpers_of_it.py").write_text(HELPERS)
    (tmp_path / "program_of_it.py").write_text(PROGRAM)
    monkeypatch.syspath_prepend(tmp_path)
    yield importlib.import_module("program_of_it")
    for name in ("program_of_it", "helpers_of_it"):
        del sys.modules[name]


def test_a_name_that_means_two_things_is_refused(program):
    with pytest.raises(BadExecutable, match="'SIZE' refers to different"):
        self_contained(program.mixes)


def test_the_variables_of_a_function_are_its_own(program):
    assert run(program.has_its_own, 3) == 7


def test_the_library_is_imported_as_the_program_does_it(program):
    assert run(program.uses_the_library) == program.uses_the_library()
    assert "_hashlib" not in self_contained(program.uses_the_library)


def test_of_a_module_of_the_program_only_what_is_used_travels(program):
    source = self_contained(program.uses_a_module)
    assert "def scaled(x)" in source
    assert "SIZE = 2" in source
    assert "PASSWORD" not in source
    assert run(program.uses_a_module, 3) == 6
