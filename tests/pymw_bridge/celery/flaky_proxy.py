"""A TCP proxy that can silently drop traffic, as a load balancer or a tunnel may."""

from __future__ import annotations

import socket
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from urllib.parse import urlsplit


class FlakyProxy:
    """A TCP proxy in front of a test's server. Clients connect to `url`.

    Inside `silent()`, nothing is forwarded. Connections that were open during that block stay open
    but never carry data again.
    """

    def __init__(self, url: str) -> None:
        self._port = urlsplit(url).port
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.url = url.replace(f":{self._port}", f":{self._listener.getsockname()[1]}")
        self._sockets = [self._listener]
        self._era = 0  # odd while the proxy is silent
        self._accepting = threading.Thread(target=self._accept, daemon=True)

    def __enter__(self) -> FlakyProxy:
        self._accepting.start()
        return self

    def __exit__(self, *args: object) -> None:
        self._listener.shutdown(socket.SHUT_RDWR)
        self._accepting.join()
        for one in self._sockets:
            with one, suppress(OSError):
                one.shutdown(socket.SHUT_RDWR)

    @contextmanager
    def silent(self) -> Iterator[None]:
        self._era += 1
        yield
        self._era += 1

    def _accept(self) -> None:
        with suppress(OSError):
            while True:
                client, era = self._listener.accept()[0], self._era
                self._sockets.append(client)
                if era % 2 == 0:
                    upstream = socket.create_connection(("127.0.0.1", self._port))
                    self._sockets.append(upstream)
                    for ends in ((client, upstream), (upstream, client)):
                        threading.Thread(
                            target=self._forward, args=(*ends, era), daemon=True
                        ).start()

    def _forward(self, source: socket.socket, target: socket.socket, era: int) -> None:
        with suppress(OSError):
            while (data := source.recv(1 << 16)) and era == self._era:
                target.sendall(data)
        if era == self._era:
            with suppress(OSError):
                target.shutdown(socket.SHUT_RDWR)
