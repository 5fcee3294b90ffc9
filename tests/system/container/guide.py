"""Reads the operators' commands from the guide, so that the tests run what the guide says."""

from __future__ import annotations

import textwrap

from tests.live_site import ROOT
from tests.system.test_operator_docs import BLOCK


def commands(page: str, snippet: str) -> str:
    """Return the only code block in `docs/PAGE.md` that contains `snippet`."""
    blocks = BLOCK.findall((ROOT / "docs" / f"{page}.md").read_text("utf-8"))
    (found,) = [textwrap.dedent(text) for _, _, text in blocks if snippet in text]
    return found


def command(page: str, snippet: str) -> str:
    """Return the only command in the code blocks of `docs/PAGE.md` that contains `snippet`."""
    lines = commands(page, snippet).replace("\\\n", "").splitlines()
    (found,) = [line for line in lines if snippet in line]
    return found


def filled_in(script: str, values: dict[str, str]) -> str:
    """Replace the guide's placeholders. Fail if one is no longer there."""
    for placeholder, value in values.items():
        assert placeholder in script, f"{placeholder} is not in:\n{script}"
        script = script.replace(placeholder, value)
    return script
