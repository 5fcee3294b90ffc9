"""The `doctor` command's checks for missing programs and packages."""

from __future__ import annotations

import importlib.util
import shutil

from django.conf import settings

_PROGRAMS = {
    "mariadbd": "the MariaDB tests (Debian package: mariadb-server-core)",
    "chromium-headless-shell": "the browser tests (Debian package: chromium-headless-shell)",
}


def missing_tools() -> list[str]:
    has_tests = (settings.BASE_DIR / "tests").is_dir()
    found = [
        f"{program} is not installed; it is only needed for {purpose}"
        for program, purpose in _PROGRAMS.items()
        if has_tests
        and shutil.which(program, path="/usr/bin:/usr/sbin:/usr/local/bin:/usr/local/sbin") is None
    ]
    if importlib.util.find_spec("MySQLdb") is None:
        found.append("mysqlclient is not installed, so the site cannot use MySQL or MariaDB")
    return found
