"""Helpers that measure the test process's memory, file descriptors and threads."""

from __future__ import annotations

import os
import re
import threading
from contextlib import contextmanager
from pathlib import Path

_STATUS = Path("/proc/self/status")


def resident_megabytes(name="VmRSS"):
    """Return this process's resident memory in megabytes. Pass "VmHWM" to get the peak value."""
    found = re.search(rf"{name}:\s+(\d+) kB", _STATUS.read_text())
    return int(found.group(1)) / 1024


@contextmanager
def peak_within(megabytes):
    """Fail if resident memory grows by `megabytes` or more at any point in the `with` block."""
    Path("/proc/self/clear_refs").write_text("5")  # reset the recorded peak
    before = resident_megabytes()
    yield
    grown = resident_megabytes("VmHWM") - before
    assert grown < megabytes, f"{grown:.0f} MB at the peak"


def count_descriptors():
    """Return the number of file descriptors that this process has open."""
    return len(os.listdir("/proc/self/fd"))


def guest_threads():
    """Wait for the threads that run sandboxed guests to exit, and return those still alive."""
    found = [thread for thread in threading.enumerate() if thread.name == "guest"]
    for thread in found:
        thread.join(120)
    return [thread for thread in found if thread.is_alive()]
