"""Tests for rendering the Markdown files in `docs/` as guide pages."""

from __future__ import annotations

import pytest

from tournament.web.common.heading_anchors import anchors
from tournament.web.guide.markdown_parser import parse_page


def render(markdown: str) -> str:
    return "".join(section.html for section in parse_page(f"# Title\n\n{markdown}").sections)


def test_anchors_match_githubs() -> None:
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
def test_guide_links_are_rewritten_and_other_files_become_tooltips(link: str, tag: str) -> None:
    html = render(f"See [there]({link}).")
    assert f"See {tag}there</{tag[1:].partition(' ')[0]}>" in html


def test_a_link_labelled_with_a_file_name_shows_the_page_title() -> None:
    assert ">Recipes</a>" in render("See [recipes.md](recipes.md).")


def test_raw_html_is_escaped() -> None:
    html = render('<script src="x"></script>\n\nA <b onclick="x">word</b>. [x](javascript:alert)')
    assert "<script" not in html
    assert "<b" not in html
    assert "&lt;script" in html
    assert "href=" not in html


def test_columns_are_aligned_without_inline_styles() -> None:
    html = render("| a | b |\n| --- | ---: |\n| x | 1 |")
    assert "style" not in html
    assert '<td data-label="b" class="num">1</td>' in html


def test_a_leading_table_of_contents_is_removed() -> None:
    html = render(
        "Begin.\n\n- [One](#one)\n- [Two](#two): more\n\n## One\n\n- [Two](#two)\n\n## Two"
    )
    # One link is in the text, and one is next to the heading.
    assert html.count('href="#two"') == 2


def test_the_shell_prompt_is_not_part_of_the_copied_text() -> None:
    html = render("```console\n$ pacman-engine teams\n```")
    assert '<span class="prompt">pacman-engine teams</span>' in html
    assert "$" not in html
