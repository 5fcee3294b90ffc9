"""A fake BOINC client that sets up a task's working directory (its slot) and shared memory."""

from __future__ import annotations

import os
from mmap import mmap
from pathlib import Path

MEMORY = "boinc_mmap_file"
CHANNEL, CHANNELS = 1024, 8
CONTROL, HEARTBEAT, STATUS = 0, 4, 5
"""Channel indexes. Byte 0 of a channel is set while it holds a message, and the text follows."""
INIT_DATA = """<app_init_data>
<major_version>{version[0]}</major_version>
<minor_version>{version[1]}</minor_version>
<release>{version[2]}</release>
<app_version>102</app_version>
<userid>1</userid>
<hostid>7</hostid>
<app_name>pacman</app_name>
<project_preferences>
<project_dir>/nowhere</project_dir>
<client_pid>1</client_pid>
</project_preferences>
<project_dir>{project_dir}</project_dir>
<boinc_dir>/var/lib/boinc</boinc_dir>
<authenticator>{authenticator}</authenticator>
<wu_name>pacman_0011223344556677</wu_name>
<result_name>pacman_0011223344556677_0</result_name>
<comm_obj_name>boinc_0</comm_obj_name>
<slot>0</slot>
<client_pid>{client_pid}</client_pid>
<wu_cpu_time>{cpu_time}</wu_cpu_time>
<checkpoint_period>{period}</checkpoint_period>
<host_info>
    <project_dir>/nowhere/either</project_dir>
    <p_ncpus>2</p_ncpus>
    <m_swap>{swap}</m_swap>
</host_info>
<global_preferences>
   <vm_max_used_pct>{swap_percent}</vm_max_used_pct>
</global_preferences>
</app_init_data>
"""
AUTHENTICATOR = "00000001c0ffee00c0ffee00c0ffee00c0ffee00"


class Client:
    """A fake BOINC client that creates a project directory and a task directory (slot) under
    `base`.

    It exchanges messages with the program in the slot through shared memory.

    - `seen_as`: the path at which the program sees `base`.
    - `version`: the client's version.
    - `swap`: the host's swap space in bytes.
    - `swap_percent`: the percentage of the swap space that BOINC may use.
    - `pid`: the client's process ID. The default is the current process, and 0 means unknown.
    """

    def __init__(
        self,
        base: Path,
        *,
        cpu_time: float = 0.0,
        period: float = 0.0,
        seen_as: Path | None = None,
        version: tuple[int, int, int] = (7, 20, 5),
        swap: float = 4e9,
        swap_percent: float = 75.0,
        pid: int | None = None,
    ) -> None:
        self.project = base / "projects" / "127.0.0.1_site"
        self.slot = base / "slots" / "0"
        for folder in (self.project, self.slot):
            folder.mkdir(parents=True)
        content = INIT_DATA.format(
            project_dir=(seen_as or base) / self.project.relative_to(base),
            authenticator=AUTHENTICATOR,
            client_pid=os.getpid() if pid is None else pid,
            cpu_time=f"{cpu_time:f}",
            period=f"{period:f}",
            version=version,
            swap=f"{swap:f}",
            swap_percent=f"{swap_percent:f}",
        )
        (self.slot / "init_data.xml").write_text(content)
        (self.slot / MEMORY).write_bytes(bytes(CHANNEL * CHANNELS))
        with (self.slot / MEMORY).open("r+b") as file:
            self._memory = mmap(file.fileno(), CHANNEL * CHANNELS)

    def link(self, open_name: str, physical: str, data: bytes | None = None) -> Path:
        """Create a BOINC soft link from the task's directory to a file in the project directory.

        Write `data` to that file if given, and return the file's path.
        """
        text = f"<soft_link>../../projects/{self.project.name}/{physical}</soft_link>\n"
        (self.slot / open_name).write_text(text)
        path = self.project / physical
        if data is not None:
            path.write_bytes(data)
        return path

    def send(self, text: str, channel: int = CONTROL) -> bool:
        """Send a message to the BOINC app. Return False if the previous message is still unread."""
        start = channel * CHANNEL
        if self._memory[start]:
            return False
        self._memory[start + 1 : start + 2 + len(text)] = text.encode() + b"\0"
        self._memory[start] = 1
        return True

    def heartbeat(self) -> bool:
        return self.send("<heartbeat/><wss>1.2e+07</wss>", HEARTBEAT)

    def status(self) -> dict[str, float]:
        """Read and clear the BOINC app's status message. Return an empty dict if there is none."""
        start = STATUS * CHANNEL
        if not self._memory[start]:
            return {}
        text = self._memory[start + 1 : start + CHANNEL].partition(b"\0")[0].decode()
        self._memory[start] = 0
        lines = (line.strip("<>").split("</")[0].split(">") for line in text.splitlines())
        return {name: float(number) for name, number in lines}

    def exit_markers(self) -> dict[str, str]:
        """Return the marker files that record how the program exited, as a dict of name to text."""
        names = ("boinc_finish_called", "boinc_temporary_exit")
        return {n: (self.slot / n).read_text() for n in names if (self.slot / n).exists()}
