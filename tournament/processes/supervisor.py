"""A process supervisor that runs several commands, labels their output and restarts them.

It uses one thread and one selector. A child that exits is restarted after a delay, which doubles
while the child keeps failing.
"""

from __future__ import annotations

import logging
import selectors
import signal
import socket
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from types import FrameType

from tournament.core.logs.error_report import SAFE_ARGUMENTS
from tournament.processes.child_process import Child, describe_exit

log = logging.getLogger(__name__)

WriteLine = Callable[[str, str], None]
"""An output callback that takes a process label and one line of text without its newline."""

INITIAL_RESTART_DELAY, MAX_RESTART_DELAY = 1.0, 30.0
STABLE_UPTIME = 60.0
"""Seconds that a child must run before its restart delay is reset to the initial value."""
SHUTDOWN_TIMEOUT = 15.0
"""Total seconds that the children have to stop before they are killed."""


@dataclass
class Service:
    name: str
    argv: Sequence[str]
    nice: int = 0
    child: Child | None = None
    restart_delay: float = INITIAL_RESTART_DELAY
    restart_at: float = 0.0


class Supervisor:
    """Keeps a list of commands running. They are started and stopped in the given order."""

    def __init__(self, services: Sequence[Service], write: WriteLine) -> None:
        self._services = services
        self._write = write
        self._selector = selectors.DefaultSelector()
        self._stop_signals = 0

    def run(self) -> None:
        """Run until SIGINT, SIGTERM or SIGHUP, then stop all children. Needs the main thread."""
        wake_reader, wake_writer = socket.socketpair()
        with wake_reader, wake_writer, self._selector:
            wake_reader.setblocking(False)
            wake_writer.setblocking(False)
            self._selector.register(
                wake_reader, selectors.EVENT_READ, lambda: wake_reader.recv(4096)
            )
            signal.set_wakeup_fd(wake_writer.fileno(), warn_on_full_buffer=False)
            self._install_signal_handlers()
            try:
                self._keep_running()
            finally:
                self._stop_all()
                signal.set_wakeup_fd(-1)

    def _install_signal_handlers(self) -> None:
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            signal.signal(number, self._on_stop)
        signal.signal(signal.SIGCHLD, lambda *_: None)  # A handler makes SIGCHLD wake the selector.

    def _on_stop(self, number: int, frame: FrameType | None) -> None:
        self._stop_signals += 1

    def _keep_running(self) -> None:
        while not self._stop_signals:
            for service in self._services:
                self._check_service(service)
            waiting = [service.restart_at for service in self._services if service.child is None]
            self._listen(min(waiting) if waiting else None)

    def _check_service(self, service: Service) -> None:
        if service.child is None:
            if time.monotonic() >= service.restart_at:
                self._start(service)
        elif service.child.exit_code() is not None:
            self._schedule_restart(service, service.child)

    def _start(self, service: Service) -> None:
        child = service.child = Child(service.argv, service.nice)
        self._selector.register(child, selectors.EVENT_READ, lambda: self._relay(service, child))
        self._write(service.name, f"started (process {child.pid})")

    def _schedule_restart(self, service: Service, child: Child) -> None:
        if child.age >= STABLE_UPTIME:
            service.restart_delay = INITIAL_RESTART_DELAY
        ending = describe_exit(self._reap(service, child))
        log.error("The %s process %s", service.name, ending, extra=SAFE_ARGUMENTS)
        self._write(service.name, f"{ending}; restarting in {service.restart_delay:.0f} s")
        service.restart_at = time.monotonic() + service.restart_delay
        service.restart_delay = min(2 * service.restart_delay, MAX_RESTART_DELAY)

    def _reap(self, service: Service, child: Child) -> int:
        self._stop_listening(child)
        lines, code = child.reap()
        for line in lines:
            self._write(service.name, line)
        service.child = None
        return code

    def _relay(self, service: Service, child: Child) -> None:
        lines, more = child.lines()
        for line in lines:
            self._write(service.name, line)
        if not more:
            self._stop_listening(child)

    def _stop_listening(self, child: Child) -> None:
        if child.fileno() in self._selector.get_map():
            self._selector.unregister(child)

    def _listen(self, until: float | None) -> None:
        timeout = None if until is None else max(0.0, until - time.monotonic())
        for key, _ in self._selector.select(timeout):
            key.data()

    def _stop_all(self) -> None:
        deadline = time.monotonic() + SHUTDOWN_TIMEOUT
        for service in self._services:
            if service.child is not None:
                self._stop(service, service.child, deadline)

    def _stop(self, service: Service, child: Child, deadline: float) -> None:
        """Stop one child with SIGTERM. Kill it at the deadline or on a second Ctrl-C."""
        child.terminate()
        while child.exit_code() is None and self._stop_signals < 2 and time.monotonic() < deadline:
            self._listen(deadline)
        late = child.exit_code() is None
        self._reap(service, child)
        self._write(service.name, "killed because it did not stop in time" if late else "stopped")
