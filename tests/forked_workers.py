"""Pytest plugin whose option `--workers` runs the tests in processes forked after collection.

Each of xdist's workers collects every test again, and two of them often build the same saved
fixture. These workers take a module at a time. They know nothing of `xdist_group` or of database
servers, so those tests still use xdist.
"""

import multiprocessing
import os
import signal
import sys
import traceback
from io import StringIO
from itertools import chain, groupby, pairwise
from multiprocessing.connection import wait
from tempfile import TemporaryFile

import pytest


def pytest_addoption(parser):
    parser.addoption("--workers", type=int, default=0, help="fork this many test processes")


def pytest_runtestloop(session):
    options = session.config.option
    if not options.workers or options.collectonly or session.testsfailed:
        return None
    if options.basetemp or os.environ.get("DATABASE_URL", "").startswith("mysql"):
        raise pytest.UsageError("The workers would share a folder or a database. Use -n instead.")
    position, workers = multiprocessing.get_context("fork").Value("i"), {}
    try:
        for _ in range(options.workers):
            reading, writing = multiprocessing.Pipe(duplex=False)
            if not (pid := os.fork()):
                _Worker(session, position, writing).run()
            workers[reading] = pid
            writing.close()
        _report(session, workers)
    finally:
        for pid in workers.values():
            os.kill(pid, signal.SIGKILL)
            os.waitpid(pid, 0)
    return True


def _report(session, workers):
    """Pass on the workers' reports. Every test must have one, however its worker has ended."""
    config, running, finished = session.config, {}, 0
    while workers:
        wait(workers, timeout=1)  # A dead worker's children can keep its pipe open.
        for pipe, pid in list(workers.items()):
            has_ended, status = os.waitpid(pid, os.WNOHANG)
            if has_ended:
                del workers[pipe]
            for running[pid], reports in _messages(pipe):
                for data in reports:
                    report = config.hook.pytest_report_from_serializable(config=config, data=data)
                    config.hook.pytest_runtest_logreport(report=report)
                finished += bool(reports)
            if has_ended and (status or running.get(pid)):
                session.shouldfail = f"A worker died in {running.get(pid)}."
        if not workers and finished != len(session.items):
            session.shouldfail = session.shouldfail or "Some tests did not run."
        if session.shouldfail:
            raise session.Failed(session.shouldfail)


def _messages(pipe):
    try:
        while pipe.poll():
            yield pipe.recv()
    except EOFError:
        return


class _Worker:
    """Sends pairs of the test that it runs next and the reports of the previous one."""

    def __init__(self, session, position, pipe):
        self.config, self.items = session.config, session.items
        self.position, self.pipe, self.reports = position, pipe, []

    def run(self):
        try:
            self._separate_output()
            self.config.pluginmanager.register(self)
            for item, following in pairwise(chain(self._claim(), [None])):
                self.pipe.send((item.nodeid, self.reports))
                self.reports = []
                self.config.hook.pytest_runtest_protocol(item=item, nextitem=following)
            self.pipe.send((None, self.reports))
            os._exit(0)
        except Exception:
            traceback.print_exc()
        finally:
            os._exit(1)

    def pytest_runtest_logreport(self, report):
        hook = self.config.hook
        self.reports.append(hook.pytest_report_to_serializable(config=self.config, report=report))

    def _separate_output(self):
        """Capture into files of this process, and leave the terminal to the parent.

        Only the descriptors change, because logging handlers keep the streams.
        """
        capture = self.config.pluginmanager.getplugin("capturemanager")
        if self.config.option.capture == "fd":
            capture.resume_global_capture()
            for stream in (sys.stdout, sys.stderr):
                with TemporaryFile() as own:
                    os.dup2(own.fileno(), stream.fileno(), inheritable=False)
            capture.suspend_global_capture()
        self.config.get_terminal_writer()._file = StringIO()

    def _claim(self):
        """The last modules are divided, so that all workers finish at about the same time."""
        while True:
            with self.position.get_lock():
                start = self.position.value
                limit = 1 + (len(self.items) - start) // (4 * self.config.option.workers)
                modules = groupby(self.items[start : start + limit], lambda item: item.path)
                claimed = next((list(items) for _, items in modules), [])
                self.position.value += len(claimed)
            if not claimed:
                return
            yield from claimed
