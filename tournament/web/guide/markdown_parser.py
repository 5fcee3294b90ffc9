"""Conversion of Markdown to guide pages. Raw HTML in the source is escaped."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from itertools import pairwise
from typing import Any

from django.utils.html import escape, format_html
from django.utils.safestring import SafeString
from markdown_it import MarkdownIt
from markdown_it.token import Token

from tournament.web.common.heading_anchors import anchors
from tournament.web.guide.document import GuidePage, Section
from tournament.web.guide.links import image_url, link_text, site_url


def parse_page(source: str) -> GuidePage:
    """Parse a Markdown document into a page of sections. The document must start with its title."""
    markdown = MarkdownIt("commonmark", {"html": False}).enable("table")
    for name, rule in _RULES.items():
        markdown.add_render_rule(name, rule)
    tokens = markdown.parse(source)
    _rewrite_links(tokens)
    _label_cells(tokens)
    starts = [index for index, token in enumerate(tokens) if token.type == "heading_open"]
    titles = [_plain(tokens[start + 1]) for start in starts]
    parts = pairwise([*starts, len(tokens)])
    sections = []
    for (start, end), title, anchor in zip(parts, titles, anchors(titles), strict=True):
        tokens[start].attrSet("id", anchor)
        level, below = int(tokens[start].tag[1:]), tokens[start + 3 : end]
        body = _without_contents(below) if level == 1 else tokens[start:end]
        html = SafeString(markdown.renderer.render(body, markdown.options, {}))
        sections.append(Section(level, title, anchor, tuple(_passages(below)), html))
    return GuidePage(tuple(sections))


def _plain(inline: Token) -> str:
    breaks = ("softbreak", "hardbreak")
    return "".join(" " if c.type in breaks else c.content for c in inline.children or ())


def _rewrite_links(tokens: Sequence[Token]) -> None:
    """Point links and images at their site URLs.

    Links to files outside the guide become plain text.
    """
    children = (child for token in tokens for child in token.children or ())
    for child, after in pairwise([*children, Token("", "", 0)]):
        if child.type == "image":
            child.attrSet("src", image_url(str(child.attrGet("src"))))
            child.attrSet("loading", "lazy")
        elif child.type == "link_open":
            link = str(child.attrGet("href"))
            child.attrs = {"href": site_url(link)}
            after.content = link_text(link, after.content)
            if not child.attrs["href"]:
                child.tag, child.attrs = "span", {"title": f"{link} in the source repository"}
            tag = child.tag
        elif child.type == "link_close":
            child.tag = tag


def _label_cells(tokens: Sequence[Token]) -> None:
    """Label each table cell with its column heading, which phones show in stacked cells."""
    names: list[str] = []
    for token, inline in pairwise(tokens):
        if token.type == "table_open":
            names = []
        elif token.type == "th_open":
            names.append(_plain(inline))
        elif token.type == "tr_open":
            column = iter(names)
        elif token.type == "td_open":
            token.attrSet("data-label", next(column))
        if token.attrs.pop("style", None):  # the CSP blocks the inline style that aligns numbers
            token.attrSet("class", "num")


def _without_contents(tokens: list[Token]) -> list[Token]:
    """Remove the table of contents from a page's introduction, because the site renders its own."""
    for start, token in enumerate(tokens):
        if token.type == "bullet_list_open":
            links = (c for t in tokens[start:] for c in t.children or () if c.type == "link_open")
            if str(next(links, token).attrGet("href")).startswith("#"):
                return tokens[:start]
    return tokens


def _passages(tokens: Sequence[Token]) -> Iterator[str]:
    """Yield the plain text of each searchable unit: a paragraph, a table row or a code sample."""
    row: list[str] = []
    for before, token in pairwise([Token("", "", 0), *tokens]):
        if before.type == "td_open":
            row.append(_plain(token))
        elif token.type == "tr_close" and row:
            yield " · ".join(filter(None, row))
            row = []
        elif token.type == "inline" and before.type != "th_open":
            yield _plain(token)
        elif token.type in ("fence", "code_block"):
            yield token.content.strip()


def _heading_close(_: Any, tokens: Sequence[Token], index: int, *more: Any) -> str:
    anchor, title = str(tokens[index - 2].attrGet("id")), _plain(tokens[index - 1])
    link = '<a class="here" href="#{}" aria-label="Link to “{}”">#</a></{}>\n'
    return format_html(link, anchor, title, tokens[index].tag)


def _code_sample(_: Any, tokens: Sequence[Token], index: int, *more: Any) -> str:
    token = tokens[index]
    lines = escape(token.content.rstrip("\n"))
    if token.info == "console":  # CSS draws the prompt, so that it is not copied
        lines = SafeString(
            "\n".join(
                f'<span class="prompt">{line[2:]}</span>' if line.startswith("$ ") else line
                for line in lines.split("\n")
            )
        )
    name = f"sample-{(token.map or [0])[0]}"
    return format_html(
        '<div class="copied"><pre class="sample" tabindex="0"><code id="{0}">{1}</code></pre>'
        '<button type="button" class="button button-small" data-copy="#{0}" hidden>Copy</button>'
        "</div>\n",
        name,
        lines,
    )


def _table_open(*_: Any) -> str:
    return '<div class="table-frame" tabindex="0"><table>\n'


def _table_close(*_: Any) -> str:
    return "</table></div>\n"


_RULES: dict[str, Callable[..., str]] = {
    "heading_close": _heading_close,
    "fence": _code_sample,
    "code_block": _code_sample,
    "table_open": _table_open,
    "table_close": _table_close,
}
