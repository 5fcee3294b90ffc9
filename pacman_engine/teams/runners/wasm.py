"""The `wasm` backend, which runs a team in a sandboxed WebAssembly build of Python.

Time is measured in fuel (an instruction count), so it does not depend on the machine's speed or
load.
"""

from __future__ import annotations

import base64
import json
from dataclasses import dataclass
from typing import Any

from pacman_engine.observation import Observation
from pacman_engine.runtime.versions import VERSIONS, version_of
from pacman_engine.state import DIRECTIONS
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import BackendUnavailable, HostFault, TeamFault, TeamSetup
from pacman_engine.teams.limits import ResourceLimits
from pacman_engine.teams.runners.rpc_client import (
    KIND_OF_CALL,
    RpcTeam,
    call_fault,
    checked_action,
    timeout_fault,
)
from pacman_engine.teams.runners.wire import MOVE_REQUESTS, observation_message
from pacman_engine.teams.upload.canonical_zip import TeamArchive
from pymw_bridge.interpreter.constants import FUEL_PER_SECOND
from pymw_bridge.interpreter.errors import (
    ImageError,
    InterpreterError,
    Interrupted,
    OutOfFuel,
    OutOfMemory,
    StackExhausted,
)
from pymw_bridge.interpreter.images import Image
from pymw_bridge.interpreter.wasm import Guest

REPLY_CHARACTERS = 64_000
_text = json.JSONEncoder(separators=(",", ":")).encode
_REQUEST_OF = {agent: start for start, agent in MOVE_REQUESTS.items()}
_ACTION_OF = {json.dumps({"ok": action}): action for action in DIRECTIONS}


class WasmTeam(RpcTeam):
    """A `Team` that runs in its own WebAssembly sandbox.

    Use it only on a thread started by `in_guest_thread`, whose stack is large enough for the
    sandbox.
    """

    def __init__(self, image: Image, archive: TeamArchive, setup: TeamSetup) -> None:
        super().__init__(setup, archive.main, archive.files)
        try:
            self._guest = self._start_guest(image)
        except ImageError as error:
            raise BackendUnavailable(str(error)) from error
        except InterpreterError as error:
            raise HostFault(f"The sandbox could not be started: {error}") from error

    def _start_guest(self, image: Image) -> Guest:
        """Start a sandbox with the memory limit and metering of the image's engine version."""
        version = VERSIONS.get(version_of(image))
        if version is None:
            raise _incompatible_image(image)
        self._version = version
        self._limits = sandbox_limits(version.memory)
        guest = Guest(
            image,
            seed=f"guest:{self._setup.random_key}".encode(),
            write=self._output.outputs.keep,
            memory=version.memory,
            metering=version.metering,
        )
        # Check the protocol version before any team code can fake the reply.
        if guest.call('["hello"]', FUEL_PER_SECOND) != f'{{"ok": {version.protocol}}}':
            guest.close()
            raise _incompatible_image(image)
        # An older image would fail while it loads the team, which would count as the team's fault.
        rules = self._setup.rules
        question = _text(["supports", rules.name])
        if rules.changes and guest.call(question, FUEL_PER_SECOND) != '{"ok": true}':
            guest.close()
            raise ImageError(
                f"The runtime image {image.sha256[:12]} is too old for the rules {rules.name}. Use "
                "the image of a newer release."
            )
        return guest

    @property
    def fuel(self) -> int:
        return self._guest.fuel

    @property
    def seconds(self) -> float:
        """The reference seconds that the team has used so far."""
        return self.fuel / FUEL_PER_SECOND

    def start_sampling(self, seconds: float) -> None:
        """Sample the team's stack during its next call, which may take `seconds`.

        Sampling uses fuel, so never do this in a match. Raises `TeamFault` if the runtime image has
        no sampler.
        """
        self._call(["sample", seconds], 1.0)

    def samples(self) -> str:
        """Return the sampler's output. Only its beginning and end are kept."""
        return self._output.outputs.notes.text()

    def load(self, seconds: float) -> float:
        """Send the team's files, import the main file, and return the seconds taken."""
        # Sorted by name, because a zip and a folder with the same files may list them differently.
        content = sorted(self.files.items())
        files = {name: base64.b64encode(data).decode() for name, data in content}
        return self._load([files], seconds)

    def act(self, agent: int, observation: Observation, seconds: float) -> tuple[str, float]:
        self._output.begin("act", agent, self._setup.length - observation.state.timeleft)
        request = f'{_REQUEST_OF[agent]}{observation_message(observation)}"]'
        text, taken = self._exchange("act", request, seconds)
        if text in _ACTION_OF:
            return _ACTION_OF[text], taken
        reply = _parsed("act", text, taken)
        self._raise_any_fault("act", reply, taken)
        return checked_action(reply, taken), taken

    def ask(self, request: list[Any], seconds: float) -> tuple[Any, float]:
        """Return `(reply, seconds taken)`. The limit `seconds` is enforced as a fuel budget."""
        text, taken = self._exchange(request[0], _text(request), seconds)
        return _parsed(request[0], text, taken), taken

    def _exchange(self, call: str, request: str, seconds: float) -> tuple[str, float]:
        before = self._guest.fuel
        try:
            reply = self._guest.call(request, round(seconds * FUEL_PER_SECOND))
        except Interrupted as error:
            fault = self._fault(call, error, seconds)
            fault.limits = self._limits
            raise fault from error
        except InterpreterError as error:
            raise HostFault(f"The sandbox failed while running a team: {error}") from error
        return reply, (self._guest.fuel - before) / FUEL_PER_SECOND

    def _fault(self, call: str, error: Interrupted, seconds: float) -> TeamFault:
        if isinstance(error, OutOfFuel):
            return timeout_fault(call, seconds, error.fuel / FUEL_PER_SECOND)
        if isinstance(error, StackExhausted):
            why = f"{error} Is there a recursion without end?"
            return call_fault(call, KIND_OF_CALL[call], why, 0)
        if isinstance(error, OutOfMemory) and self._version.reports_memory_faults:
            return call_fault(call, FaultKind.MEMORY, f"{error} It had no memory left.", 0)
        return call_fault(call, FaultKind.EXIT, str(error), 0)

    def close(self) -> None:
        self._guest.close()


def sandbox_limits(memory: int) -> ResourceLimits:
    """Return the sandbox's limits. They repeat values in `pymw_bridge.interpreter.guest`.

    That package cannot be used here, because only guests import it.
    """
    return ResourceLimits(
        f"{memory >> 20} MiB", "16 MB", files=5_000, depth=60, open_files=64, recursion=50_000
    )


def _parsed(call: str, reply: str, seconds: float) -> Any:
    if len(reply) > REPLY_CHARACTERS:
        message = f"It sent a reply of {len(reply)} characters; {REPLY_CHARACTERS} are allowed."
        raise call_fault(call, FaultKind.REPLY, message, seconds)
    try:
        return json.loads(reply)
    except (ValueError, RecursionError) as error:
        raise call_fault(call, FaultKind.REPLY, "It sent what is no reply.", seconds) from error


def _incompatible_image(image: Image) -> ImageError:
    return ImageError(
        f"The runtime image {image.sha256[:12]} was built for a different version of the engine. "
        "Install the engine from the site that the image came from."
    )


@dataclass(frozen=True)
class WasmOpener:
    """A team factory that runs `archive` in a new WebAssembly sandbox created from `image`."""

    image: Image
    archive: TeamArchive
    needs_guest_thread = True

    def __call__(self, setup: TeamSetup) -> WasmTeam:
        return WasmTeam(self.image, self.archive, setup)
