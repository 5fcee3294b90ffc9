"""Tests that the in-browser editor shows error hints as the server does.

It must hide each hint's internal code and link to the same section of the guide.
"""

from __future__ import annotations

import pytest

from pacman_engine.teams.diagnosis.hint_codes import Hint, HintCode, format_hint
from tests.system.browser.conftest import OpenPage
from tests.tournament.web.guide.test_hint_links import OLD_HINTS
from tournament.web.guide.hint_links import guide_link

pytestmark = [pytest.mark.stack, pytest.mark.browser]
SHOW = """async (hints) => {
  const script = document.querySelector("script[src*='js/play/']");
  const { faultCard, toast } = await import(new URL("report.js", script.src));
  return hints.map((hint) => {
    const card = faultCard({ message: "Error", hint, traceback: [] }, () => {});
    const link = card.querySelector(".hint a");
    return [link.previousSibling.data.trim(), link.getAttribute("href"), toast(hint).textContent];
  });
}"""


def test_the_play_page_reads_hints_as_the_server_does(open_page: OpenPage) -> None:
    hints = [
        *(format_hint(Hint(code, "Check <b>a\n[empty-list]</b>.")) for code in HintCode),
        *OLD_HINTS.values(),
        "Do this. [constructor]",
    ]
    page = open_page()
    page.goto("/play/")
    expected = [[link.text, link.url, link.text] for link in map(guide_link, hints)]
    assert page.evaluate(SHOW, hints) == expected
