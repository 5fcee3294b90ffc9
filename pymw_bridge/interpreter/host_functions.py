"""The only outside functions that a sandboxed guest can call: clocks, randomness and output.

Their results depend only on the seed and on the fuel (instruction count) used so far. Any other
function that the guest's C library imports terminates the guest. Each call is charged more fuel
than its run time is worth, so a guest cannot gain computing time by looping over these calls.
"""

from __future__ import annotations

from collections.abc import Callable
from hashlib import shake_128
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any

from pymw_bridge.interpreter.constants import ENVIRONMENT, EPOCH, TICK
from pymw_bridge.interpreter.direct_calls import DirectImports
from pymw_bridge.interpreter.metering import DEFAULT_METERING, Metering

if TYPE_CHECKING:
    from wasmtime.component import Linker, LinkerInstance

WASI = "0.2.9"
RESOLUTION = 1_000
"""Resolution of a guest's clock, in nanoseconds."""
Write = Callable[[int, bytes], None]
Functions = dict[str, Callable[..., Any]]


class Refused(Exception):
    """The guest requested something that the sandbox does not allow, and is terminated."""


class HostFunctions:
    """The clock, randomness and output functions that the host provides to one sandboxed guest.

    The constructor takes three callbacks:

    - `used()` returns the total fuel (instruction count) that the guest has used.
    - `charge(fuel)` deducts fuel from the guest's budget. `metering` sets the price of each call.
    - `write(stream, data)` receives the guest's output.

    An exception in a host function terminates the guest and is stored in `self.failure`. If that
    exception is `Refused`, the guest is at fault.
    """

    def __init__(
        self,
        seed: bytes,
        used: Callable[[], int],
        charge: Callable[[int], None],
        write: Write,
        metering: Metering = DEFAULT_METERING,
    ) -> None:
        self._seed = seed
        self._costs = metering
        self._used = used
        self._charge = charge
        self._write = write
        self._random_calls = 0
        self._direct = DirectImports(self._fail)
        self.failure: Exception | None = None

    def link(self, linker: Linker) -> None:
        with linker.root() as root:
            self._direct.add_reader(root, "host-clock", self.clock)
            self._direct.add_writer(root, "host-write", self.write)
            self._add(root, {"host-sleep": self.sleep, "host-random": self.random_text})
            for name, functions in self._wasi_functions().items():
                with root.add_instance(f"wasi:{name}@{WASI}") as instance:
                    self._add(instance, functions)

    def _add(self, instance: LinkerInstance, functions: Functions) -> None:
        for name, function in functions.items():
            instance.add_func(name, self._guarded(function))

    def _guarded(self, function: Callable[..., Any]) -> Callable[..., Any]:
        """Wrap a host function so that its exception is stored in `self.failure`.

        The wrapper raises a generic error instead. The real exception must not reach wasmtime,
        which stores exceptions in one place for the whole process. wasmtime could therefore raise
        one guest's exception in another guest's thread.
        """
        from wasmtime import WasmtimeError

        def call(*arguments: Any) -> Any:
            try:
                return function(*arguments)
            except Exception as error:
                self._fail(error)
                raise WasmtimeError("a host function failed") from None

        return call

    def _fail(self, error: Exception) -> None:
        self.failure = error

    def _wasi_functions(self) -> dict[str, Functions]:
        return {
            "random/random": self._random(),
            "clocks/wall-clock": {"now": self.wall, "resolution": self.wall_resolution},
            "clocks/monotonic-clock": self._monotonic(),
            "cli/environment": self._environment(),
            "filesystem/preopens": {"get-directories": self.preopened_directories},
        }

    def _random(self) -> Functions:
        return {"get-random-bytes": self.random_bytes, "get-random-u64": self.random_number}

    def _monotonic(self) -> Functions:
        waits = dict.fromkeys(("subscribe-instant", "subscribe-duration"), self.refuse)
        return {"now": self.clock, "resolution": self.resolution, **waits}

    def _environment(self) -> Functions:
        return {
            "get-environment": self.environment,
            "get-arguments": self.arguments,
            "initial-cwd": self.initial_cwd,
        }

    def clock(self, context: object = None) -> int:
        """Return the nanoseconds since the guest started, derived from its fuel."""
        self._charge(self._costs.host_call)
        return self._used() // TICK

    def resolution(self, context: object) -> int:
        """Return the resolution of the monotonic clock, in nanoseconds."""
        self._charge(self._costs.host_call)
        return RESOLUTION

    def wall(self, context: object) -> SimpleNamespace:
        """Return the guest's wall-clock time as a WASI datetime, starting at `EPOCH`."""
        seconds, nanoseconds = divmod(self.clock(), 10**9)
        return SimpleNamespace(seconds=EPOCH + seconds, nanoseconds=nanoseconds)

    def wall_resolution(self, context: object) -> SimpleNamespace:
        """Return the resolution of the wall clock, which equals that of the monotonic clock."""
        return SimpleNamespace(seconds=0, nanoseconds=self.resolution(context))

    def sleep(self, context: object, nanoseconds: int) -> None:
        """Simulate sleeping by charging as much fuel as the duration is worth."""
        self._charge(self._costs.host_call + nanoseconds * TICK)

    def random_bytes(self, context: object, count: int) -> bytes:
        """Return `count` pseudo-random bytes, derived from the seed and a call counter."""
        if count > self._costs.random_limit:
            raise Refused(f"more than {self._costs.random_limit} random bytes at once")
        self._charge(self._costs.host_call + self._costs.random_byte * count)
        return self._next_random(count)

    def random_number(self, context: object) -> int:
        """Return a pseudo-random unsigned 64-bit integer."""
        return int.from_bytes(self.random_bytes(context, 8), "little")

    def random_text(self, context: object, count: int) -> str:
        """Return `count` pseudo-random bytes as Latin-1 text, which transfers faster."""
        if count > self._costs.random_limit:
            raise Refused(f"more than {self._costs.random_limit} random bytes at once")
        self._charge(self._costs.host_call + self._costs.text_byte * count)
        return self._next_random(count).decode("latin-1")

    def _next_random(self, count: int) -> bytes:
        self._random_calls += 1
        return shake_128(self._seed + self._random_calls.to_bytes(8, "little")).digest(count)

    def write(self, context: object, target: int, text: str) -> None:
        """Pass on output. `target` is 1 for stdout, 2 for stderr or 3 for debug data."""
        if len(text) > self._costs.text_limit:
            raise Refused(f"writing more than {self._costs.text_limit} bytes at once")
        self._charge(self._costs.host_call + self._costs.text_byte * len(text))
        try:
            self._write(target, text.encode("latin-1"))
        except UnicodeEncodeError:
            raise Refused("writing characters that are no bytes") from None

    def environment(self, context: object) -> list[Any]:
        """Return the fixed environment variables. The host's own variables are never exposed."""
        self._charge(self._costs.host_call)
        return list(ENVIRONMENT.items())

    def arguments(self, context: object) -> list[str]:
        """Return a command line with only a program name, which some libraries require."""
        self._charge(self._costs.host_call)
        return ["agent"]

    def preopened_directories(self, context: object) -> list[Any]:
        """Return no directories, so that the guest can reach no host files."""
        self._charge(self._costs.host_call)
        return []

    def initial_cwd(self, context: object) -> None:
        """Return None as the initial working directory, because the guest has none on the host."""
        self._charge(self._costs.host_call)

    def refuse(self, *arguments: object) -> None:
        """Raise `Refused`, because a guest may not wait on a system clock."""
        raise Refused("waiting on a clock of the system")
