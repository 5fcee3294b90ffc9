"""Tests that the native volunteer app runs a task function with the same result as the server."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest

from pacman_engine.runtime import store
from pymw_bridge.boinc.functions.image import function_image
from pymw_bridge.boinc.functions.run import run_function
from pymw_bridge.boinc.task_documents import WorkunitDocument, read_output
from pymw_bridge.interpreter.constants import FUEL_PER_SECOND, WASMTIME
from tests.packaging.host.native_host import Host

READS = """
import random, sys
def f(x, *, progress):
    print("hello", random.random())
    print("ß" * 100_000, file=sys.stderr)
    progress(0.5)
    with open("data") as file:
        return [x, file.read()]
"""
GREEDY = "def f(x):\n    text = 'x'\n    while True: text += text\n"
ENDLESS = "def f(x):\n    while True: pass\n"


@pytest.mark.parametrize("source", [READS, GREEDY, ENDLESS], ids=["reads", "greedy", "endless"])
def test_a_function_has_the_same_result_in_the_native_app(source: str, tmp_path: Path) -> None:
    image = function_image(store())
    fields = {"files": {"in_1": "data"}, "image": image.sha256, "wasmtime": WASMTIME}
    document = WorkunitDocument("f", source, [7], fuel=FUEL_PER_SECOND // 10, **fields)
    (tmp_path / "task").write_bytes(document.dump())
    (tmp_path / "in_1").write_bytes(b"content")
    expected = run_function(image, document, {"data": tmp_path / "in_1"})
    status, output = Host(tmp_path, image).run()
    assert status == "done", output
    assert replace(read_output(output, 10**7), seconds=expected.seconds) == expected


def test_an_entry_point_that_the_image_does_not_provide_is_rejected(tmp_path: Path) -> None:
    (tmp_path / "task").write_bytes(WorkunitDocument("os:system", args=["true"]).dump())
    outcome = Host(tmp_path, function_image(store())).run()
    assert outcome[0] == "refused"
    assert b"function os:system" in outcome[1]
