"""Runs nginx on the loopback interface with the server block from `docs/installation.md`."""

from __future__ import annotations

import re
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from tests.certificate import certificate
from tests.live_site import ROOT, free_port, is_listening
from tests.subprocesses import await_true, find_program
from tournament.processes import subprocesses

MAIN_CONFIG = """\
daemon off;
master_process off;  # one process, of the user who runs the tests
pid {folder}/pid;
error_log {folder}/error.log;
events {{}}
http {{
    client_body_temp_path {folder}/body;
    proxy_temp_path {folder}/proxy;
    fastcgi_temp_path {folder}/fastcgi;
    uwsgi_temp_path {folder}/uwsgi;
    scgi_temp_path {folder}/scgi;
    include {folder}/contest.conf;
}}
"""


@dataclass(frozen=True)
class Proxy:
    """A running nginx: its base URLs, its certificate and the folder that contains its logs."""

    http: str
    https: str
    certificate: Path
    folder: Path

    def logs(self) -> str:
        return "".join(path.read_text() for path in self.folder.glob("*.log"))


def documented_config() -> str:
    """Return the nginx configuration shown in `docs/installation.md`."""
    page = (ROOT / "docs/installation.md").read_text("utf-8")
    found = re.search(r"```nginx\n(.*?)```", page, re.DOTALL)
    assert found
    return found[1]


@contextmanager
def nginx(
    folder: Path, web_port: int, *, without: str = "", https_port: int = 0
) -> Iterator[Proxy]:
    """Run nginx with the documented configuration, adapted to local names, ports and certificate.

    Lines that match the pattern `without` are removed, as if an operator had forgotten them.
    """
    folder.mkdir()
    public, private = certificate(folder)
    http, https = free_port(), https_port or free_port()
    text = documented_config()
    if without:
        text, removed = re.subn(rf"^\s*{without}.*\n", "", text, flags=re.MULTILINE)
        assert removed
    for pattern, replacement in {
        r"listen \[::\]:.*\n": "",  # the machine may not have IPv6
        r"listen 80;": f"listen 127.0.0.1:{http};",
        r"listen 443": f"listen 127.0.0.1:{https}",
        r"https://contest\.example": f"https://localhost:{https}",
        r"/etc/letsencrypt/\S*/fullchain\.pem": str(public),
        r"/etc/letsencrypt/\S*/privkey\.pem": str(private),
        r"contest\.example": "localhost",
        r"/var/log/nginx": str(folder),
        r"http://127\.0\.0\.1:8000": f"http://127.0.0.1:{web_port}",
    }.items():
        text = re.sub(pattern, replacement, text)
    (folder / "contest.conf").write_text(text)
    (folder / "nginx.conf").write_text(MAIN_CONFIG.format(folder=folder))
    command = [find_program("nginx", "nginx"), "-p", str(folder), "-c", str(folder / "nginx.conf")]
    process = subprocesses.start(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    proxy = Proxy(f"http://127.0.0.1:{http}", f"https://localhost:{https}", public, folder)
    try:
        await_true(lambda: is_listening(https), "nginx answers", process, log=proxy.logs)
        yield proxy
    finally:
        subprocesses.signal_group(process, signal.SIGKILL)
        process.wait()
