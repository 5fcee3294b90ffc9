"""Tests that submitted functions run in the real WebAssembly interpreter, also on the server."""

from __future__ import annotations

import runpy

import pytest

from pacman_engine.runtime import store
from pymw_bridge import Master
from pymw_bridge.boinc.functions.image import function_image
from pymw_bridge.boinc.functions.run import run_function
from pymw_bridge.boinc.task_documents import WorkunitDocument
from pymw_bridge.boinc.tasks.payload import function_and_source
from pymw_bridge.boinc.tasks.server_task import compute
from pymw_bridge.call import CallFactory
from pymw_bridge.interpreter.constants import WASMTIME
from tests.pymw_bridge.boinc.interface import test_payload as shipping
from tests.pymw_bridge.boinc.interface.test_example_programs import EXAMPLES
from tests.pymw_bridge.master import jobs
from tests.pymw_bridge.master.test_typical_programs import PROGRAMS, check_results, results_of


@pytest.fixture(scope="module")
def image():
    return function_image(store())


@pytest.fixture
def document_of(image, tmp_path):
    def make(function, *args, files=(), **options):
        call = CallFactory(tmp_path).make(function, args, {}, **options)
        name, source = function_and_source(call, [])
        names = {f"in_{number}": file for number, file in enumerate(files, start=1)}
        return WorkunitDocument(
            name, source, list(args), files=names, image=image.sha256, wasmtime=WASMTIME
        )

    return make


def test_a_function_is_sent_with_its_helpers_and_imports(image, document_of):
    helped = run_function(image, document_of(shipping.uses_helpers, 5), {})
    assert (helped.value, helped.error) == (21, None)
    modules = run_function(image, document_of(shipping.uses_modules, '["a"]'), {})
    assert (modules.value, modules.error) == (["eA==", {"a": 1}, "a"], None)


def test_the_monte_carlo_example_runs_in_the_interpreter(image, document_of):
    names = runpy.run_path(str(EXAMPLES / "monte_pi.py"))
    throw = document_of(
        names["throw"], 1000, "seed", modules=["random"], dep_funcs=[names["is_hit"]]
    )
    result = run_function(image, throw, {})
    assert result.error is None
    assert result.value == names["throw"](1000, "seed")


def test_the_server_computes_a_function_as_hosts_do(image, document_of, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "data.txt").write_text("content")
    document = document_of(jobs.read_files, "data.txt", files=["data.txt"])
    shares = []
    result = compute(document.dump(), str(image.path), progress=shares.append)
    assert (result.value, result.error) == (["content"], None)


class SandboxInterface:
    """A PyMW interface that runs each task in a sandboxed guest."""

    def __init__(self, image):
        self._image = image

    def check_task(self, task):
        function_and_source(task.call, [])

    def execute_task(self, task, worker):
        call = task.call
        document = WorkunitDocument(
            *function_and_source(call, []),
            args=list(call.args),
            kwargs=call.kwargs,
            image=self._image.sha256,
            wasmtime=WASMTIME,
            seed=f"{task.order:064x}",
        )
        result = run_function(self._image, document, {})
        if result.error is None:
            task.task_finished(None, result.value)
        else:
            task.task_finished(task.failure(result.error["message"], exc_type=result.error["type"]))


def test_everyday_programs_run_in_the_interpreter(image, tmp_path):
    with Master(SandboxInterface(image)) as master:
        check_results(PROGRAMS, results_of(master, PROGRAMS, tmp_path))
