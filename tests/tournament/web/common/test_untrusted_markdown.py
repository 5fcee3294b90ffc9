"""Tests for rendering the Markdown that users write."""

from __future__ import annotations

import re

import pytest

from tournament.web.common.markdown import MAX_HTML_LENGTH, MAX_LENGTH, render_untrusted


def test_common_formatting_is_rendered() -> None:
    html = render_untrusted("- **a**\n\n| x | y |\n| :-: | --: |\n| 1 | 2 |\n\n```py\n1 < 2\n```")
    assert "<strong>a</strong>" in html
    assert '<td class="num">2</td>' in html
    assert "1 &lt; 2" in html
    assert "style=" not in html


def test_raw_html_stays_text() -> None:
    html = render_untrusted("<script>alert(1)</script>\n\nA <b onclick=x>b</b>")
    assert set(re.findall(r"<(\w+)", html)) == {"p"}


@pytest.mark.parametrize(
    "url",
    ["javascript:alert(1)", "JaVa&#115;cript:x", "data:image/png;base64,AA", "file:///a", "ms-x:y"],
)
@pytest.mark.parametrize("form", ["[a]({})", "![a]({})", "<{}>", "[a]\n\n[a]: {}"])
def test_unsafe_links_stay_text(url: str, form: str) -> None:
    assert set(re.findall(r"<(\w+)", render_untrusted(form.format(url)))) == {"p"}


@pytest.mark.parametrize("url", ["https://example.org/a", "mailto:a@example.org", "/guide/", "#a"])
def test_safe_links_are_kept(url: str) -> None:
    assert f'<a href="{url}">a</a>' in render_untrusted(f"[a]({url})")


@pytest.mark.parametrize(
    ("text", "links"),
    [
        ("See https://uni.example/a_b_c?x=1.", ["https://uni.example/a_b_c?x=1"]),
        (
            "(www.example.org/a), ada@example.org",
            ["http://www.example.org/a", "mailto:ada@example.org"],
        ),
        ("myTeam.py, run.sh, 7 //example.org, ftp://example.org, `https://example.org`", []),
        ("[https://example.org](/a)", ["/a"]),
    ],
)
def test_bare_urls_become_links_but_file_names_do_not(text: str, links: list[str]) -> None:
    assert re.findall('href="(.*?)"', render_untrusted(text)) == links


@pytest.mark.parametrize(
    ("prefix", "ids"),
    [
        ("", ["späte-abgabe", "späte-abgabe-1", "section-main"]),
        ("a-", ["a-späte-abgabe", "a-späte-abgabe-1", "a-main"]),
    ],
)
def test_links_lead_to_headings(prefix: str, ids: list[str]) -> None:
    links = "[a](#Späte-abgabe) [b](#späte-abgabe-1) [c](#main)"
    text = f"{links}\n# Späte *Abgabe*!\n# `Späte` Abgabe\n# Main"
    html = render_untrusted(text, id_prefix=prefix)
    assert re.findall('href="#(.*?)"', html) == re.findall('id="(.*?)"', html) == ids


def test_images_become_links() -> None:
    assert render_untrusted("![a<b](/a.png)") == '<p><a href="/a.png">a&lt;b</a></p>\n'
    assert render_untrusted("[![a](/a.png)](/b)") == '<p><a href="/b">a</a></p>\n'


@pytest.mark.parametrize(
    ("levels", "shown"), [("1221", "2332"), ("353", "232"), ("123456", "234566"), ("31", "22")]
)
def test_headings_fit_under_the_title_of_the_page(levels: str, shown: str) -> None:
    html = render_untrusted("\n".join(f"{'#' * int(level)} a" for level in levels))
    assert "".join(re.findall(r"<h(\d)[^>]*>a</h\1>", html)) == shown


def test_the_size_is_bounded() -> None:
    assert len(render_untrusted("a" * 10 * MAX_LENGTH)) < MAX_LENGTH + 20
    assert len(render_untrusted("[a] " * 1000 + "\n\n[a]: /" + "b" * 5000)) < MAX_HTML_LENGTH
