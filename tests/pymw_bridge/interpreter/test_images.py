"""Tests for building, storing and finding runtime images, and for the machine code cache."""

from __future__ import annotations

import hashlib
import importlib.metadata
import os
import subprocess
import sys

import pytest
import wasmtime

from pacman_engine import runtime
from pymw_bridge.interpreter import code_cache, wasm
from pymw_bridge.interpreter.build import ensure
from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.images import Image, ImageStore
from pymw_bridge.interpreter.recipe import Recipe
from tests.subprocesses import Program

from .echo_recipe import SOURCE, echo

WASM = b"\0asm and so on"
BUILD = """
import sys
from pathlib import Path
from pymw_bridge.interpreter import build
from pymw_bridge.interpreter.images import ImageStore
from tests.pymw_bridge.interpreter.echo_recipe import echo
build._build = lambda *_: Path(sys.argv[2]).read_bytes()
image = build.ensure(echo(), ImageStore(Path(sys.argv[1])), lambda text: print(text, flush=True))
print("has", image.sha256)
"""


def test_only_one_of_two_concurrent_processes_builds_an_image(store, tmp_path):
    os.mkfifo(built := tmp_path / "built")  # The build blocks until the test writes its output.
    command = [sys.executable, "-c", BUILD, store.folder, built]
    with Program(command) as first:
        first.await_line("Building")
        with Program(command) as second:
            second.await_line("Waiting for another process")
            built.write_bytes(WASM)
            assert (first.await_end(), second.await_end()) == (0, 0)
    (image,) = store.all()
    assert first.lines[1:] == second.lines[1:] == [f"has {image.sha256}"]


def test_an_existing_image_is_not_built_again(store, monkeypatch):
    monkeypatch.setattr("pymw_bridge.interpreter.build._build", None)
    image = store.add(WASM, echo().key)
    assert ensure(echo(), store) == image


def test_a_failed_build_reports_the_error_and_stores_nothing(tmp_path):
    store = ImageStore(tmp_path / "images")
    broken = echo("def answer(:\n")
    with pytest.raises(ImageError, match="could not be built") as raised:
        ensure(broken, store)
    assert "SyntaxError" in str(raised.value)
    assert "def answer(:" in str(raised.value)
    assert store.all() == []
    assert store.of_recipe(broken.key) is None


def test_a_missing_builder_is_reported_with_an_install_hint(tmp_path, monkeypatch):
    def missing(name):
        raise importlib.metadata.PackageNotFoundError(name)

    monkeypatch.setattr("importlib.metadata.version", missing)
    with pytest.raises(ImageError, match=r"version: none.* `pip install componentize-py=="):
        ensure(echo(), ImageStore(tmp_path))


def test_an_unwritable_image_store_is_reported(tmp_path):
    (tmp_path / "file").write_text("")
    with pytest.raises(ImageError, match="Cannot store"):
        ensure(echo(), ImageStore(tmp_path / "file" / "images"))


def test_any_change_gives_another_key(monkeypatch):
    base = echo()
    keys = {base.key, echo(SOURCE + "\n").key, Recipe("other", base.sources).key}
    keys.add(Recipe(base.entry, {**base.sources, "data": b""}).key)
    keys.add(Recipe(base.entry, {"moved.py": base.sources["echo_program.py"]}).key)
    assert base.key == echo(SOURCE).key
    monkeypatch.setattr("pymw_bridge.interpreter.recipe.BUILDER_VERSION", "9")
    keys.add(echo().key)
    assert len(keys) == 6


def test_the_guest_modules_and_constants_are_part_of_the_key():
    names = set(echo().files)
    inside = {f"guest/{n}.py" for n in ("files", "open_files", "threads", "locks", "bootstrap")}
    assert {f"pymw_bridge/interpreter/{n}" for n in (*inside, "constants.py")} <= names


# -- Image store --


@pytest.fixture
def store(tmp_path):
    return ImageStore(tmp_path / "images")


def test_images_are_named_by_digest_and_found_by_prefix(store):
    one, two = store.add(WASM + b"1", "key1"), store.add(WASM + b"2", "key2")
    assert one.sha256 == hashlib.sha256(WASM + b"1").hexdigest()
    assert one.read() == WASM + b"1"
    assert one.size == len(WASM) + 1
    assert store.find(one.sha256) == store.find(one.sha256[:8]) == store.of_recipe("key1") == one
    assert {image.sha256 for image in store.all()} == {one.sha256, two.sha256}
    assert store.get(two.sha256) == two
    assert store.of_recipe("key3") is None


@pytest.mark.parametrize("text", ["", "abc", "0" * 8, "0" * 64, "../x", "none.wasm", "x\0y"])
def test_an_unknown_image_name_is_not_found(store, text):
    store.add(WASM, "key")
    with pytest.raises((ImageError, ValueError)):
        store.find(text)
    assert store.get(text) is None if "\0" not in text else True


def test_a_file_is_an_image_if_it_is_webassembly(store, tmp_path):
    file = tmp_path / "downloaded"
    file.write_bytes(WASM)
    assert store.find(str(file)).sha256 == hashlib.sha256(WASM).hexdigest()
    file.write_bytes(b"MZ something")
    with pytest.raises(ImageError, match="not a WebAssembly"):
        store.find(str(file))


def test_an_ambiguous_prefix_asks_for_more_digits(store, monkeypatch):
    images = [Image("0" * 8 + letter * 56, store.folder) for letter in "ab"]
    monkeypatch.setattr(ImageStore, "all", lambda self: images)
    with pytest.raises(ImageError, match="more digits"):
        store.find("0" * 8)


def test_a_damaged_image_is_refused(store):
    image = store.add(WASM, "key")
    image.path.write_bytes(WASM + b"!")
    with pytest.raises(ImageError, match="is damaged"):
        image.read()
    with pytest.raises(ImageError, match="damaged"):
        wasm.prepare(image)
    image.path.unlink()
    with pytest.raises(ImageError, match="Cannot read"):
        image.read()


def test_an_invalid_component_cannot_be_loaded(store):
    with pytest.raises(ImageError, match=r"cannot be loaded: [^\n]+\.$"):
        wasm.prepare(store.add(WASM, "key"))


# -- Machine code cache --


@pytest.fixture
def code(tmp_path):
    """Return a path for cached machine code, in a folder with safe permissions."""
    folder = tmp_path / "compiled"
    folder.mkdir(mode=0o700)
    return code_cache.path_of(Image("a" * 64, tmp_path), "settings", folder)


def make_twice(path):
    """Request the machine code at `path` from the cache twice.

    Return a tuple of whether the code may be loaded and the number of compilations.
    """
    made = []
    loadable = [code_cache.load_or_make(path, lambda: made.append(1) or b"code") for _ in range(2)]
    assert loadable[0] == loadable[1]
    return loadable[0], len(made)


def test_code_is_compiled_once_and_stored_privately(code):
    assert make_twice(code) == (True, 1)
    assert code.stat().st_mode & 0o777 == 0o600
    assert code.read_bytes() == b"code"


def test_code_is_not_loaded_from_a_folder_that_others_can_write_to(code):
    assert make_twice(code) == (True, 1)
    for mode in (0o777, 0o770, 0o702):
        code.parent.chmod(mode)
        assert not code_cache.is_private(code)
        assert make_twice(code) == (False, 0)


def test_code_that_others_can_write_to_is_recompiled(code):
    code.write_bytes(b"foul")
    code.chmod(0o666)
    assert not code_cache.is_private(code)
    assert make_twice(code) == (True, 1)
    assert code.read_bytes() == b"code"


def test_code_behind_a_symlink_is_recompiled(code, tmp_path):
    planted = tmp_path / "foul"
    planted.write_bytes(b"foul")
    code.symlink_to(planted)
    assert make_twice(code) == (True, 1)
    assert planted.read_bytes() == b"foul"
    assert code.read_bytes() == b"code"


@pytest.mark.root  # Only root can make files of other users.
def test_code_of_another_user_is_not_loaded(code):
    code.write_bytes(b"foul")
    code.chmod(0o600)
    os.chown(code, 65_534, 65_534)
    assert not code_cache.is_private(code)
    assert make_twice(code) == (True, 1)
    os.chown(code.parent, 65_534, 65_534)
    assert make_twice(code) == (False, 0)


def test_the_code_path_depends_on_image_settings_and_machine(code, tmp_path, monkeypatch):
    paths = {code}
    paths.add(code_cache.path_of(Image("b" * 64, tmp_path), "settings", code.parent))
    paths.add(code_cache.path_of(Image("a" * 64, tmp_path), "other", code.parent))
    monkeypatch.setattr(code_cache, "_flags", lambda: "flags: another processor")
    paths.add(code_cache.path_of(Image("a" * 64, tmp_path), "settings", code.parent))
    monkeypatch.setattr("platform.machine", lambda: "vax")
    paths.add(code_cache.path_of(Image("a" * 64, tmp_path), "settings", code.parent))
    assert len(paths) == 5


@pytest.fixture
def load_tiny(store, monkeypatch):
    """Return a function that loads a tiny image as a new process would, and counts compilations."""
    image, compiled, compile_ = store.keep(wasmtime.wat2wasm("(component)")), [], wasm._compile
    monkeypatch.setattr(wasm, "_compile", lambda *given: compiled.append(1) or compile_(*given))

    def load() -> int:
        wasm._load.__wrapped__(image, 0)
        assert wasm.is_compiled(image)
        return len(compiled)

    return load


def test_code_is_read_if_the_system_refuses_to_map_it(load_tiny, monkeypatch):
    def refuse(*_):
        raise wasmtime.WasmtimeError("Access denied")

    monkeypatch.setattr("wasmtime.component.Component.deserialize_file", refuse)
    assert [load_tiny(), load_tiny()] == [1, 1]


def test_unusable_code_is_replaced_at_once(load_tiny, store):
    load_tiny()
    next(store.folder.glob("compiled/*")).write_bytes(b"for another processor")
    assert [load_tiny(), load_tiny()] == [2, 2]


def test_windows_caches_the_code_of_a_shared_image_at_home(load_tiny, tmp_path, monkeypatch):
    monkeypatch.setattr("pathlib.Path.home", lambda: tmp_path / "home")
    monkeypatch.setattr(sys, "platform", "win32")
    assert [load_tiny(), load_tiny()] == [1, 1]
    assert len(list((tmp_path / "home").rglob("*.code"))) == 1


# -- The current runtime image --


def test_a_missing_image_is_not_built_if_building_is_disabled(tmp_path, monkeypatch):
    monkeypatch.setenv("IMAGES_DIR", str(tmp_path))
    with pytest.raises(ImageError, match="`python -m pacman_engine image build`"):
        runtime.current_image(build=False)
    assert list(tmp_path.iterdir()) == []


def test_the_images_folder_follows_the_environment_variables(tmp_path, monkeypatch):
    monkeypatch.delenv("IMAGES_DIR", raising=False)
    monkeypatch.setenv("VAR_DIR", str(tmp_path))
    assert runtime.images_folder() == tmp_path / "images"
    monkeypatch.setenv("IMAGES_DIR", str(tmp_path / "mine"))
    assert runtime.images_folder() == tmp_path / "mine"
    for name in ("IMAGES_DIR", "VAR_DIR"):
        monkeypatch.setenv(name, "")
    assert runtime.images_folder().parts[-2:] == ("var", "images")


IMPORTED = """
import sys, importlib, types
from importlib.machinery import SourceFileLoader
from importlib.util import module_from_spec, spec_from_loader
sys.modules["wit_world"] = types.ModuleType("wit_world")
from pacman_engine.runtime import images
from pacman_engine.agent_api import importing
stand_ins, ours = images._STUBS, ("pacman_engine", "pymw_bridge")
for name in [n for n in sys.modules if n.partition(".")[0] in ours]:
    del sys.modules[name]
for name, path in stand_ins.items():  # an image has them under these names
    spec = spec_from_loader(name, SourceFileLoader(name, str(path)))
    if spec.submodule_search_locations:  # the package's other modules are the real ones
        spec.submodule_search_locations = [name.replace(".", "/")]
    sys.modules[name] = module_from_spec(spec)
    spec.loader.exec_module(sys.modules[name])
ENTRY = "pacman_engine.in_image.job_main"
for name in [ENTRY, *images.LAZY_IMPORTS, *importing.FLAT_NAMES.values()]:
    importlib.import_module(name)
for name, module in sys.modules.items():
    if name.partition(".")[0] in ours:
        print(name.replace(".", "/") + "/__init__" * hasattr(module, "__path__") + ".py")
"""


def test_the_image_has_all_that_teams_and_the_referee_import():
    done = subprocess.run(
        [sys.executable, "-c", IMPORTED], capture_output=True, text=True, check=True
    )
    imported = set(done.stdout.split())
    baked = {name for name in runtime.recipe().files if name.endswith(".py")}
    assert imported - baked == set()
    needless = baked - imported - {"guest_entry.py"}
    assert not {name for name in needless if name.startswith("pacman_engine/")}
