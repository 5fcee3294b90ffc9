"""Rendering of Markdown that users have written, such as a course's rules or an announcement.

A page that shows the result must load `css/markdown.css`.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache
from typing import TYPE_CHECKING, Any
from urllib.parse import unquote

from django.utils.html import format_html
from django.utils.safestring import SafeString

from .heading_anchors import anchors

if TYPE_CHECKING:
    from markdown_it import MarkdownIt
    from markdown_it.token import Token

MAX_LENGTH = 20_000
"""The number of characters that are rendered. Forms must not accept longer text."""
MAX_HTML_LENGTH = 100_000
_SAFE_LINKS = ("https://", "http://", "mailto:")
_PAGE_IDS = ("main", "live-words", "strip", "preview")  # used by the page around the text


def render_untrusted(text: str, *, top_level: int = 2, id_prefix: str = "") -> SafeString:
    """Return the HTML for Markdown `text`. Put it in an element with the class `markdown`.

    Raw HTML is escaped, images become links, and links may lead only to web pages and email
    addresses. Headings start at `top_level` and skip no level. Text whose HTML would be longer than
    `MAX_HTML_LENGTH` is shown without formatting.

    Bare URLs become links and headings get anchors, as on GitHub. If a page shows several texts,
    give each its own `id_prefix`.
    """
    text = text[:MAX_LENGTH]
    parser = _parser()
    tokens = parser.parse(text)
    _fit_headings(tokens, top_level)
    _anchor_headings(tokens, id_prefix)
    size = 0
    for token in tokens:
        if token.attrs.pop("style", None) == "text-align:right":  # the CSP blocks inline styles
            token.attrSet("class", "num")
        if token.children:
            token.children = _without_images(token.children)
            # Reference links can repeat one long URL thousands of times.
            size += sum(len(str(value)) for one in token.children for value in one.attrs.values())
    if size <= MAX_HTML_LENGTH:
        html = parser.renderer.render(tokens, parser.options, {})
        if len(html) <= MAX_HTML_LENGTH:
            return SafeString(html)
    return format_html('<p class="unformatted">{}</p>', text)


@cache
def _parser() -> MarkdownIt:
    from markdown_it import MarkdownIt  # imported late, because most processes never need it

    parser = MarkdownIt("commonmark", {"html": False, "linkify": True})
    parser.enable(["table", "strikethrough", "linkify"])
    _link_only_explicit_urls(parser.linkify)
    parser.validateLink = _is_safe_link  # type: ignore[method-assign]
    parser.add_render_rule("table_open", lambda *_: '<div class="table-frame" tabindex="0"><table>')
    parser.add_render_rule("table_close", lambda *_: "</table></div>\n")
    for name in ("fence", "code_block"):
        parser.add_render_rule(name, _code_block)
    return parser


def _link_only_explicit_urls(linkify: Any) -> None:
    """Require a scheme or `www.`, because a file name such as `myTeam.py` is also a domain."""
    match = linkify.add("//", None).match
    linkify.match = lambda text: [
        one for one in match(text) or () if one.schema or one.raw.lower().startswith("www.")
    ]


def _is_safe_link(url: str) -> bool:
    return url.lower().startswith(_SAFE_LINKS) or ":" not in url.partition("/")[0]


def _code_block(_: object, tokens: Sequence[Token], index: int, *more: object) -> str:
    return format_html('<pre tabindex="0"><code>{}</code></pre>\n', tokens[index].content)


def _fit_headings(tokens: Sequence[Token], top_level: int) -> None:
    """Renumber the headings by their depth in the outline."""
    outline: list[str] = []
    for token in tokens:
        if token.type == "heading_open":
            outline = [*(tag for tag in outline if tag < token.tag), token.tag]
        if token.type in ("heading_open", "heading_close"):
            token.tag = f"h{min(top_level + len(outline) - 1, 6)}"


def _anchor_headings(tokens: Sequence[Token], prefix: str) -> None:
    starts = [at for at, token in enumerate(tokens) if token.type == "heading_open"]
    titles = ("".join(one.content for one in tokens[at + 1].children or ()) for at in starts)
    ids = {}
    for at, anchor in zip(starts, anchors(titles), strict=True):
        if anchor:
            ids[f"#{anchor}"] = f"{prefix or ('section-' if anchor in _PAGE_IDS else '')}{anchor}"
            tokens[at].attrSet("id", ids[f"#{anchor}"])
    for link in (one for token in tokens for one in token.children or ()):
        if target := ids.get(unquote(str(link.attrs.get("href", ""))).lower()):
            link.attrSet("href", f"#{target}")


def _without_images(tokens: Sequence[Token]) -> list[Token]:
    """Replace each image with a link to it, so that readers' browsers contact no other site."""
    found: list[Token] = []
    depth = 0
    for token in tokens:
        if token.type != "image":
            depth += token.nesting if token.tag == "a" else 0
            found.append(token)
            continue
        url = str(token.attrGet("src"))
        label = token.copy(type="text", attrs={}, children=None, content=token.content or url)
        if depth:
            found.append(label)
        else:
            start = label.copy(type="link_open", tag="a", nesting=1, attrs={"href": url})
            found += [start, label, start.copy(type="link_close", nesting=-1, attrs={})]
    return found
