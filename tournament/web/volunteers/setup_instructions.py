"""Instructions for installing BOINC and attaching to this project, for each operating system.

The commands have the project's URL and the volunteer's account key filled in.
"""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from tournament.core.plurals import counted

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
UNTESTED_WARNINGS = {
    "aarch64-unknown-linux-gnu": "Tested only in an emulator so far.",
    "windows_x86_64": "Tested only under Wine so far, not on Windows itself.",
    "windows_arm64": "Not yet tested on this kind of computer.",
    "x86_64-apple-darwin": "Not yet tested on a real Mac.",
    "arm64-apple-darwin": "Not yet tested on a real Mac.",
}
"""Warnings, by platform, that the program that volunteers run may not work there.

A warning is shown until a host on that platform has returned a valid result.
"""
ENABLE_SERVICE = "sudo systemctl enable --now boinc-client"
BOINCCMD = "sudo boinccmd"
# `boinccmd` reads the client's password from the current directory, so run it in BOINC's data
# directory.
BOINCCMD_IN_DATA_DIR = "sudo sh -c 'cd /var/lib/boinc && boinccmd {}'"


@dataclass(frozen=True)
class Step:
    """One setup step: a command to copy with its label, or just an instruction in `label`."""

    id: str
    label: str
    command: str = ""


@dataclass(frozen=True)
class System:
    """The steps for setting up BOINC on one operating system.

    `platforms` lists the system's BOINC platforms for which this site offers a program to
    volunteers.
    """

    slug: str
    name: str
    steps: tuple[Step, ...]
    platforms: tuple[Platform, ...]

    @property
    def is_untested(self) -> bool:
        """True if the system has a published volunteer app, but none that is known to work."""
        return bool(self.platforms) and all(one.warning for one in self.platforms)


@dataclass(frozen=True)
class Platform:
    """A BOINC platform for which the volunteer app is published.

    `confirmed` is the number of hosts on this platform that have returned a valid result to this
    site.
    """

    name: str
    confirmed: int = 0

    @property
    def description(self) -> str:
        return PLATFORMS.get(self.name, self.name)

    @property
    def warning(self) -> str:
        """A warning that the app may not work on this platform, or "" if it is known to work."""
        return "" if self.confirmed else UNTESTED_WARNINGS.get(self.name, "")

    @property
    def icon(self) -> str:
        return "question" if self.warning else "check"

    @property
    def status_text(self) -> str:
        if not self.confirmed:
            return self.warning or "No confirmed results from this system yet."
        computers = counted(self.confirmed, "computer")
        verb = "has" if self.confirmed == 1 else "have"
        return f"{computers} with this system {verb} returned confirmed results."


def systems(*, url: str, key: str, platforms: Collection[Platform]) -> list[System]:
    attach = f"--project_attach {url} {key or YOUR_KEY}"

    def published(*names: str) -> tuple[Platform, ...]:
        return tuple(one for one in platforms if one.name in names)

    linux, windows = published(LINUX), published("windows_x86_64")
    macs = published("x86_64-apple-darwin", "arm64-apple-darwin")
    return [
        System("debian", "Debian, Ubuntu, Mint", _debian_steps(attach), linux),
        System(
            "fedora", "Fedora", _systemd_steps("fedora", "dnf install boinc-client", attach), linux
        ),
        System("arch", "Arch Linux", _systemd_steps("arch", "pacman -S boinc-nox", attach), linux),
        System("windows", "Windows", _manager_steps("windows", url), windows),
        System("macos", "macOS", _manager_steps("macos", url), macs),
    ]


def commands(url: str) -> dict[str, str]:
    """Return the shell commands for an attached client: suspend, resume, detach and messages."""
    operations = {name: f"--project {url} {name}" for name in ("suspend", "resume", "detach")}
    return {
        name: f"{BOINCCMD} {arguments}"
        for name, arguments in {**operations, "messages": "--get_messages"}.items()
    }


def _debian_steps(attach: str) -> tuple[Step, ...]:
    return (
        Step("debian-install", "Install BOINC", "sudo apt install boinc-client"),
        Step("debian-attach", "Attach to this project", f"{BOINCCMD} {attach}"),
    )


def _systemd_steps(slug: str, install: str, attach: str) -> tuple[Step, ...]:
    return (
        Step(f"{slug}-install", "Install BOINC", f"sudo {install}"),
        Step(f"{slug}-start", "Start BOINC now and at every boot", ENABLE_SERVICE),
        Step(f"{slug}-attach", "Attach to this project", BOINCCMD_IN_DATA_DIR.format(attach)),
    )


def _manager_steps(slug: str, url: str) -> tuple[Step, ...]:
    return (
        Step(f"{slug}-get", "Install BOINC from boinc.berkeley.edu and open BOINC Manager."),
        Step(f"{slug}-url", "Choose Tools > Add project and enter this URL", url),
        Step(
            f"{slug}-who", "Choose “existing user” and enter your email address and BOINC password."
        ),
    )
