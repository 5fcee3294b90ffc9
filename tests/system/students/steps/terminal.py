"""Helpers that run commands as a student does, on any operating system."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import sysconfig
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

IS_WINDOWS = sys.platform == "win32"
SCRIPTS = Path(sysconfig.get_path("scripts"))
ENGINE = SCRIPTS / "pacman-engine"
os.environ["PROMPT"] = "$P$G"  # as in cmd.exe, into which `paste` types
_PRESS_CTRL_C = """
import ctypes, sys
console = ctypes.windll.kernel32
console.FreeConsole()
assert console.AttachConsole(int(sys.argv[1]))
console.SetConsoleCtrlHandler(None, True)
assert console.GenerateConsoleCtrlEvent(0, 0)
"""


def run(*words: object, typed: str = "", code: int = 0) -> str:
    """Return a program's stdout and stderr, in which Windows uses its code page and CRLF."""
    done = subprocess.run(
        [str(word) for word in words],
        input=typed,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        errors="replace",
    )
    assert done.returncode == code, done.stdout
    assert "Traceback (most recent call last)" not in done.stdout, done.stdout
    return done.stdout


def engine(*arguments: object, typed: str = "", code: int = 0) -> str:
    return run(ENGINE, *arguments, typed=typed, code=code)


def result_of(*arguments: object) -> dict:
    engine(*arguments, "--json", "result.json")
    return json.loads(Path("result.json").read_bytes())


def paste(line: str) -> None:
    """Run a printed command in the system's shell, which is `cmd.exe` on Windows."""
    done = subprocess.run(line, shell=True, input="", capture_output=True, text=True)
    assert done.returncode == 0, f"{line}\n{done.stdout}{done.stderr}"


def save(path: str, text: str) -> Path:
    """Write a file as an editor on Windows does."""
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(text, "utf-8", newline="\r\n")
    return Path(path).absolute()


@contextmanager
def open_in_a_spreadsheet(path: Path) -> Iterator[None]:
    """Hold a file open. On Windows, no other process may then open it."""
    if not IS_WINDOWS:
        with path.open():
            yield
        return
    import _winapi

    handle = _winapi.CreateFile(str(path), _winapi.GENERIC_READ, 0, 0, _winapi.OPEN_EXISTING, 0, 0)
    try:
        yield
    finally:
        _winapi.CloseHandle(handle)


@contextmanager
def in_own_terminal(*arguments: object) -> Iterator[subprocess.Popen[str]]:
    apart = subprocess.CREATE_NO_WINDOW if IS_WINDOWS else 0
    with subprocess.Popen(
        [str(word) for word in (ENGINE, *arguments)],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        creationflags=apart,
        start_new_session=not IS_WINDOWS,
    ) as process:
        try:
            yield process
        finally:
            process.kill()


def press_ctrl_c(process: subprocess.Popen[str]) -> str:
    """Interrupt everything in the terminal, and return the output once all of it has ended."""
    if IS_WINDOWS:
        run(sys.executable, "-c", _PRESS_CTRL_C, process.pid)
    else:
        os.killpg(process.pid, signal.SIGINT)
    output = process.communicate()[0]
    assert (process.returncode, "Traceback" in output) == (130, False), output
    return output
