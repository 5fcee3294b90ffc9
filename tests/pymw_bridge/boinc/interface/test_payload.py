"""Tests that a function is sent to hosts with only those parts of its module that it uses."""

from __future__ import annotations

import base64
import functools
import importlib
import json as text
import sys
from collections import Counter
from pathlib import Path

import pytest

from pymw_bridge.boinc.tasks.payload import function_and_source
from pymw_bridge.call import CallFactory
from pymw_bridge.errors import BadExecutable
from pymw_bridge.shipping.bundle import Bundle
from pymw_bridge.shipping.shipment import Payload, is_stdlib_module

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


def uses_cached_function(value):
    return remembered(value) + 1


def uses_unsendable_object():
    return KEPT_OPEN


alias = triple


def uses_an_alias(value):
    return alias(value)


def self_contained(function, dep_funcs=(), modules=()):
    """Return the source code that would be sent to a host for the function."""
    payload = Payload("", function.__name__, (*dep_funcs, function), tuple(modules))
    return payload.pack(Bundle(is_stdlib_module)).text()


def run(function, *args, **options):
    names = {"__name__": "elsewhere"}
    exec(self_contained(function, **options), names)
    return names[function.__name__](*args)


def test_helpers_classes_and_their_bases_are_sent():
    assert run(uses_helpers, 5) == 15 + 6
    assert run(uses_cached_function, 5) == 6


def test_modules_and_parts_of_the_standard_library_are_imported():
    assert run(uses_modules, '["a", "a", "b"]') == ["eA==", {"a": 2, "b": 1}, "a"]


def test_plain_constants_are_sent():
    assert run(uses_constants) == 2


def test_mutually_recursive_functions_and_aliases_are_sent():
    assert run(even, 10)
    assert run(uses_an_alias, 2) == 6


def test_explicit_dependencies_are_sent_too():
    source = self_contained(triple, dep_funcs=[even], modules=["random"])
    assert source.index("import random") < source.index("def even")


def test_unused_parts_of_the_module_are_not_sent():
    source = self_contained(triple)
    assert "FACTOR = 3" in source
    assert "even" not in source
    assert "SETTINGS" not in source


def test_an_unsendable_object_raises_name_error_on_the_host():
    with pytest.raises(NameError, match="KEPT_OPEN"):
        run(uses_unsendable_object)


def call_of(tmp_path, executable):
    return CallFactory(tmp_path).make(executable, (), {})


def test_a_built_in_entry_point_is_sent_by_name_only(tmp_path):
    call = call_of(tmp_path, "the_worker.has:this")
    assert function_and_source(call, ["the_worker.has:this"]) == ("the_worker.has:this", "")


def test_a_function_given_by_name_is_sent_as_source(tmp_path):
    function, source = function_and_source(call_of(tmp_path, f"{__name__}:triple"), [])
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
def test_anything_but_a_python_function_is_rejected(tmp_path, executable, why):
    with pytest.raises(BadExecutable, match=why):
        function_and_source(call_of(tmp_path, executable), [])


def test_a_closure_is_rejected(tmp_path):
    secret = 5

    def inner():
        return secret

    with pytest.raises(BadExecutable, match=r"enclosing function \(secret\)"):
        function_and_source(call_of(tmp_path, inner), [])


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
    """An imported program whose helpers are defined in a second module."""
    (tmp_path / "helpers_of_it.py").write_text(HELPERS)
    (tmp_path / "program_of_it.py").write_text(PROGRAM)
    monkeypatch.syspath_prepend(tmp_path)
    yield importlib.import_module("program_of_it")
    for name in ("program_of_it", "helpers_of_it"):
        del sys.modules[name]


def test_a_global_name_with_two_definitions_is_rejected(program):
    with pytest.raises(BadExecutable, match="'SIZE' refers to different"):
        self_contained(program.mixes)


def test_local_variables_do_not_clash_with_globals(program):
    assert run(program.has_its_own, 3) == 7


def test_standard_library_imports_keep_their_original_form(program):
    assert run(program.uses_the_library) == program.uses_the_library()
    assert "_hashlib" not in self_contained(program.uses_the_library)


def test_only_the_used_parts_of_an_imported_module_are_sent(program):
    source = self_contained(program.uses_a_module)
    assert "def scaled(x)" in source
    assert "SIZE = 2" in source
    assert "PASSWORD" not in source
    assert run(program.uses_a_module, 3) == 6
