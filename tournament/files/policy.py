"""What the Workers of `static/js/host/` may do: a Worker has the policy of its own file.

Only they compile WebAssembly, so no page needs leave to.
"""

from __future__ import annotations

from wsgiref.headers import Headers

_COMPILES = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'"
_POLICIES = {
    "/static/js/host/loader.js": f"{_COMPILES}; connect-src 'self'",
    "/static/js/host/worker.js": _COMPILES,
}


def add_policy(headers: Headers, path: str, url: str) -> None:
    """WhiteNoise calls it for each static file."""
    if url in _POLICIES:
        headers["Content-Security-Policy"] = _POLICIES[url]
