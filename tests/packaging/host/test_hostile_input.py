"""Tests that hostile input cannot crash a sandbox runtime or cause out-of-bounds reads."""

from __future__ import annotations

import random
import secrets
import subprocess
from contextlib import suppress
from pathlib import Path

import pytest

from pacman_engine.runtime import current_image
from pymw_bridge.interpreter.constants import WASMTIME
from pymw_bridge.interpreter.metering import DEFAULT_METERING

from .native_guests import Refused
from .native_host import EXIT_STATUS_NAMES, LIBRARY, SANITIZERS, SOURCES, compiled, host

SECONDS = 2
ROUNDS = 200


def test_text_and_digest_functions_survive_fuzzing():
    sources = [SOURCES / "text.c", SOURCES / "digest.c", Path(__file__).with_name("fuzz.c")]
    fuzz = compiled("fuzz", sources, *SANITIZERS)
    seed = str(secrets.randbits(30))
    done = subprocess.run([fuzz, str(SECONDS), seed], capture_output=True, text=True)
    assert done.returncode == 0, f"seed {seed}: {done.stderr}"
    assert int(done.stdout) > 1_000


TERMS = f"{WASMTIME} 1000000 {DEFAULT_METERING.host_call} 1 1 1 1"
NUMBERS = (0, 1, 2, 3, 15, 16, 2**31, 2**32 - 1)


def random_text(rng: random.Random, sha256: str) -> str:
    """Return a random argument: a meaningful string or a prefix of one, often with junk
    appended.
    """
    known = [sha256, TERMS, "", "task", "init_data.xml", "../code", "C:\\x", "\xff" * 1_001, "ok 1"]
    text = rng.choice(known)
    cut = text[: rng.randrange(len(text) + 1)] if rng.random() < 0.5 else text
    return cut + rng.choice(["", "", " ", "\0", "\n", "\U0001f600", "9" * 30, "-1"])


def test_random_host_calls_do_not_crash_the_host(wit_world):
    image = current_image()
    seed = secrets.randbits(30)
    rng = random.Random(seed)
    kinds = {
        "guest_open": "sss",
        "guest_call": "nns",
        "guest_printed": "nn",
        "guest_close": "n",
        "image_label": "s",
        "file_read": "s",
        "checkpoint_save": "s",
        "checkpoint_load": "",
    }
    for _ in range(ROUNDS):
        name = rng.choice(list(kinds))
        arguments = [
            rng.choice(NUMBERS) if kind == "n" else random_text(rng, image.sha256)
            for kind in kinds[name]
        ]
        try:
            with suppress(Refused):
                getattr(wit_world, name)(*arguments)
        except (OSError, ValueError) as error:
            pytest.fail(f"seed {seed}: {name}{arguments} ended the host: {error}")
    assert wit_world.image_label(image.sha256) == image.label


# -- Missing and damaged files --


def run(folder: Path, library: object, image: object) -> tuple[str, str]:
    """Run the native runtime, and return its exit status name and the first line of its stderr."""
    command = [host(), "--library", library, "--code", folder, "run", image]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True)
    return EXIT_STATUS_NAMES[done.returncode], done.stderr.splitlines()[0]


@pytest.mark.parametrize("change", ["missing", "half", "longer"])
def test_a_missing_or_modified_library_is_reported(tmp_path, change):
    library = tmp_path / "library"
    content = LIBRARY.read_bytes()
    if change != "missing":
        library.write_bytes(content[:1_000_000] if change == "half" else content + b"more")
    ending, message = run(tmp_path, library, current_image().path)
    assert ending == "later"
    assert message.startswith("library cannot be used: it is missing, damaged or the wrong version")


def test_an_invalid_image_is_reported(tmp_path):
    path = tmp_path / "image"
    whole = current_image().path.read_bytes()
    for content in (whole[: len(whole) // 2], b"\0asm", b"", b"a text"):
        path.write_bytes(content)
        ending, message = run(tmp_path, LIBRARY, path)
        assert ending == "later"
        assert message.startswith("image is damaged or is not a runtime image: ")
    assert "it is not WebAssembly" in message
    assert run(tmp_path, LIBRARY, tmp_path / "none") == ("later", "Cannot read the runtime image.")
