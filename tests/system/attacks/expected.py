"""Data classes that describe an attack case and its expected outcome."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class Stopped:
    """An expected outcome in which the attack is stopped and the attacking team forfeits.

    `layer` is the isolation layer that stops the attack. `message` and `kind` are regular
    expressions for the fault's message and kind.
    """

    layer: str
    message: str
    kind: str = "crash"


@dataclass(frozen=True)
class NoEffect:
    """An expected outcome in which the attack has no effect and the match is played to its end.

    `layer` is the isolation layer responsible. `printed` is a regular expression for the attacker's
    output.
    """

    layer: str
    printed: str = ""


@dataclass(frozen=True)
class Attack:
    """An attack case: the code of the attacking move, and the expected outcome on each backend.

    An outcome of None means that the attack does not apply to that backend. In `body`, `CANARY` is
    the path of a folder outside the sandbox that contains a file named `secret`, and `PORT` is a
    listening port outside the sandbox. Set `arrays` if the attack needs the runtime image with
    numpy.
    """

    body: str
    wasm: Stopped | NoEffect | None = None
    native: Stopped | NoEffect | None = None
    arrays: bool = False
