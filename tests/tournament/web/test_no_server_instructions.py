"""Tests that pages mention no server commands or settings, which readers cannot use
from a browser.
"""

from __future__ import annotations

import re

from tests.live_site import ROOT
from tournament.domain.tournaments import labels
from tournament.domain.tournaments.settings_table import SETTINGS

COMMENT = re.compile(r"{#.*?#}|{% comment %}.*?{% endcomment %}", re.DOTALL)
SERVER_COMMAND_OR_SETTING = re.compile(r"manage\.py|\b[A-Z]+(_[A-Z]+)+\b|\b[A-Z_]+=[a-z0-9]")


def test_no_template_mentions_a_server_command_or_setting():
    templates = sorted((ROOT / "templates").rglob("*.html"))
    assert len(templates) > 50
    found = {
        str(path.relative_to(ROOT)): match[0]
        for path in templates
        if (match := SERVER_COMMAND_OR_SETTING.search(COMMENT.sub("", path.read_text("utf-8"))))
    }
    assert found == {}


def test_no_backend_choice_label_mentions_a_server_command_or_setting():
    texts = [*SETTINGS["backend"].choices.values(), *labels.COMPUTED_BY_DESCRIPTIONS.values()]
    assert [text for text in texts if SERVER_COMMAND_OR_SETTING.search(text)] == []
