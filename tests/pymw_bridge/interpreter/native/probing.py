"""Running hostile text in a native jail, whole or with some of its walls left out."""

from __future__ import annotations

import textwrap
from dataclasses import dataclass
from pathlib import Path

from pymw_bridge.interpreter.native.client import Cell
from pymw_bridge.interpreter.native.layers import LAYERS
from pymw_bridge.interpreter.native.process import Program

PLENTY = 120.0
"""As in `tests.timeouts`, which is not where other users start this."""
PROGRAM = Program("prober", (Path(__file__).with_name("prober.py"),))


@dataclass(frozen=True)
class Answer:
    """What a probe came to: its ``result``, or the class and text of what it raised."""

    result: str | None
    error: str = ""
    text: str = ""

    @property
    def refused(self):
        return self.result is None


class Prober:
    """Opens jails, runs probes in them, and closes all of them in the end.

    ``without`` names layers to leave out. The namespaces are there for all that is hostile, so that
    it never sees the machine; nor is any probe ever root.
    """

    def __init__(self):
        self.cells = []

    def open(self, files=None, limits=None, *, without=(), **options):
        layers = tuple(layer for layer in LAYERS if layer not in without)
        cell = Cell(PROGRAM, files or {}, limits, layers=layers, **options)
        self.cells.append(cell)
        cell.ready()
        return cell

    def probe(self, source, seconds=PLENTY, **options):
        """Run a probe in a fresh jail; what the jail raises (TooSlow, Closed, ...) goes through."""
        return ask(self.open(**options), source, seconds)

    def probe_behind(self, layers, source):
        """Run a probe in a jail of the namespaces and these layers only."""
        walls = {"namespaces", "user", *layers}
        return self.probe(source, without=[name for name in LAYERS if name not in walls])

    def close(self):
        for cell in self.cells:
            cell.close()


def ask(cell, source, seconds=PLENTY):
    """Run a probe in an open jail."""
    reply, _ = cell.ask(textwrap.dedent(source), seconds)
    return Answer(reply.get("result"), reply.get("error", ""), reply.get("text", ""))
