"""Tests that enforce the rules for imports, templates and assets.

The layer rules are in pyproject.toml.
"""

from __future__ import annotations

import ast
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
QUEUES = {"celery", "kombu"}
"""Libraries that, outside the Django site, only the Celery interface of `pymw_bridge`
may import.
"""


def sources(package: str) -> list[Path]:
    found = sorted((ROOT / package).rglob("*.py"))
    assert found, f"{package} has no sources"
    return found


def imports(path: Path) -> Iterator[str]:
    """Yield the top-level package of every import in a file, ignoring relative imports."""
    for node in ast.walk(ast.parse(path.read_bytes(), str(path))):
        if isinstance(node, ast.Import):
            yield from (alias.name.partition(".")[0] for alias in node.names)
        elif isinstance(node, ast.ImportFrom) and node.level == 0 and node.module:
            yield node.module.partition(".")[0]


def modules(path: Path) -> Iterator[str]:
    """Yield the full dotted names of everything that a file imports, ignoring relative imports."""
    for node in ast.walk(ast.parse(path.read_bytes(), str(path))):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom) and node.level == 0 and node.module:
            yield node.module
            yield from (f"{node.module}.{alias.name}" for alias in node.names)


VOLUNTEER_JOB_MAIN = ROOT / "pacman_engine/in_image/job_main.py"
"""The only engine module that may import parts of `pymw_bridge` other than its interpreter.

It needs them to read the task documents sent to volunteers.
"""


def test_the_engine_imports_only_the_interpreter_and_atomic_writes_from_the_bridge():
    paths = set(sources("pacman_engine")) - {VOLUNTEER_JOB_MAIN}
    used = {name for path in paths for name in modules(path)}
    bridge = {name for name in used if name.startswith("pymw_bridge")}
    assert bridge
    allowed = ("pymw_bridge.interpreter.", "pymw_bridge.atomic_file.")
    assert [name for name in bridge if not f"{name}.".startswith(allowed)] == []


SANDBOX = {"wasmtime", "componentize_py"}
"""Libraries that only `pymw_bridge.interpreter` may import."""
IN_THE_GUEST = {"wit_world", "guest_entry"}
"""Modules that exist only during a runtime image build and inside a sandboxed guest."""
SIGNER = {"cryptography"}
"""The library that only the code for signing BOINC app versions may import."""


def allowed_libraries(path: Path) -> set[str]:
    if "interpreter" in path.parts:
        return SANDBOX | IN_THE_GUEST
    if path.parts[-2:] == ("boinc", "signing.py"):
        return SIGNER
    if path.parent == ROOT / "pymw_bridge/celery":
        return QUEUES
    if path.parts[-2:] == ("functions", "image.py"):
        return {"platformdirs"}  # locates the sandbox cache
    return IN_THE_GUEST if path.parent.name == "functions" else set()


def test_the_bridge_imports_third_party_libraries_only_where_allowed():
    known = set(sys.stdlib_module_names) | {"pymw_bridge"}
    others = {
        f"{path.relative_to(ROOT)} imports {name}"
        for path in sources("pymw_bridge")
        for name in imports(path)
        if name not in known | allowed_libraries(path)
    }
    assert others == set()


def test_importing_the_bridge_does_not_load_the_sandbox():
    program = (
        "import sys, pymw_bridge, pymw_bridge.compat\n"
        "print([n for n in sys.modules if n.startswith(('wasmtime', 'pymw_bridge.interpreter'))])"
    )
    done = subprocess.run([sys.executable, "-c", program], cwd=ROOT, capture_output=True, text=True)
    assert done.stdout.strip() == "[]"


def test_imports_inside_functions_are_detected(tmp_path):
    (tmp_path / "bad.py").write_text(
        "def late():\n    import django.db\n    from celery import app\n"
    )
    assert set(imports(tmp_path / "bad.py")) == {"django", "celery"}


def tracked_texts() -> list[Path]:
    """Include new files, so that `git add` cannot turn a remembered pass into a failure."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    names = subprocess.check_output(command, cwd=ROOT, text=True).split("\0")
    kinds = {".py", ".md", ".txt", ".toml", ".sh", ".html", ".css", ".js", ".lay", ""}
    return [ROOT / name for name in names if name and Path(name).suffix in kinds]


def test_the_engine_has_at_most_25_entries_at_its_top_level():
    paths = [path.relative_to(ROOT).parts for path in tracked_texts()]
    assert len({"py.typed", *(parts[1] for parts in paths if parts[0] == "pacman_engine")}) <= 25


def text_of(path: Path) -> str:
    """Read a file as UTF-8, or as UTF-16 if it has a byte order mark, as Blackboard exports do."""
    data = path.read_bytes()
    return data.decode("utf-16" if data.startswith(b"\xff\xfe") else "utf-8")


MACHINE_SPECIFIC = re.compile(
    r"(?<!\w)/(root|work)/|/\.library|\.library/|--(extra-)?index-url|file:///opt"
)
"""Matches machine-specific paths and package index options."""


def test_no_tracked_file_contains_machine_specific_paths():
    found = [
        f"{path.relative_to(ROOT)}: {match[0]}"
        for path in tracked_texts()
        if path != Path(__file__).resolve() and path.is_file()
        for match in [MACHINE_SPECIFIC.search(text_of(path))]
        if match
    ]
    assert found == []


STYLE_OR_SCRIPT = re.compile(r"<style|\sstyle=|\son[a-z]+=|<script(?![^>]*\bsrc=)", re.IGNORECASE)
EXTERNAL_URL = re.compile(r"""(src|href|action|url\()\s*=?\s*["']?(https?:)?//""", re.IGNORECASE)


def test_templates_have_no_inline_style_or_script_and_no_external_urls():
    found = [
        f"{path.relative_to(ROOT)}: {match[0]}"
        for path in sorted((ROOT / "templates").rglob("*.html"))
        for pattern in (STYLE_OR_SCRIPT, EXTERNAL_URL)
        for match in [pattern.search(path.read_text("utf-8"))]
        if match
    ]
    assert found == []


def test_assets_load_nothing_from_other_sites():
    found = [
        f"{path.relative_to(ROOT)}: {match[0]}"
        for path in sorted((ROOT / "static").rglob("*"))
        if path.suffix in {".css", ".js"}
        for match in [EXTERNAL_URL.search(path.read_text("utf-8"))]
        if match
    ]
    assert found == []
