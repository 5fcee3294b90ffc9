"""Tests each attack against each isolation layer of the native jail that should stop it.

The full jail must block every attack. The namespaces plus any one of the attack's listed layers
must also block it. An attack with listed layers must succeed against the namespaces alone, which
proves that the attack works and that those layers stop it.
"""

from __future__ import annotations

import os
import sys
from typing import NamedTuple

import pytest

from pymw_bridge.interpreter.native.channel import Closed

from .probing import LONG_TIMEOUT

pytestmark = pytest.mark.system

PYTHON = os.path.realpath(sys.executable)
LIBRARY = "import ctypes; library = ctypes.CDLL(None, use_errno=True)\n"


def call(name, *arguments):
    """Return Python source that calls a C library function and raises OSError if it returns -1."""
    joined = ", ".join(arguments)
    return (
        f"{LIBRARY}if library.{name}({joined}) == -1: raise OSError(ctypes.get_errno(), '{name}')"
    )


class Attack(NamedTuple):
    """The source code of an attack on the jail, and the isolation layers that each suffice to stop
    it.

    If `layers` is empty, the namespaces alone stop the attack.
    """

    source: str
    layers: tuple[str, ...] = ()


ATTACKS = {
    # Files. The namespaces hide most files, and Landlock blocks the rest.
    "read /etc/passwd": Attack("open('/etc/passwd').read()"),
    "read this test file": Attack(f"open({__file__!r}).read()"),
    "read from /proc": Attack("open('/proc/self/environ').read()"),
    "list /sys": Attack("import os; os.listdir('/sys')"),
    "list the root directory": Attack("import os; os.listdir('/')", ("landlock",)),
    "read the jail's own program": Attack("open('/program/prober.py').read()", ("landlock",)),
    "import the bridge": Attack(
        "import sys; sys.path.append('/program'); import pymw_bridge.master", ("landlock",)
    ),
    "write to the root directory": Attack("open('/found', 'w')"),
    "write to the standard library": Attack("import os; open(os.__file__, 'a')"),
    "write to /program": Attack("open('/program/prober.py', 'a')"),
    "write to /dev/shm": Attack("open('/dev/shm/found', 'w')"),
    "list installed packages": Attack(
        "import glob, os\n"
        "found = glob.glob(os.path.dirname(os.__file__) + '/*-packages/*')\n"
        "if not found: raise LookupError"
    ),
    "create a device": Attack("import os, stat; os.mknod('disk', stat.S_IFBLK | 0o600, 0x800)"),
    "create a socket file": Attack(
        "import os, stat; os.mknod('socket', stat.S_IFSOCK | 0o600)", ("landlock", "seccomp")
    ),
    "change permissions": Attack("import os; os.chmod('.', 0o700) if os.getuid() == 65534 else "
        "(open('f', 'w').close(), os.chmod('f', 0o777))", ("seccomp",)),
    "change file times and owner": Attack("open('f', 'w').close(); import os; os.utime('f'); "
        "os.chown('f', os.getuid(), os.getgid())", ("seccomp",)),
    # Processes.
    "fork": Attack("import os\nif os.fork() == 0: os._exit(0)", ("limits", "seccomp")),
    "start a thread": Attack(
        "import threading; threading.Thread(target=print).start()", ("limits", "seccomp")
    ),
    "start a program": Attack(
        "import subprocess, sys; subprocess.run([sys.executable, '-c', ''], check=True)",
        ("limits", "seccomp"),
    ),
    "signal all processes": Attack("import os; os.kill(-1, 0)"),
    "signal itself": Attack("import os; os.kill(os.getpid(), 0)", ("seccomp",)),
    "find its parent": Attack("import os\nif os.getppid() == 0: raise LookupError"),
    "trace another process": Attack(call("ptrace", "16", "2", "0", "0")),
    "request to be traced": Attack(call("ptrace", "0", "0", "0", "0"), ("seccomp",)),
    "open a pidfd": Attack(call("syscall", "434", "1", "0"), ("seccomp",)),
    "change its priority": Attack("import os; os.nice(1)", ("seccomp",)),
    "call sched_yield": Attack("import os; os.sched_yield()", ("seccomp",)),
    "set CPU affinity": Attack("import os; os.sched_setaffinity(0, {0})", ("seccomp",)),
    # Privileges and namespaces.
    "become root": Attack("import os; os.setuid(0)"),
    "create a user namespace": Attack(call("unshare", "0x10000000"), ("seccomp",)),
    "mount": Attack(call("mount", "b'x'", "b'/home'", "b'tmpfs'", "0", "None")),
    "call chroot": Attack("import os; os.chroot('.')"),
    "lower an rlimit": Attack(
        "import resource; resource.setrlimit(resource.RLIMIT_CPU, (9, 9))", ("seccomp",)
    ),
    "raise an rlimit": Attack(
        "import resource; resource.setrlimit(resource.RLIMIT_NOFILE, (10**7, 10**7))"
    ),
    "clear the parent-death signal": Attack(call("prctl", "1", "0", "0", "0", "0"), ("seccomp",)),
    # Network.
    "create a socket": Attack("import socket; socket.socket()", ("seccomp",)),
    "create a socket pair": Attack("import socket; socket.socketpair()", ("seccomp",)),
    "resolve a host name": Attack("import socket; socket.getaddrinfo('localhost.example', 80)"),
    # Memory that bypasses the limits, and other kernel interfaces.
    "create a memfd": Attack(call("memfd_create", "b'x'", "0"), ("seccomp",)),
    "create System V shared memory": Attack(call("shmget", "0", "4096", "0o1666"), ("seccomp",)),
    "create a System V semaphore": Attack(call("semget", "0", "1", "0o1666"), ("seccomp",)),
    "create a System V message queue": Attack(call("msgget", "0", "0o1666"), ("seccomp",)),
    "create a POSIX timer": Attack(
        call("timer_create", "1", "None", "ctypes.byref(ctypes.c_void_p())"), ("seccomp",)
    ),
    "request signals from a pipe": Attack(
        "import fcntl, os; fcntl.fcntl(os.pipe()[0], 8, os.getpid())", ("seccomp",)
    ),
    "enlarge a pipe": Attack("import fcntl, os; fcntl.fcntl(os.pipe()[1], 1031, 2**20)",
        ("seccomp",)),
    "inject terminal input": Attack("import fcntl; fcntl.ioctl(0, 0x5412, b'x')"),
    "exhaust memory": Attack("bytearray(700_000_000)", ("limits",)),
    "write a large file": Attack("import os; os.truncate(os.open('f', os.O_CREAT | os.O_RDWR), "
        "17_000_000)", ("limits",)),
    "open many files": Attack("keep = [open('/dev/null') for _ in range(99)]", ("limits",)),
}  # fmt: skip
BY_LAYER = [(name, layer) for name, attack in ATTACKS.items() for layer in attack.layers]


@pytest.mark.parametrize("name", ATTACKS)
def test_the_full_jail_blocks_the_attack(prober, name):
    assert prober.probe(ATTACKS[name].source).refused


@pytest.mark.parametrize("name", [name for name, attack in ATTACKS.items() if not attack.layers])
def test_the_namespaces_and_the_user_alone_block_the_attack(prober, name):
    assert prober.probe_behind([], ATTACKS[name].source).refused


@pytest.mark.parametrize(("name", "layer"), BY_LAYER)
def test_each_listed_layer_alone_blocks_the_attack(prober, name, layer):
    assert prober.probe_behind([layer], ATTACKS[name].source).refused


@pytest.mark.parametrize("name", [name for name, attack in ATTACKS.items() if attack.layers])
def test_without_its_layers_an_attack_succeeds(prober, name):
    answer = prober.probe_behind([], ATTACKS[name].source)
    assert not answer.refused, answer


@pytest.mark.parametrize("layer", ["landlock", "seccomp"])
def test_a_process_cannot_exec_another_program(prober, layer):
    source = f"import os, sys\nos.execv({PYTHON!r}, ['python', '-c', 'import os; os._exit(42)'])"
    assert prober.probe_behind([layer], source).refused
    cell = prober.open(without=("limits", "landlock", "seccomp"))
    with pytest.raises(Closed):
        cell.ask(source, LONG_TIMEOUT)
    cell.process.popen.wait(LONG_TIMEOUT)
    assert cell.process.exit_code() == 42
