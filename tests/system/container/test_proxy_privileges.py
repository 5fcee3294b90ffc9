"""Tests for Caddy with only the capabilities and mounts that `compose.yaml` gives it."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from tests import conda_programs
from tests.certificate import certificate
from tests.live_site import ROOT
from tests.subprocesses import Program, command_of, descendants, find_program
from tests.system.container import compose

pytestmark = [
    pytest.mark.conda,
    pytest.mark.root,  # Only root can make files of other users.
]

FOLDER = "packaging/container/proxy"
OPERATOR = 1234
SETTINGS = "SITE_URL=https://localhost\nDATABASE_PASSWORD=x\nCOMPOSE_PROFILES=https\n"
HANDSHAKE = """
import socket, ssl, sys
trust = ssl.create_default_context(cafile=sys.argv[1])
trust.wrap_socket(socket.create_connection(("127.0.0.1", 443)), server_hostname="localhost").close()
"""


def operators_clone(clone: Path, umask: int) -> Path:
    """Give an ordinary user the proxy's files, a certificate and a key. Return the certificate."""
    folder = shutil.copytree(ROOT / FOLDER, clone / FOLDER)
    public, private = certificate(folder)
    (folder / "tls.caddy").write_text(f"tls /etc/caddy/{public.name} /etc/caddy/{private.name}\n")
    for path in (folder, *folder.rglob("*")):
        path.chmod((0o777 if path.is_dir() else 0o666) & ~umask)
        os.chown(path, OPERATOR, OPERATOR)
    private.chmod(0o600)
    return public


def as_in_compose(proxy: dict[str, Any], *command: str) -> list[str]:
    """Return a command line that runs `command` as the proxy's root user, with only loopback."""
    argv = [find_program("bwrap", "bubblewrap"), "--unshare-net", "--die-with-parent"]
    argv += ["--dev", "/dev", "--ro-bind", conda_programs.find("caddy"), "/opt/caddy"]
    for folder in ("/usr", "/bin", "/lib", "/lib64"):
        argv += ["--ro-bind-try", folder, folder]
    for folder in proxy["tmpfs"]:
        argv += ["--tmpfs", folder]
    for mount in proxy["volumes"]:
        if mount["type"] == "bind":
            option = "--ro-bind" if mount.get("read_only") else "--bind"
            argv += [option, mount["source"], mount["target"]]
        else:
            argv += ["--tmpfs", mount["target"]]
    assert (proxy["read_only"], proxy["cap_drop"]) == (True, ["ALL"])
    capabilities = ",".join(["-all", *(f"+{name.lower()}" for name in proxy["cap_add"])])
    argv += ["--remount-ro", "/", "--cap-add", "ALL"]
    argv += ["setpriv", f"--bounding-set={capabilities}", "--inh-caps=-all", "--no-new-privs"]
    argv += ["env", "-i", "PATH=/opt:/usr/bin", "XDG_DATA_HOME=/data", "XDG_CONFIG_HOME=/config"]
    return [*argv, *(f"{key}={text}" for key, text in proxy["environment"].items()), *command]


@pytest.mark.parametrize("umask", [0o022, 0o027, 0o077], ids="{:03o}".format)
def test_the_proxy_serves_an_ordinary_users_certificate_from_their_clone(
    tmp_path: Path, umask: int
):
    trusted = operators_clone(tmp_path, umask)
    proxy = compose.services(tmp_path, SETTINGS)["proxy"]
    with Program(as_in_compose(proxy, *proxy["command"])) as caddy:
        caddy.await_line("serving initial configuration")
        (pid,) = (p for p in descendants(caddy.process.pid) if command_of(p).startswith("caddy "))
        enter = ["nsenter", f"--target={pid}", "--net"]
        subprocess.run([*enter, sys.executable, "-c", HANDSHAKE, trusted], check=True)


def test_the_proxy_can_neither_change_the_clone_nor_see_the_rest_of_it(tmp_path: Path):
    operators_clone(tmp_path, 0o077)
    proxy = compose.services(tmp_path, SETTINGS)["proxy"]
    shared = [mount["source"] for mount in proxy["volumes"] if mount["type"] == "bind"]
    assert shared == [str(tmp_path / FOLDER)]
    assert "DAC_READ_SEARCH" not in proxy["cap_add"]  # it can open files outside the mounts
    script = "cat /etc/caddy/tls.caddy && ! touch /etc/caddy/tls.caddy && ! touch /etc/caddy/new"
    subprocess.run(as_in_compose(proxy, "sh", "-c", script), check=True)
