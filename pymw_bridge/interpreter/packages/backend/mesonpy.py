"""Stub for the `mesonpy` build backend, used while pip only downloads a source archive.

It returns the metadata that is included in the archive. See `tools.download_source`.
"""

from __future__ import annotations

from email.parser import HeaderParser
from pathlib import Path
from typing import Any


def prepare_metadata_for_build_wheel(folder: str, config_settings: Any = None) -> str:
    """Create a `.dist-info` folder in `folder` from `PKG-INFO`, and return its name.

    pip calls this hook in the unpacked source folder.
    """
    text = Path("PKG-INFO").read_text("utf-8")
    fields = HeaderParser().parsestr(text, headersonly=True)
    name = f"{fields['Name']}-{fields['Version']}.dist-info"
    (Path(folder) / name).mkdir()
    (Path(folder) / name / "METADATA").write_text(text, "utf-8")
    return name
