"""Guests: instances of an image, each with a memory of its own, called with text and fuel."""

from __future__ import annotations

import atexit
import os
from collections.abc import Callable
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pymw_bridge.interpreter import code_cache, guest_thread, memory_limits
from pymw_bridge.interpreter.constants import FUEL_PER_SECOND, MEMORY, WASM_STACK
from pymw_bridge.interpreter.engine import MOST, make_engine
from pymw_bridge.interpreter.errors import ImageError, InterpreterError
from pymw_bridge.interpreter.host_functions import Imports, Refused, Write
from pymw_bridge.interpreter.images import Image
from pymw_bridge.interpreter.metering import TODAY, Metering
from pymw_bridge.interpreter.traps import Ending, verdict
from pymw_bridge.interpreter.wasmtime_versions import RELEASE, runs_guests

if TYPE_CHECKING:
    from wasmtime import Engine, Store
    from wasmtime.component import Component, Linker

BIRTH_FUEL = FUEL_PER_SECOND
# The wall clock is only a backstop: this many times the reference time, and a minute. Programs that
# do nothing but wait for memory take up to fourteen times as long as their fuel says, and no team
# may get out of a loss by being one of them on a busy machine.
WALL_FACTOR, WALL_SPARE = 30, 60.0


def missing_part() -> str | None:
    """What keeps this machine from running guests, as a sentence; None if nothing does."""
    from importlib.metadata import PackageNotFoundError, version

    try:
        found = version("wasmtime")
        import wasmtime  # noqa: F401 - its native library may be missing for this machine
    except PackageNotFoundError:
        return f"wasmtime is not installed. Run `pip install wasmtime=={RELEASE}`."
    except (ImportError, OSError, RuntimeError) as error:
        return f"wasmtime does not run on this machine: {error}."
    if not runs_guests(found):
        return f"wasmtime {found} is installed, but reproducible results require {RELEASE}."
    return memory_limits.unfit()


class Guest:
    """One instance of an image. Must be made and called in a guest thread; `close` it in the end.

    ``seed`` decides all randomness; ``write(stream, data)`` gets what it prints. ``memory`` is the
    most that it may have, ``metering`` what it pays for host functions. ``fuel`` is what all calls
    so far have used.
    """

    judge: Callable[[Ending], Exception] = staticmethod(verdict)

    def __init__(
        self,
        image: Image,
        *,
        seed: bytes,
        write: Write,
        memory: int = MEMORY,
        metering: Metering = TODAY,
    ) -> None:
        from wasmtime import Store
        from wasmtime.component import Linker

        if guest_thread.current() is None:
            raise RuntimeError("a guest must be created on a guest thread, which has a large stack")
        engine, component = _loaded(image)
        self.fuel = 0
        self._budget = BIRTH_FUEL
        self._store: Store | None = Store(engine)
        self._store.set_limits(memory_size=memory, **MOST)
        self._store.set_fuel(BIRTH_FUEL)
        linker = Linker(engine)
        linker.allow_shadowing = True
        linker.define_unknown_imports_as_traps(component)
        self._imports = Imports(seed, self._used, self._charge, write, metering)
        self._imports.link(linker)
        self._function = self._find(linker, component)

    def _find(self, linker: Linker, component: Component) -> Callable[..., Any]:
        from wasmtime import WasmtimeError

        store = self._living()
        try:
            instance = linker.instantiate(store, component)
        except WasmtimeError as error:
            self.close()
            why = str(error).strip().splitlines()[-1].strip()
            raise InterpreterError(f"this machine could not start the sandbox: {why}") from error
        function: Callable[..., Any] | None = instance.get_func(store, "call")
        if function is None:
            self.close()
            raise ImageError(
                "This runtime image is not compatible: it does not export a `call` function."
            )
        return function

    def call(self, request: str, fuel: int) -> str:
        """Hand over a request with so much fuel; returns the reply.

        Raises `OutOfFuel`, `StackExhausted` or `Trapped`; then the guest is dead and can only be
        closed. Raises `InterpreterError` if it is the host that failed. `WallClock` is raised in
        the thread that waits for the guest thread.
        """
        store = self._living()
        self._budget = fuel
        store.set_fuel(fuel)
        guest_thread.watched(WALL_FACTOR * fuel / FUEL_PER_SECOND + WALL_SPARE)
        try:
            reply: str = self._function(store, request)
        except Exception as error:
            raise self._ended(error) from None
        finally:
            guest_thread.unwatched()
        self.fuel += self._budget - store.get_fuel()
        self._budget = 0
        return reply

    def _living(self) -> Store:
        if self._store is None:
            raise InterpreterError("this guest has ended")
        return self._store

    def _ended(self, error: Exception) -> Exception:
        from wasmtime import Trap, WasmtimeError

        left = self._left()
        spent = self._budget - left
        self.close()
        if not isinstance(error, Trap | WasmtimeError):  # while texts crossed the border
            return InterpreterError(f"the sandbox runtime failed: {error!r:.300}")
        failure = self._imports.failure
        if isinstance(failure, Refused):
            return self.judge(Ending(str(error), left, spent, refused=str(failure)))
        failed = "" if failure is None else f"{failure!r:.300}"
        return self.judge(Ending(str(error), left, spent, failed=failed))

    def _left(self) -> int:
        return 0 if self._store is None else self._store.get_fuel()

    def _used(self) -> int:
        """Fuel of all calls, the running one too."""
        return self.fuel + self._budget - self._left()

    def _charge(self, fuel: int) -> None:
        store = self._living()
        store.set_fuel(max(store.get_fuel() - fuel, 0))

    def close(self) -> None:
        """Give back its memory; may be called twice."""
        store, self._store = self._store, None
        if store is not None:
            store.close()


def prepare(image: Image) -> None:
    """Load an image, compiling it first if this machine has not done so yet."""
    _loaded(image)


def is_compiled(image: Image) -> bool:
    """Whether its code for this machine lies ready."""
    return code_cache.is_private(_code_path(image))


def _loaded(image: Image) -> tuple[Engine, Component]:
    return _load(image, os.getpid())


@cache
def _load(image: Image, process: int) -> tuple[Engine, Component]:
    # By process: a forked child must not share the threads and locks of its parent's engine.
    # Forgotten before the interpreter takes its modules apart, which wasmtime needs to clean up.
    atexit.register(_load.cache_clear)
    from wasmtime import WasmtimeError
    from wasmtime.component import Component

    missing = missing_part()
    if missing is not None:
        raise ImageError(missing)
    engine = make_engine()
    path = _code_path(image)
    try:
        if code_cache.load_or_make(path, lambda: _compile(engine, image)):
            return engine, Component.deserialize_file(engine, str(path))
        return engine, Component(engine, image.read())
    except WasmtimeError as error:
        path.unlink(missing_ok=True)
        cause = str(error).strip().splitlines()[-1].strip()  # after what wasmtime was about
        raise ImageError(
            f"The runtime image {image.sha256[:12]} cannot be loaded: {cause}."
        ) from error


def _compile(engine: Engine, image: Image) -> bytes:
    from wasmtime.component import Component

    return bytes(Component(engine, image.read()).serialize())


def _code_path(image: Image) -> Path:
    from importlib.metadata import version

    settings = f"{version('wasmtime')} {WASM_STACK}"
    return code_cache.path_of(image, settings, image.path.parent / "compiled")
