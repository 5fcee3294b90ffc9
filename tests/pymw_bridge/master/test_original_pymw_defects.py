"""Regression tests for known defects of the original PyMW (2009), run on the local interfaces."""

from __future__ import annotations

import ast
import json
import logging
import os
import pickle
import threading
from pathlib import Path

import pytest

import pymw_bridge
import pymw_bridge.compat as pymw
from pymw_bridge import TaskError, TaskException, get_interface
from pymw_bridge.codec import ResultDocument
from tests.pymw_bridge.master import jobs
from tests.timeouts import LONG_TIMEOUT

PACKAGE = Path(pymw_bridge.__file__).parent


def test_a_result_from_outside_is_never_unpickled():
    """A volunteer's result must be JSON that follows a schema. A pickle is rejected unread."""

    class Bomb:
        def __reduce__(self):
            return (os.abort, ())

    with pytest.raises(pymw_bridge.CodecError):
        ResultDocument.load(pickle.dumps(Bomb()))


def test_only_modules_for_local_child_processes_can_unpickle():
    """Only a short, fixed list of modules may import pickle."""
    allowed = {
        "call.py",  # only writes pickles
        "in_process.py",  # only writes pickles
        "shipping/shipment.py",  # only writes pickles
        "child/bundle.py",
        "child/lock_pickling.py",  # only writes pickles
        "child/main.py",
        "child/fork_server.py",
        "child/run.py",
        "child/wire.py",
        "local/fork_server.py",
        "local/pool.py",  # only writes pickles
        "shipping/rng_streams.py",  # only writes pickles
        "local/process.py",
        "local/outcome.py",
    }
    found = set()
    for path in PACKAGE.rglob("*.py"):
        for node in ast.walk(ast.parse(path.read_text())):
            if not isinstance(node, ast.Import | ast.ImportFrom):
                continue
            names = [alias.name for alias in node.names]
            module = getattr(node, "module", None) if isinstance(node, ast.ImportFrom) else None
            if {"pickle", "_pickle", "marshal", "shelve"} & {module, *names} or (
                module == "pymw_bridge.child.wire" and {"loads", "dumps"} & set(names)
            ):
                found.add(str(path.relative_to(PACKAGE)))
    assert found <= allowed
    assert "codec.py" not in found


def test_no_command_is_run_through_a_shell():
    for path in PACKAGE.rglob("*.py"):
        for node in ast.walk(ast.parse(path.read_text())):
            if isinstance(node, ast.Call):
                called = ast.unparse(node.func)
                assert called not in ("os.system", "os.popen"), path
                assert not any(word.arg == "shell" for word in node.keywords), path


def test_task_output_is_never_executed(interface_name, make_master, tmp_path):
    """The original PyMW ran a task's printed output as shell commands."""
    victim = tmp_path / "victim"
    task = make_master(interface_name).submit(print, f"touch {victim}; $(touch {victim})")
    task.result()
    assert str(victim) in task.stdout
    assert not victim.exists()


def test_data_files_with_the_same_name_are_not_mixed_up_between_tasks(
    interface_name, make_master, tmp_path
):
    """Each task must get its own data files, even if an earlier task used the same file names."""
    master = make_master(interface_name)
    for number in range(3):
        (tmp_path / str(number)).mkdir()
        (tmp_path / str(number) / "data.txt").write_text(f"bundle {number}")
    tasks = [
        master.submit_task(
            jobs.read_files, ("data.txt",), data_files=[tmp_path / str(number) / "data.txt"]
        )
        for number in range(3)
    ]
    assert [task.result() for task in tasks] == [[f"bundle {n}"] for n in range(3)]


def test_one_failure_does_not_affect_other_tasks(interface_name, make_master):
    """A failure raises a typed error for the failed task only, and the error refers to
    that task.
    """
    master = make_master(interface_name, workers=2)
    tasks = [
        master.submit(jobs.divide_by_zero) if number % 3 == 0 else master.submit(abs, -number)
        for number in range(12)
    ]
    for number, task in enumerate(tasks):
        if number % 3:
            assert task.result() == number
        else:
            with pytest.raises(TaskError) as caught:
                task.result()
            assert caught.value.task is task


def test_results_can_be_fetched_again_and_arrive_in_completion_order(interface_name):
    """In the original PyMW, a repeated `get_result` hung, and "any result" meant the newest."""
    with pymw.PyMW_Master(get_interface(interface_name)) as master:
        tasks = [
            _wait_for_callbacks(master.submit_task(jobs.identity, (number,))) for number in range(6)
        ]
        assert master.get_result(tasks[0])[1] == 0
        assert master.get_result(tasks[0])[1] == 0
        assert [master.get_result()[1] for _ in range(5)] == [1, 2, 3, 4, 5]
        with pytest.raises(TaskException, match="already been retrieved"):
            master.get_result()
        assert master.get_result(tasks)[1] == 0
        assert master.get_result(tasks[3])[1] == 3


def _wait_for_callbacks(task):
    """Wait until the task's done callbacks have run, and return the task."""
    notified = threading.Event()
    task.add_done_callback(lambda done: notified.set())
    assert notified.wait(LONG_TIMEOUT)
    return task


def test_two_threads_that_fetch_any_result_get_different_tasks(interface_name):
    """In the original PyMW, one thread could starve the other."""
    with pymw.PyMW_Master(get_interface(interface_name, workers=2)) as master:
        tasks = [master.submit_task(jobs.identity, (number,)) for number in range(20)]
        got = []

        def take():
            for _ in range(10):
                got.append(master.get_result()[0])

        threads = [threading.Thread(target=take) for _ in range(2)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        assert set(got) == set(tasks)
        assert len(got) == 20


def test_output_printed_before_a_crash_is_kept(interface_name, make_master):
    task = make_master(interface_name).submit(jobs.print_then_fail)
    with pytest.raises(TaskError) as caught:
        task.result()
    error = caught.value
    assert (error.stdout, error.stderr) == ("last words\n", "and a warning\n")
    assert (error.exc_type, error.message) == ("ValueError", "it broke here")
    assert 'raise ValueError("it broke here")' in error.traceback
    assert task.stdout == "last words\n"


def test_sys_exit_is_an_ordinary_task_error(interface_name, make_master):
    """A task that calls `sys.exit` fails, but its worker and its master keep running."""
    master = make_master(interface_name)
    with pytest.raises(TaskError) as caught:
        master.submit(jobs.exit_with, 3).result()
    assert caught.value.exc_type == "SystemExit"
    assert master.submit(abs, -1).result() == 1


def test_the_package_has_no_bare_or_silent_broad_except():
    """The original PyMW had sixteen bare `except` clauses that swallowed every error."""
    for path in PACKAGE.rglob("*.py"):
        for node in ast.walk(ast.parse(path.read_text())):
            if isinstance(node, ast.ExceptHandler):
                assert node.type is not None, f"{path}:{node.lineno}"
                broad = ast.unparse(node.type) in ("Exception", "BaseException")
                assert not (broad and isinstance(node.body[0], ast.Pass)), f"{path}:{node.lineno}"


def test_two_hundred_tasks_from_eight_threads(interface_name, make_master):
    """No submission may be lost, and the number of threads must stay small."""
    master = make_master(interface_name, workers=2)
    tasks: list[list] = [[] for _ in range(8)]
    thread_counts = []

    def submit(mine):
        for number in range(25):
            mine.append(master.submit(abs, -number))
            thread_counts.append(threading.active_count())

    before = threading.active_count()
    threads = [threading.Thread(target=submit, args=(mine,)) for mine in tasks]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert [task.result() for mine in tasks for task in mine] == list(range(25)) * 8
    assert max(thread_counts) <= before + len(threads) + 10


def test_thousands_of_tasks(make_master):
    """The largest run reported for the original PyMW had 800 tasks."""
    master = make_master("multicore", workers=2)
    assert sum(master.map(abs, range(5000))) == sum(range(5000))


def test_progress_is_reported(process_interface, make_master, tmp_path, eventually):
    """In the original PyMW, progress was always 0 or 1."""
    flag = tmp_path / "go"
    task = make_master(process_interface).submit_task(jobs.half_way, (str(flag),))
    eventually(lambda: task.progress == 0.5)
    assert not task.done()
    flag.touch()
    assert task.result() == "done"
    assert task.progress == 1.0


def test_progress_is_a_number_from_0_to_1(interface_name, make_master):
    task = make_master(interface_name).submit(jobs.report_nonsense)
    task.result()
    assert task.progress == 1.0


def test_a_master_leaves_no_traces(interface_name, make_master, tmp_path, monkeypatch):
    """A master must not create a folder in the working directory or change the root logger."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    handlers, level = list(logging.root.handlers), logging.root.level
    (tmp_path / "data").write_text("x")
    with pymw.PyMW_Master(get_interface(interface_name)) as master:
        task = master.submit_task(_with_helper, (2,), dep_funcs=(_helper,), data_files=("data",))
        assert master.get_result(task)[1] == 4
    assert os.listdir(tmp_path) == ["data"]
    assert (list(logging.root.handlers), logging.root.level) == (handlers, level)
    assert logging.getLogger("pymw_bridge").level == logging.NOTSET


def _helper(value):
    return value * 2


def _with_helper(value):
    return _helper(value)


# -- Defects in task submission --


@pytest.mark.parametrize("value", [0, "", False, 0.0, "text", {}, {"a": 1}])
def test_a_falsy_argument_is_an_argument(interface_name, make_master, value):
    """The original PyMW treated 0 and "" as no arguments, and split a string into characters."""
    assert make_master(interface_name).submit_task(jobs.identity, value).result() == value


def test_only_none_means_no_arguments(interface_name, make_master):
    master = make_master(interface_name)
    assert master.submit_task(jobs.number_of_arguments).result() == 0
    assert master.submit_task(jobs.number_of_arguments, None).result() == 0
    assert master.submit_task(jobs.number_of_arguments, (None,)).result() == 1
    assert master.submit_task(jobs.number_of_arguments, [1, 2, 3]).result() == 3


def test_lists_are_accepted_in_place_of_tuples(interface_name, make_master, tmp_path):
    """In the original PyMW, a list of data files failed as "unhashable"."""
    (tmp_path / "a").write_text("A")
    task = make_master(interface_name).submit_task(
        _uses_module_and_helper, ["a"], ["math"], [_helper], [tmp_path / "a"]
    )
    assert task.result() == ["A", 4]


def _uses_module_and_helper(name):
    import math

    with open(name) as file:
        return [file.read(), _helper(int(math.sqrt(4)))]


def test_modules_are_imported_for_shipped_source(process_interface, make_master):
    """Each name in `modules` becomes an import on the worker, including dotted names."""
    task = make_master(process_interface).submit_task(
        _needs_imports, ('{"a": 1}',), modules=("json", "os.path")
    )
    assert task.result() == [{"a": 1}, "b"]


def _needs_imports(text):
    return [json.loads(text), os.path.basename("a/b")]


def test_methods_can_be_executed(interface_name, make_master):
    """In the original PyMW, a bound method lost its `self`."""
    task = make_master(interface_name).submit_task(jobs.Point(1, 2).moved, (3,))
    assert task.result() == jobs.Point(4, 2)


@pytest.mark.parametrize("kind", [TypeError, TaskException])
def test_a_lambda_is_refused_at_submission(interface_name, make_master, kind):
    """In the original PyMW, a lambda caused a syntax error on the worker."""
    with pytest.raises(kind, match="lambda"):
        make_master(interface_name).submit(lambda: 1)


def test_a_closure_is_refused_at_submission(interface_name, make_master):
    with pytest.raises(TaskException, match=r"enclosing function \(bad\)"):
        make_master(interface_name).submit(jobs.fail_on(3), 3)


def test_equal_names_of_data_files_are_refused(interface_name, make_master, tmp_path):
    """In the original PyMW, one data file overwrote the other."""
    for name in ("one", "two"):
        (tmp_path / name).mkdir()
        (tmp_path / name / "x").write_text(name)
    master = make_master(interface_name)
    with pytest.raises(TaskException, match="would both be called 'x'"):
        master.submit_task(jobs.null, data_files=[tmp_path / "one/x", tmp_path / "two/x"])
    task = master.submit_task(
        jobs.read_files, ("x", "y"), data_files=[tmp_path / "one/x", (tmp_path / "two/x", "y")]
    )
    assert task.result() == ["one", "two"]


@pytest.mark.parametrize("name", ["", ".", "..", "../x", "a/b", "/etc/x", "a\0b"])
def test_a_data_file_cannot_leave_its_directory(make_master, tmp_path, name):
    """The original PyMW did not validate the file names in its zip archive."""
    (tmp_path / "x").write_text("x")
    with pytest.raises(TaskException, match="plain file name"):
        make_master("inline").submit_task(jobs.null, data_files=[(tmp_path / "x", name)])


def test_a_missing_data_file_is_refused_at_submission(make_master, tmp_path):
    with pytest.raises(TaskException, match="does not exist"):
        make_master("inline").submit_task(jobs.null, data_files=[tmp_path / "nothing"])


def test_the_first_value_that_a_script_emits_is_its_result(interface_name, make_master, tmp_path):
    """In the original PyMW, submitting the path of a script did not work at all."""
    script = tmp_path / "script.py"
    script.write_text(
        "import sys\n"
        "if __name__ == '__main__':\n"
        "    print(sys.argv[1:])\n"
        "    pymw_emit_result(sum(pymw_input))\n"
        "    pymw_emit_result('ignored')\n"
    )
    task = make_master(interface_name).submit_task(str(script), (1, 2))
    assert task.result() == 3
    assert task.stdout == "['1', '2']\n"


def test_the_string_dunder_main_is_an_ordinary_argument(interface_name, make_master, tmp_path):
    master = make_master(interface_name)
    assert master.submit(jobs.identity, "__main__").result() == "__main__"
    (tmp_path / "script.py").write_text("pymw_emit_result(pymw_input[0])")
    assert master.submit_task(str(tmp_path / "script.py"), "__main__").result() == "__main__"
