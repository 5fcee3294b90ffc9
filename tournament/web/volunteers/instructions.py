"""What a volunteer types: commands by system, with the project's address and the key filled in."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

YOUR_KEY = "YOUR_KEY"
LINUX = "x86_64-pc-linux-gnu"
PLATFORMS = {
    LINUX: "Linux on 64-bit Intel and AMD processors",
    "aarch64-unknown-linux-gnu": "Linux on 64-bit ARM processors",
    "windows_x86_64": "Windows on 64-bit Intel and AMD processors",
    "x86_64-apple-darwin": "macOS on Intel processors",
    "arm64-apple-darwin": "macOS on Apple processors",
    "windows_arm64": "Windows on ARM processors",
}
UNTRIED = {
    "aarch64-unknown-linux-gnu": "Tested only in an emulator so far.",
    "windows_x86_64": "Tested only under Wine so far, not on Windows itself.",
    "windows_arm64": "Not yet tested on this kind of computer.",
    "x86_64-apple-darwin": "Not yet tested on a real Mac.",
    "arm64-apple-darwin": "Not yet tested on a real Mac.",
}
"""What is known of a worker before a computer with the system has had a result confirmed."""
SERVICE = "sudo systemctl enable --now boinc-client"
ANYWHERE = "sudo boinccmd"
# Where the client's password stands, which boinccmd reads from the current folder.
IN_ITS_FOLDER = "sudo sh -c 'cd /var/lib/boinc && boinccmd {}'"


@dataclass(frozen=True)
class Step:
    """A command to copy with its label; without a command the label is an instruction."""

    id: str
    label: str
    command: str = ""


@dataclass(frozen=True)
class System:
    """How to install and attach on one system, and its platforms that get work."""

    slug: str
    name: str
    steps: tuple[Step, ...]
    platforms: tuple[Platform, ...]

    @property
    def is_untried(self) -> bool:
        """Whether there is a worker, but none that is known to work."""
        return bool(self.platforms) and all(one.doubt for one in self.platforms)


@dataclass(frozen=True)
class Platform:
    """A platform with a program, by BOINC's name and in words.

    `confirmed` is how many computers with it had a result confirmed here.
    """

    name: str
    confirmed: int = 0

    @property
    def words(self) -> str:
        return PLATFORMS.get(self.name, self.name)

    @property
    def doubt(self) -> str:
        """Why it may not work, "" if it is known to."""
        return "" if self.confirmed else UNTRIED.get(self.name, "")


def systems(*, url: str, key: str, platforms: Collection[Platform]) -> list[System]:
    """The systems in the order of the page; `platforms` are those with a published program."""
    attach = f"--project_attach {url} {key or YOUR_KEY}"

    def published(*names: str) -> tuple[Platform, ...]:
        return tuple(one for one in platforms if one.name in names)

    linux, windows = published(LINUX), published("windows_x86_64")
    macs = published("x86_64-apple-darwin", "arm64-apple-darwin")
    return [
        System("debian", "Debian, Ubuntu, Mint", _debian(attach), linux),
        System("fedora", "Fedora", _service("fedora", "dnf install boinc-client", attach), linux),
        System("arch", "Arch Linux", _service("arch", "pacman -S boinc-nox", attach), linux),
        System("windows", "Windows", _manager("windows", url), windows),
        System("macos", "macOS", _manager("macos", url), macs),
    ]


def commands(url: str) -> dict[str, str]:
    """What to type later: suspend, resume, detach, messages."""
    operations = {name: f"--project {url} {name}" for name in ("suspend", "resume", "detach")}
    return {
        name: f"{ANYWHERE} {words}"
        for name, words in {**operations, "messages": "--get_messages"}.items()
    }


def _debian(attach: str) -> tuple[Step, ...]:
    return (
        Step("debian-install", "Install BOINC", "sudo apt install boinc-client"),
        Step("debian-attach", "Attach to this project", f"{ANYWHERE} {attach}"),
    )


def _service(slug: str, install: str, attach: str) -> tuple[Step, ...]:
    return (
        Step(f"{slug}-install", "Install BOINC", f"sudo {install}"),
        Step(f"{slug}-start", "Start BOINC now and at every boot", SERVICE),
        Step(f"{slug}-attach", "Attach to this project", IN_ITS_FOLDER.format(attach)),
    )


def _manager(slug: str, url: str) -> tuple[Step, ...]:
    return (
        Step(f"{slug}-get", "Install BOINC from boinc.berkeley.edu and open BOINC Manager."),
        Step(f"{slug}-url", "Choose Tools > Add project and enter this URL", url),
        Step(
            f"{slug}-who", "Choose “existing user” and enter your email address and BOINC password."
        ),
    )
