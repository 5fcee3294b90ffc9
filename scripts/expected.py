"""Script that records the runtime image's SHA-256 and the demo's fingerprint: `make expected`.

It rewrites `pacman_engine/runtime/expected.py` and the README.
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from pacman_engine.runtime import current_image, expected, images_folder

ROOT = Path(__file__).resolve().parents[1]


def demo_fingerprint(folder: Path) -> str:
    """Play the default demo on a new site in `folder`, whatever site this checkout has."""
    variables = {name: os.environ[name] for name in ("PATH", "HOME") if name in os.environ}
    variables |= {"VAR_DIR": str(folder), "IMAGES_DIR": str(images_folder()), "DEBUG": "1"}
    command = [sys.executable, str(ROOT / "manage.py"), "demo", "--no-serve"]
    done = subprocess.run(command, env=variables, stdout=subprocess.PIPE, text=True, check=True)
    (fingerprint,) = re.findall(r"^Fingerprint.* ([0-9a-f]{64})$", done.stdout, re.MULTILINE)
    return str(fingerprint)


def main() -> None:
    image = current_image(print).sha256
    print("Playing the demo", flush=True)
    with tempfile.TemporaryDirectory() as folder:
        fingerprint = demo_fingerprint(Path(folder))
    for path in (Path(expected.__file__), ROOT / "README.md"):
        text = path.read_text("utf-8").replace(expected.IMAGE, image)
        path.write_text(text.replace(expected.DEMO_FINGERPRINT, fingerprint), "utf-8")
    print(f"Runtime image:    {image}\nDemo fingerprint: {fingerprint}")


if __name__ == "__main__":
    main()
