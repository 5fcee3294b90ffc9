"""The proxy of `compose.yaml`, with a self-signed certificate and on loopback only."""

from __future__ import annotations

import os
import shutil
import ssl
from collections.abc import Mapping
from pathlib import Path

from tests import conda_programs
from tests.certificate import certificate
from tests.live_site import ROOT, free_port
from tests.subprocesses import Program


class Proxy:
    """A copy of the shipped configuration in `folder`. Tests that start it need `conda`."""

    def __init__(self, folder: Path) -> None:
        self._home = folder
        self.http, self.https = free_port(), free_port()
        self.folder = shutil.copytree(ROOT / "packaging/container/proxy", folder / "proxy")
        self.certificate, key = certificate(self.folder)
        (self.folder / "tls.caddy").write_text(f"tls {self.certificate} {key}\n")
        local = f"default_bind 127.0.0.1\nhttp_port {self.http}\nauto_https disable_certs\n"
        file = self.folder / "Caddyfile"
        file.write_text(file.read_text().replace("\n{\n", "\n{\n" + local, 1))
        assert local in file.read_text()

    def trust(self) -> ssl.SSLContext:
        return ssl.create_default_context(cafile=self.certificate)

    def start(self, environment: Mapping[str, str]) -> Program:
        """Run the start script, whose `environment` has `SITE_URL` and `UPSTREAM`."""
        programs = Path(conda_programs.find("caddy")).parent
        homes = dict.fromkeys(("XDG_DATA_HOME", "XDG_CONFIG_HOME"), str(self._home))
        variables = {**environment, **homes, "PATH": f"{programs}:{os.environ['PATH']}"}
        return Program(["sh", str(self.folder / "start.sh")], variables)
