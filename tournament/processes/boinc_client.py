"""Starting an unmodified BOINC client in a private folder, for the demo, tests and benchmarks.

The client is independent of any BOINC installation on the machine, reaches only 127.0.0.1, and
works without the pauses that protect a volunteer's computer.
"""

from __future__ import annotations

import shutil
import signal
import subprocess
from collections.abc import Iterable, Mapping
from pathlib import Path
from urllib.parse import urlsplit
from xml.sax.saxutils import escape

from pymw_bridge.atomic_file import open_atomic
from pymw_bridge.interpreter import wasm
from pymw_bridge.interpreter.images import Image
from tournament.processes import subprocesses

LOG_NAME = "log.txt"
CODE_FOLDER = "pymw_code"
"""The volunteer app's cache of machine code, in a client's project folder."""
_SWITCHES = (
    "allow_multiple_clients",
    "no_info_fetch",  # no version check and no list of projects
    "no_gpus",
    "skip_cpu_benchmarks",
    "no_priority_change",  # otherwise tasks get no CPU time on a busy machine
)
"""Options that are set both in cc_config.xml and on the command line."""
_LOG_FLAGS = ("task", "sched_ops", "file_xfer")
_PREFERENCES = {
    "run_on_batteries": "1",
    "run_if_user_active": "1",
    "suspend_cpu_usage": "0",  # otherwise a busy machine suspends the client
    "cpu_usage_limit": "100",
    "max_ncpus_pct": "100",
    "work_buf_min_days": "0.0001",
    "work_buf_additional_days": "0",
    "disk_max_used_gb": "10",
    "disk_max_used_pct": "100",
    "disk_min_free_gb": "0.1",
    "ram_max_used_busy_pct": "90",
    "ram_max_used_idle_pct": "90",
}
_DELAYS = {
    "sched_retry_delay_min": "1",
    "sched_retry_delay_max": "5",
    "pers_retry_delay_min": "1",
    "pers_retry_delay_max": "5",
    "master_fetch_interval": "5",
}
"""Retry delays in seconds. By default, a client waits minutes or hours after a failure."""


def configure(
    folder: Path,
    *,
    cpus: int,
    proxy_port: int,
    options: Mapping[str, str] | None = None,
    preferences: Mapping[str, str] | None = None,
    log_flags: Iterable[str] = (),
) -> None:
    """Write the configuration of a client that runs `cpus` tasks at once.

    A request for any other machine would go to `proxy_port` on 127.0.0.1 instead. `options` and
    `log_flags` are added to cc_config.xml, and `preferences` to global_prefs_override.xml.
    """
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    switches = dict.fromkeys((*_SWITCHES, "dont_contact_ref_site"), "1")
    chosen = _elements({**switches, "ncpus": str(cpus), **(options or {})})
    proxy = (
        "<proxy_info><use_http_proxy/><http_server_name>127.0.0.1</http_server_name>"
        f"<http_server_port>{proxy_port}</http_server_port><no_proxy>127.0.0.1</no_proxy>"
        "</proxy_info>\n"
    )
    flags = _elements(dict.fromkeys((*_LOG_FLAGS, *log_flags), "1"))
    (folder / "cc_config.xml").write_text(
        f"<cc_config><log_flags>{flags}</log_flags><options>{chosen}{proxy}</options></cc_config>\n"
    )
    (folder / "global_prefs_override.xml").write_text(
        f"<global_preferences>{_elements({**_PREFERENCES, **(preferences or {})})}"
        "</global_preferences>\n"
    )


def start(program: str, folder: Path, *arguments: str) -> subprocess.Popen[bytes]:
    """Start the client `program` in a configured folder, with its output appended to `LOG_NAME`.

    The client is killed when this process dies, and its tasks then stop on their own. SIGTERM is
    not enough, because the client can hang after that signal.
    """
    delays = [word for name, value in _DELAYS.items() for word in (f"--{name}", value)]
    switches = [f"--{name}" for name in _SWITCHES]
    # Commands arrive on a socket in the folder instead of a TCP port. Do not use --no_gui_rpc:
    # without any socket, client 7.20 needs minutes to unpack a large download.
    switches.append("--gui_rpc_unix_domain")
    with (folder / LOG_NAME).open("ab") as log:
        return subprocesses.start(
            [program, "--dir", str(folder), *switches, *delays, *arguments],
            death_signal=signal.SIGKILL,
            cwd=folder,
            stdout=log,
            stderr=subprocess.STDOUT,
        )


def project_folder(folder: Path, url: str) -> Path:
    """Return the folder in which the client in `folder` stores the files of a project."""
    where = urlsplit(url)
    name = f"{where.netloc}{where.path}".strip("/").replace("/", "_").replace(":", "_")
    return folder / "projects" / name


def copy_machine_code(image: Image, folder: Path) -> Path:
    """Copy the image's machine code into `folder`, as if the volunteer app had compiled it.

    The code comes from this site's own cache. The volunteer app would generate identical code.
    """
    if not wasm.is_compiled(image):
        wasm.prepare(image)
    folder.mkdir(mode=0o700, exist_ok=True)
    # Making `_code_path` public would change the runtime image, which contains that module.
    with (
        wasm._code_path(image).open("rb") as source,
        open_atomic(folder / f"{image.sha256[:32]}.code") as copy,  # A job may already be running.
    ):
        shutil.copyfileobj(source, copy)
    return folder


def _elements(values: Mapping[str, str]) -> str:
    return "".join(f"<{name}>{escape(value)}</{name}>\n" for name, value in values.items())
