"""Folders for `NATIVE_PACKAGES`: small made-up packages, or the real ones that the guide lists."""

from __future__ import annotations

import shutil
import subprocess
import sys
from pathlib import Path

REAL = (
    *("torch==2.16.0", "keras==3.16.0", "scikit-learn==1.10.0", "scipy==1.18.1", "pandas==3.1.2"),
    "numpy==2.6.0",
)
_FOLDER = Path(__file__).resolve().parents[1] / "var" / "native-packages"


def write_packages(folder: Path, files: dict[str, str]) -> Path:
    """Write `files` so that the jail's user can read them, whatever the umask."""
    for name, source in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(source)
    for path in (folder, *folder.rglob("*")):
        path.chmod(0o755)
    return folder


def real_packages() -> Path:
    """Install `REAL` once, which takes minutes and up to 6 GB, and return the folder."""
    record, wanted = _FOLDER / "installed.txt", f"{sys.version_info[:2]} {' '.join(REAL)}"
    if not record.exists() or record.read_text() != wanted:
        shutil.rmtree(_FOLDER, ignore_errors=True)
        command = [sys.executable, "-m", "pip", "install", "--quiet", "--target", str(_FOLDER)]
        done = subprocess.run([*command, *REAL], capture_output=True, text=True, umask=0o022)
        assert done.returncode == 0, done.stderr[-4000:]
        record.write_text(wanted)
    return _FOLDER
