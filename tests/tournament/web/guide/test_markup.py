"""A text of docs/ becomes a page of the site."""

from __future__ import annotations

import pytest

from tournament.web.guide.links import anchors
from tournament.web.guide.markup import read


def shown(markdown: str) -> str:
    return "".join(section.html for section in read(f"# Title\n\n{markdown}").sections)


def test_anchors_are_those_of_github() -> None:
    headings = ["What it's (not)", "`pymw_bridge/`: the game", "A - b", "Same", "same", "Same"]
    assert list(anchors(headings)) == [
        *("what-its-not", "pymw_bridge-the-game", "a---b", "same", "same-1", "same-2")
    ]


@pytest.mark.parametrize(
    ("link", "tag"),
    [
        ("rules.md#limits", '<a href="/guide/rules/#limits">'),
        ("getting-started.md", '<a href="/guide/getting-started/">'),
        ("#limits", '<a href="#limits">'),
        ("https://boinc.berkeley.edu", '<a href="https://boinc.berkeley.edu">'),
        ("../CONTRIBUTING.md", '<span title="../CONTRIBUTING.md in the source repository">'),
        ("images/board.svg", '<span title="images/board.svg in the source repository">'),
    ],
)
def test_links_lead_to_pages_of_the_site_and_other_files_are_named(link: str, tag: str) -> None:
    html = shown(f"See [there]({link}).")
    assert f"See {tag}there</{tag[1:].partition(' ')[0]}>" in html


def test_a_link_that_names_a_file_says_the_title_of_its_text() -> None:
    assert ">Recipes</a>" in shown("See [recipes.md](recipes.md).")


def test_html_in_a_text_is_shown_and_not_obeyed() -> None:
    html = shown('<script src="x"></script>\n\nA <b onclick="x">word</b>. [x](javascript:alert)')
    assert "<script" not in html
    assert "<b" not in html
    assert "&lt;script" in html
    assert "href=" not in html


def test_numbers_are_aligned_without_a_style_that_the_policy_forbids() -> None:
    html = shown("| a | b |\n| --- | ---: |\n| x | 1 |")
    assert "style" not in html
    assert '<td data-label="b" class="num">1</td>' in html


def test_the_list_that_leads_to_the_sections_is_left_to_the_page() -> None:
    html = shown(
        "Begin.\n\n- [One](#one)\n- [Two](#two): more\n\n## One\n\n- [Two](#two)\n\n## Two"
    )
    assert html.count('href="#two"') == 2  # in the text, and beside the heading


def test_a_prompt_is_drawn_and_not_copied() -> None:
    html = shown("```console\n$ pacman-engine teams\n```")
    assert '<span class="prompt">pacman-engine teams</span>' in html
    assert "$" not in html
