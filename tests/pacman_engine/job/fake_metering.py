"""Fake fuel metering: teams that run in the test process and report made-up fuel usage."""

from __future__ import annotations

from pacman_engine.teams.runners.inprocess import InProcessTeam
from pymw_bridge.interpreter.constants import FUEL_PER_SECOND

IMAGE = "1a" * 32
WASMTIME = "50.0.1"
RUNTIME = {"image": IMAGE, "wasmtime": WASMTIME}
STARTUP, MOVE = 10**9, 10**8


class MeteredTeam(InProcessTeam):
    """An in-process team that reports a fixed amount of fuel for each request.

    Each start-up step costs about 0.1 reference seconds, and each move about 0.01. The reported
    time is derived from that fuel, so a match is the same on every machine.
    """

    def __init__(self, archive, setup):
        super().__init__(archive, setup)
        self._used = 0
        self._asked = 0

    @property
    def fuel(self):
        return self._used

    def ask(self, request, seconds):
        reply, _ = super().ask(request, 60.0)
        self._asked += 1
        used = (MOVE if request[0] == "act" else STARTUP) + self._asked % 7
        self._used += used
        return reply, used / FUEL_PER_SECOND


def metered(patch):
    """Make jobs for the `wasm` backend use `MeteredTeam`. `patch` is a pytest `MonkeyPatch`."""
    patch.setattr("pacman_engine.job.play.image_for", lambda backend, version, runtime: None)
    patch.setattr(
        "pacman_engine.job.play.opener",
        lambda backend, archive, image: lambda setup: MeteredTeam(archive, setup),
    )
    patch.setattr("pacman_engine.job.play.require_backend", lambda backend: None)


def metered_spec(spec):
    """Return a copy of a job spec that uses the `wasm` backend and the fake runtime."""
    return {**spec, "backend": "wasm", "runtime": dict(RUNTIME)}
