"""Check docs/sandbox.md, and the module list in docs/rules.md, against the code."""

from __future__ import annotations

import re
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
from wasmtime import WasmtimeError

from pacman_engine.runtime import current_image
from pymw_bridge.interpreter import constants, host_functions, wasm
from pymw_bridge.interpreter.guest import stdlib

from .guests import result_of

DOCS = Path(__file__).parents[3] / "docs"
TEXT = (DOCS / "sandbox.md").read_text(encoding="utf-8")
RULES = (DOCS / "rules.md").read_text(encoding="utf-8")


def rows_of(heading: str, first: str, text: str = TEXT) -> list[list[str]]:
    """Return the rows of the Markdown table under `heading` whose first column is named `first`."""
    section = text.split(f"## {heading}\n", 1)[1].split("\n## ", 1)[0]
    table = section.split(f"| {first} |", 1)[1].split("\n\n", 1)[0]
    lines = table.splitlines()[2:]
    return [[cell.strip() for cell in line.strip("|").split(" | ")] for line in lines]


def names_in(text: str) -> list[str]:
    return re.findall(r"`([^`]+)`", text)


def number(text: str) -> int:
    return int(text.replace(",", ""))


def test_the_documented_standard_library_matches_the_image() -> None:
    cells = [cell for _, cell in rows_of("The standard library", "Purpose", RULES)]
    documented = [name for cell in cells for name in names_in(cell)]
    assert sorted(documented) == sorted(stdlib.MODULES)


def test_every_documented_constant_has_its_value() -> None:
    found = {}
    for names, values, _ in rows_of("The clock", "Constant"):
        documented = [number(value) for value in values.split(", ")]
        for index, name in enumerate(names_in(names)):
            found[name] = documented[min(index, len(documented) - 1)]
    assert len(found) > 5
    assert found == {name: getattr(constants, name.removeprefix("constants.")) for name in found}


def test_every_constant_that_affects_results_is_documented() -> None:
    numbers = {name for name, value in vars(constants).items() if isinstance(value, int)}
    assert {name for name in numbers if f"`constants.{name}`" not in TEXT} == {"TICK"}


class Recorder:
    """A fake wasmtime linker that records the functions added to it."""

    def __init__(self) -> None:
        self.given: dict[str, Any] = {}
        self._instance = ""

    @contextmanager
    def root(self) -> Any:
        yield self

    @contextmanager
    def add_instance(self, name: str) -> Any:
        self._instance = name
        yield self
        self._instance = ""

    def add_func(self, name: str, function: Any) -> None:
        self.given[f"{self._instance} {name}".strip()] = function


@pytest.fixture
def charged() -> list[int]:
    """Return the list that collects the fuel charged by host functions."""
    return []


@pytest.fixture
def linked(charged: list[int], monkeypatch: pytest.MonkeyPatch) -> dict[str, Any]:
    """Return every host function linked into a guest, keyed by interface and function name."""
    recorder: Any = Recorder()
    for method in ("add_reader", "add_writer"):
        monkeypatch.setattr(host_functions.DirectImports, method, staticmethod(Recorder.add_func))
    host_functions.HostFunctions(
        b"seed", lambda: 0, charged.append, lambda target, data: None
    ).link(recorder)
    return recorder.given


def documented_functions() -> dict[str, str]:
    """Return the documented fuel cost of each host function, keyed by its linked name."""
    found = {}
    for names, _, fuel in rows_of("Host functions", "Function"):
        interface = ""
        for name in names_in(names):
            if name.startswith("host-"):
                found[name] = fuel
            elif "/" in name:
                interface = f"wasi:{name}@{host_functions.WASI}"
            else:
                found[f"{interface} {name}"] = fuel
    return found


def test_the_documented_host_functions_match_the_linked_functions(linked: dict[str, Any]) -> None:
    assert set(documented_functions()) == set(linked)
    assert f"@{host_functions.WASI}" in TEXT


def test_every_host_function_costs_what_is_documented(
    linked: dict[str, Any], charged: list[int]
) -> None:
    arguments = {"host-sleep": (7,), "host-random": (7,), "host-write": (1, "seven77")}
    for name, fuel in documented_functions().items():
        function = name.split()[-1]
        del charged[:]
        count = {"get-random-bytes": (7,)}.get(function, arguments.get(function, ()))
        if not fuel:
            with pytest.raises((host_functions.Refused, WasmtimeError)):
                linked[name](None, *count)
            continue
        linked[name](None, *count)
        fixed, *each = [number(n) for n in re.findall(r"\d[\d,]*\d", fuel)]
        units = 8 if function == "get-random-u64" else 7
        assert sum(charged) == fixed + sum(units * cost for cost in each), name


def test_the_image_imports_host_functions_under_their_linked_names(
    linked: dict[str, Any],
) -> None:
    """A new builder version may rename the imports, and the C library's clock would then trap."""
    engine, component = wasm._loaded(current_image())
    imported = set(component.type.imports(engine))
    assert {name.partition(" ")[0] for name in linked} <= imported
    others = imported - {name.partition(" ")[0] for name in linked}
    assert {name for name in others if ":" not in name and f"`{name}`" not in TEXT} == set()
    others = {name for name in others if ":" in name}
    kinds = ("io/", "cli/std", "cli/exit", "cli/terminal", "filesystem/types", "sockets/")
    assert all(name.startswith(tuple(f"wasi:{kind}" for kind in kinds)) for name in others), others
    assert all(name.endswith(f"@{host_functions.WASI}") for name in others)


def test_the_documented_python_version_matches_the_image() -> None:
    version = result_of("import sys; result = list(sys.version_info[:2])")
    assert f"CPython {version[0]}.{version[1]}" in TEXT
    assert f"Python {version[0]}.{version[1]}" in RULES


def test_every_file_that_the_page_names_exists() -> None:
    root = Path(__file__).parents[3]
    paths = set(re.findall(r"`((?:pacman_engine|pymw_bridge|tests|docs)/[\w./]+)`", TEXT))
    assert len(paths) > 5
    assert {path for path in paths if not (root / path).exists()} == set()
