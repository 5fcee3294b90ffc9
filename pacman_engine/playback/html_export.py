"""The viewer of the site for one match, as a single page that asks nobody for anything.

The modules of the viewer as one script, for a page that cannot fetch them.

Each module becomes a function of its own that returns what it exports. That takes modules as ours
are: an import is a line with names from a file beside it, an export stands before what it names.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from html import escape
from pathlib import Path
from typing import Any

from pacman_engine.playback.debug_log import Notes
from pacman_engine.playback.document import Film

_IMPORT = re.compile(r'^import \{ (.+) \} from "\./([\w-]+\.js)";$', re.MULTILINE)
_EXPORT = re.compile(r"^export ((?:async )?function|class|const) (\w+)", re.MULTILINE)


def joined(entry: Path) -> str:
    """The script that does what the module ``entry`` does with all that it imports."""
    parts: dict[str, str] = {}
    _add(entry, parts)
    return "\n".join(["const modules = {};", *parts.values()])


def _add(path: Path, parts: dict[str, str]) -> None:
    """Add a module after those that it needs."""
    text = path.read_text("utf-8")
    for _, name in _IMPORT.findall(text):
        if name not in parts:
            _add(path.with_name(name), parts)
    exported = ", ".join(name for _, name in _EXPORT.findall(text))
    text = _IMPORT.sub(r'const { \1 } = modules["\2"];', text)
    text = _EXPORT.sub(r"\1 \2", text)
    parts[path.name] = (
        f'modules["{path.name}"] = (() => {{\n{text}\nreturn {{ {exported} }};\n}})();'
    )


_ROOT = Path(__file__).parents[2]
_IS_CHECKOUT = (_ROOT / "manage.py").is_file()
STATIC = _ROOT / "static" if _IS_CHECKOUT else _ROOT / "tournament" / "static"
"""Where the scripts and styles of the site lie."""
_SHEETS = ("tokens", "base", "frame", "viewer")
_NOTHING_ELSE = "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'"


def page(film: Film, notes: Iterable[Notes] = ()) -> str:
    """The HTML of a page that shows a film, with the notes that are there."""
    place, documents = _match("", film, notes)
    return _html(_title(film), place, documents)


def comparison(matches: Iterable[tuple[Film, Iterable[Notes]]]) -> str:
    """The same with two films side by side that move together."""
    shown = list(matches)
    places = [_match(f"match{number}-", *match) for number, match in enumerate(shown, start=1)]
    documents = {name: document for _, told in places for name, document in told.items()}
    title = ", ".join(_title(film) for film, _ in shown)
    return _html(title, f"<div data-compare>{''.join(p for p, _ in places)}</div>", documents)


def _title(film: Film) -> str:
    return f"{film['red'] or 'Red'} vs {film['blue'] or 'Blue'}"


def _match(prefix: str, film: Film, notes: Iterable[Notes]) -> tuple[str, dict[str, Any]]:
    """The element of a match, and its documents by the names that it gives them."""
    told = {one["side"]: one for one in notes}
    names = {side: f"{prefix}notes-{side}" for side in told}
    place = {
        "viewer": f"#{prefix}film",
        **{f"notes-{side}": f"#{name}" for side, name in names.items()},
        "own": " ".join(told),
        "open": next((side for side in told if side != film["end"]["winner"]), ""),
    }
    data = " ".join(f'data-{name}="{value}"' for name, value in place.items())
    documents = {f"{prefix}film": film, **{names[side]: one for side, one in told.items()}}
    return f"<div {data}></div>", documents


def _html(title: str, content: str, documents: Mapping[str, Mapping[str, Any]]) -> str:
    title = escape(title)
    return f"""<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="{_NOTHING_ELSE}">
<title>{title}</title>
<style>{_styles()}</style>
<main><div class="column"><h1 class="unseen">{title}</h1>
{content}</div></main>
{"".join(_inline(name, document) for name, document in documents.items())}
<script type="module">{joined(STATIC / "js/viewer/main.js")}</script>
</html>
"""


def _styles() -> str:
    return "\n".join((STATIC / f"css/{name}.css").read_text("utf-8") for name in _SHEETS)


def _inline(name: str, document: Mapping[str, Any]) -> str:
    """A document as an element; no text in it can end the element."""
    text = json.dumps(document, separators=(",", ":")).replace("<", "\\u003c")
    return f'<script type="application/json" id="{name}">{text}</script>\n'
