"""Content Security Policy for the pages and Web Workers that run agents in the browser.

The browser's sandbox runtime, `static/js/host/`, needs permission to compile WebAssembly.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any
from wsgiref.headers import Headers

from csp.constants import NONCE, SELF, WASM_UNSAFE_EVAL
from csp.decorators import csp_update

# Pages only pass compiled modules on to Workers, but Firefox will not let a page receive one
# without this permission.
SCRIPT_SOURCES = [SELF, WASM_UNSAFE_EVAL]
_WASM_POLICY = f"default-src 'none'; script-src {' '.join(SCRIPT_SOURCES)}"
WORKER_POLICIES = {
    "/static/js/host/loader.js": f"{_WASM_POLICY}; connect-src {SELF}",
    "/static/js/host/worker.js": _WASM_POLICY,
}
"""Policy for each Web Worker script, by URL. A Worker uses the policy sent with its own script."""

Decorator = Callable[[Callable[..., Any]], Callable[..., Any]]
with_sandbox: Decorator = csp_update({"script-src": SCRIPT_SOURCES})
with_editor: Decorator = csp_update({"script-src": SCRIPT_SOURCES, "style-src": [SELF, NONCE]})


def add_policy(headers: Headers, path: str, url: str) -> None:
    """Add the policy header to Web Worker scripts. WhiteNoise calls this for every static file."""
    for unversioned, policy in WORKER_POLICIES.items():
        if url.endswith(unversioned.removeprefix("/static")):
            headers["Content-Security-Policy"] = policy
