"""Tests that every hint about an agent error links to an existing section of the guide."""

from __future__ import annotations

import re

import pytest
from django.conf import settings
from django.template.loader import render_to_string

from pacman_engine.teams.diagnosis.hint_codes import Hint, HintCode, format_hint
from tournament.web.guide import loader
from tournament.web.guide.hint_links import COMMON_ERRORS, LINKS_BY_CODE, OLD_WORDING, guide_link
from tournament.web.guide.links import site_url

# Hints without a code, as they appear in reports that earlier releases stored.
OLD_HINTS = {
    HintCode.ENEMY_OUT_OF_SIGHT: (
        "An enemy out of sight has no position: test getAgentPosition(i) for None before you "
        "measure with it, and place the enemy yourself (see the guide) before you simulate its "
        "moves."
    ),
    HintCode.EMPTY_LIST: (
        "The list can be empty: no dots, capsules or enemies in sight are left. Test it first, or "
        "give min and max a default=."
    ),
    HintCode.MIXED_INDENTATION: (
        "The indentation mixes tabs and spaces, which often happens when code is pasted. Use your "
        "editor to convert the tabs to spaces."
    ),
    HintCode.PYTHON_2_SYNTAX: (
        "This is Python 2, and agents run on Python 3: print x is written print(x). The program "
        "2to3 (part of Python up to 3.12) converts a file: 2to3 -w myTeam.py. Then look at every "
        "/, which makes floats now."
    ),
    HintCode.CHANGED_IN_PYTHON_3: ("In Python 3, xrange is now range."),
    HintCode.PYTHON_2_PICKLE: (
        "This pickle was saved by Python 2: read it with pickle.load(file, encoding='latin1')."
    ),
    HintCode.SET_INDEX: (
        "A set has no first element: write sorted(...) around it, for random.choice too."
    ),
    HintCode.FLOAT_INDEX: (
        "Positions can be floats (3.0) after a move, and / makes floats: use int(...) or //."
    ),
    HintCode.MISSING_METHOD: (
        "sys.exit() was called; util.raiseNotDefined() does that too: a method, such as "
        "chooseAction, is missing or misspelt in the agent's class (chooseAction goes with "
        "createTeam, choose_action with create_team)."
    ),
    HintCode.POSITION_NOT_IN_MAZE: (
        "getMazeDistance needs two floor cells of this board: check that neither is a wall, and "
        "convert halves to whole cells with nearestPoint."
    ),
    HintCode.NO_INPUT: ("There is nobody to answer input(): remove it."),
    HintCode.BREAKPOINT: (
        "breakpoint() stops only in play --sandbox none; take it out before you upload."
    ),
    HintCode.MOVE_TIMEOUT: (
        "Bound the search: look at time.time() in its loop and return the best action so far "
        "before a second has passed. A thread does not run beside the search: it holds it up."
    ),
    HintCode.OUT_OF_MEMORY: (
        "Keep less: histories of whole game states, unbounded caches, and lists or texts that only "
        "grow are the usual reasons."
    ),
    HintCode.CREATE_TEAM_RESULT: (
        "createTeam(firstIndex, secondIndex, isRed) must return a list of two agents."
    ),
    HintCode.ACTION_BLOCKED: (
        "There is a wall to the West of the agent. Return one of "
        "gameState.getLegalActions(self.index); legal actions change with every move."
    ),
    HintCode.MISSING_NUMPY: (
        "numpy is not available. Runtime images have numpy if they were built with it: on your "
        "computer `pacman-engine image build --numpy` makes one. Agents can import their own "
        "files, the modules of the contest, and most of Python's standard library."
    ),
    HintCode.MISSING_MODULE: (
        "torch is not available. Save tables and the weights of networks as files that json or "
        "numpy can read, or ask whether your course plays native tournaments. What no match needs, "
        "such as plots and training, can import it inside its own function. Agents can import "
        "their own files, the modules of the contest, and most of Python's standard library."
    ),
}
OLD_WARNING = (
    "It writes weights.json: kept only at home. After a match on the site what an agent wrote is "
    "gone: train at home, and upload what it has learnt."
)


def test_every_code_has_a_section_of_the_guide() -> None:
    assert set(LINKS_BY_CODE) == set(HintCode)


@pytest.mark.parametrize("place", sorted({*LINKS_BY_CODE.values(), *OLD_WORDING, COMMON_ERRORS}))
def test_every_link_target_exists(place: str) -> None:
    page, _, anchor = place.partition(".md#")
    assert anchor in [section.anchor for section in loader.load_page(page).sections]


def test_the_code_chooses_the_link_whatever_the_wording() -> None:
    text = f"{OLD_HINTS[HintCode.EMPTY_LIST]} {OLD_WARNING} [empty-list]"
    for code in HintCode:
        assert guide_link(format_hint(Hint(code, text))) == (
            text,
            site_url(LINKS_BY_CODE[code]),
            code,
        )


@pytest.mark.parametrize("code", OLD_HINTS)
def test_an_old_hint_leads_to_the_same_section_as_its_code(code: HintCode) -> None:
    assert guide_link(OLD_HINTS[code]) == (OLD_HINTS[code], site_url(LINKS_BY_CODE[code]), None)


@pytest.mark.parametrize("hint", ["Words of a version long gone.", "Do this. [no-such-code]"])
def test_an_unknown_hint_leads_to_the_common_errors(hint: str) -> None:
    assert guide_link(hint) == (hint, site_url(COMMON_ERRORS), None)


@pytest.mark.parametrize("hint", ["Check <a> first. [empty-list]", "The list can be empty: <a>"])
def test_pages_show_a_hint_with_its_link_and_without_its_code(hint: str) -> None:
    html = render_to_string("components/hint.html", {"hint": hint})
    assert f'href="{site_url(LINKS_BY_CODE[HintCode.EMPTY_LIST])}"' in html
    assert "&lt;a&gt;" in html
    assert "[empty-list]" not in html


@pytest.mark.parametrize("warning", ["It writes weights.json. [files-not-saved]", OLD_WARNING])
def test_the_warning_about_written_files_links_to_training(warning: str) -> None:
    html = render_to_string("components/warning_text.html", {"warning": warning})
    assert f'href="{site_url(LINKS_BY_CODE[HintCode.FILES_NOT_SAVED])}"' in html
    assert "weights.json" in html
    assert "[files-not-saved]" not in html


def test_a_warning_without_a_code_has_no_link() -> None:
    warning = "torch is not available here."
    assert render_to_string("components/warning_text.html", {"warning": warning}).strip() == warning


def test_templates_link_only_to_existing_guide_sections() -> None:
    templates = "\n".join(
        path.read_text("utf-8") for path in (settings.PAGES / "templates").rglob("*.html")
    )
    links = re.findall(r"\{% url 'guide:text' '(\w+)' %\}#([\w-]+)", templates)
    assert len(links) > 10
    for name, anchor in links:
        assert anchor in [section.anchor for section in loader.load_page(name).sections], (
            name,
            anchor,
        )
