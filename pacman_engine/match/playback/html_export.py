"""Export of the site's match viewer as a self-contained HTML page that makes no network requests.

The viewer's JavaScript modules are bundled into one script, in which each module becomes a function
that returns its exports. The bundler supports only the syntax that the viewer uses. An import must
have named imports, or none, from a relative path, and `export` must directly precede a declaration.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from html import escape
from pathlib import Path
from typing import Any

from pacman_engine.match.playback.debug_log import DebugLog
from pacman_engine.match.playback.document import Playback

_IMPORT = re.compile(r'^import (?:\{\s([\w\s,]+)\s\} from )?"(\.\.?/[\w/-]+\.js)";$', re.MULTILINE)
_EXPORT = re.compile(r"^export ((?:async )?function|class|const) (\w+)", re.MULTILINE)


def bundle_modules(entry: Path) -> str:
    """Bundle the JavaScript module `entry` and everything that it imports into one script."""
    parts: dict[str, str] = {}
    _add(entry, parts)
    return "\n".join(["const modules = {};", *parts.values()])


def _add(path: Path, parts: dict[str, str]) -> None:
    """Add a JavaScript module to `parts`, after the modules that it imports."""
    text = path.read_text("utf-8")
    imported = {name: (path.parent / name).resolve() for _, name in _IMPORT.findall(text)}
    for module in imported.values():
        if _key(module) not in parts:
            _add(module, parts)
    exported = ", ".join(name for _, name in _EXPORT.findall(text))
    text = _IMPORT.sub(
        lambda line: f'const {{ {line[1] or ""} }} = modules["{_key(imported[line[2]])}"];', text
    )
    text = _EXPORT.sub(r"\1 \2", text)
    parts[_key(path)] = (
        f'modules["{_key(path)}"] = (() => {{\n{text}\nreturn {{ {exported} }};\n}})();'
    )


def _key(path: Path) -> str:
    return f"{path.parent.name}/{path.name}"


_ROOT = Path(__file__).parents[3]
_IS_CHECKOUT = (_ROOT / "manage.py").is_file()
STATIC = _ROOT / "static" if _IS_CHECKOUT else _ROOT / "tournament" / "static"
"""The folder with the site's scripts and style sheets."""
_SHEETS = ("tokens", "base", "frame", "viewer")
_CONTENT_SECURITY_POLICY = (
    "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'"
)


def viewer_page(playback: Playback, debug_logs: Iterable[DebugLog] = ()) -> str:
    """Return a self-contained HTML page that shows one match, with any debug logs."""
    element, documents = _match("", playback, debug_logs)
    return _html(_title(playback), element, documents)


def side_by_side_page(matches: Iterable[tuple[Playback, Iterable[DebugLog]]]) -> str:
    """Return a self-contained HTML page that shows synchronised matches side by side."""
    pairs = list(matches)
    elements = [_match(f"match{number}-", *match) for number, match in enumerate(pairs, start=1)]
    documents = {name: document for _, by_id in elements for name, document in by_id.items()}
    title = ", ".join(_title(playback) for playback, _ in pairs)
    return _html(title, f"<div data-compare>{''.join(p for p, _ in elements)}</div>", documents)


def _title(playback: Playback) -> str:
    return f"{playback['red'] or 'Red'} vs {playback['blue'] or 'Blue'}"


def _match(
    prefix: str, playback: Playback, debug_logs: Iterable[DebugLog]
) -> tuple[str, dict[str, Any]]:
    """Return the viewer's HTML element for a match, and its JSON documents by element ID."""
    by_side = {one["side"]: one for one in debug_logs}
    names = {side: f"{prefix}notes-{side}" for side in by_side}
    attributes = {
        "viewer": f"#{prefix}film",
        **{f"notes-{side}": f"#{name}" for side, name in names.items()},
        "own": " ".join(by_side),
        "open": next((side for side in by_side if side != playback["end"]["winner"]), ""),
    }
    data = " ".join(f'data-{name}="{value}"' for name, value in attributes.items())
    documents = {f"{prefix}film": playback, **{names[side]: one for side, one in by_side.items()}}
    return f"<div {data}></div>", documents


def _html(title: str, content: str, documents: Mapping[str, Mapping[str, Any]]) -> str:
    title = escape(title)
    return f"""<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="{_CONTENT_SECURITY_POLICY}">
<title>{title}</title>
<style>{_styles()}</style>
<main><div class="column"><h1 class="unseen">{title}</h1>
{content}</div></main>
{"".join(_inline(name, document) for name, document in documents.items())}
<script type="module">{bundle_modules(STATIC / "js/viewer/main.js")}</script>
</html>
"""


def _styles() -> str:
    return "\n".join((STATIC / f"css/{name}.css").read_text("utf-8") for name in _SHEETS)


def _inline(name: str, document: Mapping[str, Any]) -> str:
    """Return a `<script>` with a JSON document, escaped so that it cannot close the element."""
    text = json.dumps(document, separators=(",", ":")).replace("<", "\\u003c")
    return f'<script type="application/json" id="{name}">{text}</script>\n'
