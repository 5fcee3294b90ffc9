"""Servers on this computer that imitate proxies, other software and unreliable networks."""

import json
import socket
import threading
from contextlib import closing, contextmanager
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlsplit

from tests.timeouts import LONG_TIMEOUT


class Exchange(BaseHTTPRequestHandler):
    """One request. The server's `respond` function receives it and chooses the response."""

    def do_GET(self):
        self.server.requests.append(self)
        self.server.respond(self)

    do_POST = do_PUT = do_DELETE = do_CONNECT = do_GET

    def log_message(self, *_):
        pass

    def read_body(self):
        return self.rfile.read(int(self.headers.get("Content-Length", 0)))

    def reply(self, status, body=b"", **headers):
        content = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.send_response(status)
        for name, value in {"Content_Length": len(content), **headers}.items():
            self.send_header(name.replace("_", "-"), str(value))
        self.end_headers()
        self.wfile.write(content)

    def ask(self, site_url, share=1.0):
        """Send the request and this share of its body to a site. Return its status and body."""
        body = self.read_body()
        with closing(HTTPConnection(urlsplit(site_url).netloc, timeout=LONG_TIMEOUT)) as site:
            site.request(self.command, self.path, body[: int(len(body) * share)], self.headers)
            if share < 1:
                site.sock.shutdown(socket.SHUT_WR)
            response = site.getresponse()
            return response.status, response.read()


@contextmanager
def serve(respond, tls=None):
    """Yield a server with the attributes `url`, `respond` and `requests`."""
    with ThreadingHTTPServer(("127.0.0.1", 0), Exchange) as server:
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        server.respond, server.requests = respond, []
        server.url = f"{'https' if tls else 'http'}://127.0.0.1:{server.server_port}"
        thread = threading.Thread(target=server.serve_forever, args=(0.01,))
        thread.start()
        try:
            yield server
        finally:
            server.shutdown()
            thread.join()


def tokens_seen(server):
    return [one.headers["Authorization"] for one in server.requests if one.headers["Authorization"]]
