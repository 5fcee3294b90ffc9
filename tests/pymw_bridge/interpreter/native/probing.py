"""Helpers that run hostile code (probes) in a native jail, with all or some isolation layers."""

from __future__ import annotations

import textwrap
from dataclasses import dataclass
from pathlib import Path

from pymw_bridge.interpreter.native.client import JailClient
from pymw_bridge.interpreter.native.isolation_layers import LAYERS
from pymw_bridge.interpreter.native.process import Program

LONG_TIMEOUT = 120.0
"""A copy of the timeout in `tests.timeouts`, which is unavailable when another user
runs this file.
"""
PROGRAM = Program("prober", (Path(__file__).with_name("prober.py"),))


@dataclass(frozen=True)
class ProbeResult:
    """The outcome of code that ran in a jail: its `result` as text, or its exception's name and
    message.
    """

    result: str | None
    error: str = ""
    text: str = ""

    @property
    def refused(self):
        return self.result is None


class Prober:
    """Opens native jails, runs test code (probes) in them, and closes them all in `close`.

    The `without` option names isolation layers to omit. Hostile probes always run inside
    namespaces, so that they never see the host system, and no probe runs as root.
    """

    def __init__(self):
        self.cells = []

    def open(self, files=None, limits=None, *, without=(), **options):
        layers = tuple(layer for layer in LAYERS if layer not in without)
        cell = JailClient(PROGRAM, files or {}, limits, layers=layers, **options)
        self.cells.append(cell)
        cell.ready()
        return cell

    def probe(self, source, seconds=LONG_TIMEOUT, **options):
        """Run the code in `source` in a fresh jail.

        Exceptions such as `TooSlow` and `Closed` propagate.
        """
        return ask(self.open(**options), source, seconds)

    def probe_behind(self, layers, source):
        """Run `source` in a jail isolated only by namespaces, an unprivileged user and the given
        `layers`.
        """
        enabled = {"namespaces", "user", *layers}
        return self.probe(source, without=[name for name in LAYERS if name not in enabled])

    def close(self):
        for cell in self.cells:
            cell.close()


def ask(cell, source, seconds=LONG_TIMEOUT):
    """Run the code in `source` in the open jail `cell`, and return the outcome."""
    reply, _ = cell.ask(textwrap.dedent(source), seconds)
    return ProbeResult(reply.get("result"), reply.get("error", ""), reply.get("text", ""))
