"""Lets apt and pip on the engine's network reach this machine's package sources.

They use an HTTP proxy that listens on the engine's network and connects from this machine's. No
other program is told about the proxy.
"""

from __future__ import annotations

import ast
import select
import socket
import ssl
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from socketserver import BaseRequestHandler, ThreadingTCPServer
from urllib.parse import urlsplit
from urllib.request import getproxies, proxy_bypass

from tests.system.container.engine import ADDRESS, Engine

_PORT = 3128
_PROXY = f"http://{ADDRESS}:{_PORT}"
_CERTIFICATES = "/etc/mirror-certificates.pem"


class Relay(ThreadingTCPServer):
    """The proxy. `clients` has the IP address of every container that has used it."""

    allow_reuse_address = daemon_threads = True

    def __init__(self) -> None:
        super().__init__((ADDRESS, _PORT), _Connection)
        self.clients: set[str] = set()
        self.proxies = _proxies()


class _Connection(BaseRequestHandler):
    server: Relay

    def handle(self) -> None:
        self.server.clients.add(self.client_address[0])
        with suppress(OSError):  # The client reports the closed connection.
            head = b""
            while b"\r\n\r\n" not in head:
                if not (received := self.request.recv(65536)):
                    return
                head += received
            method, target = head.decode("latin-1").split()[:2]
            url = urlsplit(f"https://{target}" if method == "CONNECT" else target)
            proxy = None if proxy_bypass(url.netloc) else self.server.proxies.get(url.scheme)
            peer = urlsplit(proxy) if proxy else url
            with socket.create_connection((peer.hostname, peer.port or 80)) as upstream:
                if method == "CONNECT" and not proxy:
                    self.request.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
                else:
                    upstream.sendall(head)
                _copy_both_ways(self.request, upstream)


def _copy_both_ways(one: socket.socket, other: socket.socket) -> None:
    while True:
        for source in select.select([one, other], [], [])[0]:
            if not (data := source.recv(65536)):
                return
            (other if source is one else one).sendall(data)


@contextmanager
def relayed(engine: Engine) -> Iterator[Relay]:
    """Run the proxy. The calling thread must be on this machine's network."""
    with engine.network():
        relay = Relay()
    with relay:
        threading.Thread(target=relay.serve_forever, daemon=True).start()
        try:
            yield relay
        finally:
            relay.shutdown()


def client_settings() -> dict[str, str]:
    """Return the files that make a Debian system use the proxy, by their absolute paths."""
    configured = _pip_configuration()
    pip = {"proxy": _PROXY}
    for name in ("index-url", "extra-index-url", "trusted-host"):
        # A container cannot read an index that is a folder.
        if remote := [one for one in configured.get(name, "").split() if "file:" not in one]:
            pip[name] = " ".join(remote)
    apt = {"http::Proxy": _PROXY, "https::Proxy": _PROXY}
    files = {}
    if certificates := configured.get("cert") or ssl.get_default_verify_paths().cafile:
        files[_CERTIFICATES] = Path(certificates).read_text()
        pip["cert"] = apt["https::CaInfo"] = _CERTIFICATES
    files["/etc/pip.conf"] = "[global]\n" + "".join(f"{key} = {pip[key]}\n" for key in pip)
    files["/etc/apt/apt.conf.d/99mirror"] = "".join(f'Acquire::{k} "{apt[k]}";\n' for k in apt)
    return files


def debian_mirrors() -> list[str]:
    wanted = ["Created-By: Packages", "Origin: Debian", "Label: Debian"]
    return _output_of("apt-get", "indextargets", "--format=$(REPO_URI)", *wanted).split()


def proxy_variables() -> dict[str, str]:
    """Return this machine's own proxies as environment variables."""
    return {f"{scheme}_proxy": url for scheme, url in _proxies().items()}


def _proxies() -> dict[str, str]:
    configured = {
        scheme: _output_of("apt-config", "dump", "--format=%v%n", f"Acquire::{scheme}::Proxy")
        for scheme in ("http", "https")
    }
    found = {scheme: text.partition("\n")[0] for scheme, text in configured.items()}
    if proxy := _pip_configuration().get("proxy"):
        found["https"] = proxy
    return {**{scheme: url for scheme, url in found.items() if "://" in url}, **getproxies()}


def _pip_configuration() -> dict[str, str]:
    lines = _output_of(sys.executable, "-m", "pip", "config", "list").splitlines()
    found = {key: ast.literal_eval(value) for key, _, value in (x.partition("=") for x in lines)}
    return {
        key.removeprefix(section): " ".join(value.split())
        for section in ("global.", "install.", ":env:.")  # later sections take precedence
        for key, value in found.items()
        if key.startswith(section)
    }


def _output_of(*command: str) -> str:
    return subprocess.check_output(command, stdin=subprocess.DEVNULL, text=True)
