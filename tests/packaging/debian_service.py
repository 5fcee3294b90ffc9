"""Reproduces the restrictions of Debian's boinc-client service without systemd.

As with ProtectSystem=strict, ProtectHome and ReadWritePaths=/var/lib/boinc, the file system is
read-only, home directories are hidden, and only the data directory is writable. Even `/tmp` is
read-only in this setup.
"""

from __future__ import annotations

import os
from pathlib import Path

DATA = Path("/var/lib/boinc")
NOBODY = 65534


def in_service(command: list[str], *, data: Path, folder: str) -> list[str]:
    """Wrap `command` so that it runs with the restrictions of Debian's boinc-client service.

    `data` is mounted as the BOINC data directory, and `folder` is the working directory inside it.
    """
    jail = ["bwrap", "--die-with-parent", "--unshare-net", "--ro-bind", "/", "/"]
    jail += ["--proc", "/proc", "--dev", "/dev"]
    for home in ("/home", "/root", "/var/lib"):
        jail += ["--tmpfs", home]
    jail += ["--bind", str(data), str(DATA)]
    for hidden in ("/home", "/root", "/var/lib"):
        jail += ["--remount-ro", hidden]
    jail += ["--chdir", str(DATA / folder), "--clearenv", "--setenv", "PATH", "/usr/bin:/bin"]
    return [*jail, "--", *_unprivileged(), *command]


def _unprivileged() -> list[str]:
    if os.geteuid() != 0:
        return []
    user = str(NOBODY)
    return ["setpriv", "--reuid", user, "--regid", user, "--clear-groups", "--no-new-privs"]


def chown_to_service_user(folder: Path) -> None:
    """Make the BOINC service's user the owner of the whole folder, as with a real
    client's files.
    """
    if os.geteuid() == 0:
        for path in [folder, *folder.rglob("*")]:
            os.chown(path, NOBODY, NOBODY, follow_symlinks=False)
