"""Runs guests in wasmtime. A guest is an instance of a runtime image with its own memory.

Each call passes the guest a text request and a fuel budget, and returns a text reply.
"""

from __future__ import annotations

import atexit
import os
from collections.abc import Callable
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING

from pymw_bridge.interpreter import code_cache, guest_thread, system_memory_check
from pymw_bridge.interpreter.constants import FUEL_PER_SECOND, MEMORY, WASM_STACK
from pymw_bridge.interpreter.direct_calls import TextFunction
from pymw_bridge.interpreter.engine import STORE_LIMITS, make_engine
from pymw_bridge.interpreter.errors import ImageError, InterpreterError
from pymw_bridge.interpreter.host_functions import HostFunctions, Refused, Write
from pymw_bridge.interpreter.images import Image
from pymw_bridge.interpreter.labels import has_append_fix
from pymw_bridge.interpreter.metering import DEFAULT_METERING, Metering
from pymw_bridge.interpreter.traps import TrapInfo, classify_trap
from pymw_bridge.interpreter.wasmtime_versions import RELEASE, installed_release, is_compatible

if TYPE_CHECKING:
    from wasmtime import Engine, Store
    from wasmtime.component import Component, Func, Linker

BIRTH_FUEL = FUEL_PER_SECOND
# The limit on CPU time is only a safety net: `WALL_FACTOR` times the reference time, plus a minute.
# Memory-bound programs take up to 14 times as long as their fuel suggests, and a team must not be
# able to escape a loss by running such a program on a slow machine.
WALL_FACTOR, WALL_SPARE = 30, 60.0


def unavailable_reason() -> str | None:
    """Return a message that explains why this machine cannot run guests, or None if it can."""
    found = installed_release()
    if not found:
        return f"wasmtime is not installed. Run `pip install wasmtime=={RELEASE}`."
    try:
        import wasmtime  # noqa: F401 - its native library may be missing on this platform
    except (ImportError, OSError, RuntimeError) as error:
        return f"wasmtime does not run on this machine: {error}."
    if not is_compatible(found):
        return f"wasmtime {found} is installed, but reproducible results require {RELEASE}."
    return system_memory_check.find_memory_limit()


class Guest:
    """One sandbox: a running instance of `image`, a WebAssembly build of Python.

    Create and call the guest inside `in_guest_thread`, which provides a large stack. Call `close`
    afterwards.

    - `seed` determines all randomness in the sandbox.
    - `write(stream, data)` receives the sandbox's output.
    - `memory` is the memory limit in bytes.
    - `metering` sets the cost, in fuel, of calls from the sandbox to the sandbox runtime. Fuel is
      wasmtime's instruction count.

    The attribute `fuel` is the total fuel used by all calls so far.
    """

    judge: Callable[[TrapInfo], Exception] = staticmethod(classify_trap)

    def __init__(
        self,
        image: Image,
        *,
        seed: bytes,
        write: Write,
        memory: int = MEMORY,
        metering: Metering = DEFAULT_METERING,
    ) -> None:
        from wasmtime import Store
        from wasmtime.component import Linker

        if guest_thread.current() is None:
            raise RuntimeError("a guest must be created on a guest thread, which has a large stack")
        engine, component = _loaded(image)
        self.fuel = 0
        self._lacks_append_fix = not has_append_fix(image.path)
        self._budget = BIRTH_FUEL
        self._store: Store | None = Store(engine)
        self._store.set_limits(memory_size=memory, **STORE_LIMITS)
        self._store.set_fuel(BIRTH_FUEL)
        linker = Linker(engine)
        linker.allow_shadowing = True
        linker.define_unknown_imports_as_traps(component)
        self._imports = HostFunctions(seed, self._used, self._charge, write, metering)
        self._imports.link(linker)
        self._function = TextFunction(self._instantiate(linker, component))

    def _instantiate(self, linker: Linker, component: Component) -> Func:
        from wasmtime import WasmtimeError

        store = self._require_store()
        try:
            instance = linker.instantiate(store, component)
        except WasmtimeError as error:
            self.close()
            reason = str(error).strip().splitlines()[-1].strip()
            raise InterpreterError(f"this machine could not start the sandbox: {reason}") from error
        function = instance.get_func(store, "call")
        if function is None:
            self.close()
            raise ImageError(
                "This runtime image is not compatible: it does not export a `call` function."
            )
        return function

    def call(self, request: str, fuel: int) -> str:
        """Send a request with an instruction budget of `fuel`, and return the reply.

        Raises `OutOfFuel`, `StackExhausted`, `OutOfMemory` or `Trapped` if the guest is at fault.
        The guest can then only be closed. Raises `InterpreterError` if the sandbox runtime failed.

        If the call takes far longer than `fuel` should allow, `in_guest_thread` raises `WallClock`
        in the thread that is waiting for the result.
        """
        store = self._require_store()
        self._budget = fuel
        store.set_fuel(fuel)
        guest_thread.start_deadline(WALL_FACTOR * fuel / FUEL_PER_SECOND + WALL_SPARE)
        try:
            reply = self._function(store, request)
        except Exception as error:
            raise self._error_for(error) from None
        finally:
            guest_thread.clear_deadline()
        self.fuel += self._budget - store.get_fuel()
        self._budget = 0
        return reply

    def _require_store(self) -> Store:
        if self._store is None:
            raise InterpreterError("this guest has ended")
        return self._store

    def _error_for(self, error: Exception) -> Exception:
        from wasmtime import Trap, WasmtimeError

        left = self._left()
        spent = self._budget - left
        self.close()
        # The error occurred while passing strings to or from the guest.
        if not isinstance(error, Trap | WasmtimeError):
            return InterpreterError(f"the sandbox runtime failed: {error!r:.300}")
        failure = self._imports.failure
        if isinstance(failure, Refused):
            return self.judge(TrapInfo(str(error), left, spent, refused=str(failure)))
        failed = "" if failure is None else f"{failure!r:.300}"
        return self.judge(
            TrapInfo(
                str(error), left, spent, failed=failed, lacks_append_fix=self._lacks_append_fix
            )
        )

    def _left(self) -> int:
        return 0 if self._store is None else self._store.get_fuel()

    def _used(self) -> int:
        """Return the fuel used by all calls, including the current call."""
        return self.fuel + self._budget - self._left()

    def _charge(self, fuel: int) -> None:
        store = self._require_store()
        store.set_fuel(max(store.get_fuel() - fuel, 0))

    def close(self) -> None:
        """Free the guest's memory. Safe to call more than once."""
        store, self._store = self._store, None
        if store is not None:
            store.close()


def prepare(image: Image) -> None:
    """Load the runtime image, compiling it first if this machine has no cached code for it."""
    _loaded(image)


def is_compiled(image: Image) -> bool:
    """Return True if machine code for the runtime image is cached on this machine."""
    return code_cache.is_private(_code_path(image))


def _loaded(image: Image) -> tuple[Engine, Component]:
    return _load(image, os.getpid())


@cache
def _load(image: Image, process: int) -> tuple[Engine, Component]:
    # The cache is keyed by PID, because a forked child must not share the threads and locks of its
    # parent's engine. Clear the cache before Python unloads the modules that wasmtime needs for its
    # clean-up.
    atexit.register(_load.cache_clear)
    from wasmtime import WasmtimeError
    from wasmtime.component import Component

    missing = unavailable_reason()
    if missing is not None:
        raise ImageError(missing)
    engine = make_engine()
    try:
        return engine, _cached_component(engine, image) or Component(engine, image.read())
    except WasmtimeError as error:
        cause = str(error).strip().splitlines()[-1].strip()  # The root cause is on the last line.
        raise ImageError(
            f"The runtime image {image.sha256[:12]} cannot be loaded: {cause}."
        ) from error


def _cached_component(engine: Engine, image: Image) -> Component | None:
    from wasmtime import WasmtimeError
    from wasmtime.component import Component

    path = _code_path(image)
    for _ in range(2):  # The first file may be damaged, or compiled for another processor.
        if not code_cache.load_or_make(path, lambda: _compile(engine, image)):
            break
        with suppress(WasmtimeError):  # Some systems refuse to map a file as executable.
            return Component.deserialize_file(engine, str(path))
        with suppress(WasmtimeError, OSError):
            return Component.deserialize(engine, path.read_bytes())
        with suppress(OSError):
            path.unlink()
    return None


def _compile(engine: Engine, image: Image) -> bytes:
    from wasmtime.component import Component

    return bytes(Component(engine, image.read()).serialize())


def _code_path(image: Image) -> Path:
    settings = f"{installed_release()} {WASM_STACK}"
    return code_cache.path_of(image, settings, code_cache.folder_for(image))
