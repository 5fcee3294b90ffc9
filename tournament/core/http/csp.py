"""The Content-Security-Policy where `static/js/host/` runs: of its pages, and of its Workers."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any
from wsgiref.headers import Headers

from csp.constants import NONCE, SELF, WASM_UNSAFE_EVAL
from csp.decorators import csp_update

# Pages only pass compiled modules on, but Firefox lets none in without this.
SCRIPTS = [SELF, WASM_UNSAFE_EVAL]
_COMPILES = f"default-src 'none'; script-src {' '.join(SCRIPTS)}"
OF_WORKERS = {
    "/static/js/host/loader.js": f"{_COMPILES}; connect-src {SELF}",
    "/static/js/host/worker.js": _COMPILES,
}
"""A Worker has the policy of its own file."""

Decorator = Callable[[Callable[..., Any]], Callable[..., Any]]
with_sandbox: Decorator = csp_update({"script-src": SCRIPTS})
with_editor: Decorator = csp_update({"script-src": SCRIPTS, "style-src": [SELF, NONCE]})


def add_policy(headers: Headers, path: str, url: str) -> None:
    """WhiteNoise calls it for each static file."""
    if url in OF_WORKERS:
        headers["Content-Security-Policy"] = OF_WORKERS[url]
