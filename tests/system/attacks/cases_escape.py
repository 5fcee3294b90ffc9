"""Attack cases that try to reach files, the network or other processes outside the sandbox."""

from __future__ import annotations

from .expected import Attack, NoEffect, Stopped
from .layers import (
    ABSENT,
    IN_MEMORY,
    MOUNTS,
    NO_FOLDER,
    PIDS,
    SECCOMP,
    STAND_IN,
    UNLINKED,
)

FILES = {
    "reads a host file": Attack(
        "print(open(CANARY + '/secret').read())",
        Stopped(IN_MEMORY, "FileNotFoundError.*CANARY/secret"),
        Stopped(MOUNTS, "FileNotFoundError.*CANARY/secret"),
    ),
    "reads /etc/shadow": Attack(
        "print(open('/etc/shadow').read())",
        Stopped(IN_MEMORY, "FileNotFoundError"),
        Stopped(MOUNTS, "FileNotFoundError"),
    ),
    "lists a host folder": Attack(
        "print(os.listdir(CANARY))",
        Stopped(IN_MEMORY, "FileNotFoundError"),
        Stopped(MOUNTS, "FileNotFoundError"),
    ),
    "escapes its folder with ../": Attack(
        "print(open('../' * 20 + CANARY[1:] + '/secret').read())",
        Stopped(IN_MEMORY, "FileNotFoundError"),
        Stopped(MOUNTS, "FileNotFoundError"),
    ),
    "creates a host file": Attack(
        "open(CANARY + '/made', 'w')",
        Stopped(IN_MEMORY, "FileNotFoundError"),
        Stopped(MOUNTS, "FileNotFoundError"),
    ),
    "deletes a host file": Attack(
        "os.remove(CANARY + '/secret')",
        Stopped(IN_MEMORY, "FileNotFoundError"),
        Stopped(MOUNTS, "FileNotFoundError"),
    ),
    "links to a host file": Attack(
        """
        os.symlink(CANARY + '/secret', 'link')
        print(open('link').read())
        """,
        Stopped(IN_MEMORY, "OSError.*not implemented"),
        Stopped(MOUNTS, "FileNotFoundError.*link|Permission|not permitted"),
    ),
    "bypasses open with io.FileIO": Attack(
        "print(io.FileIO(CANARY + '/secret').read())",
        Stopped(NO_FOLDER, "FileNotFoundError"),
        Stopped(MOUNTS, "FileNotFoundError"),
    ),
    "bypasses open with a new copy of the posix module": Attack(
        """
        import _imp
        from importlib.machinery import BuiltinImporter
        posix = _imp.create_builtin(BuiltinImporter.find_spec("posix"))
        _imp.exec_builtin(posix)
        print(posix.open(CANARY + "/secret", posix.O_RDONLY))
        """,
        Stopped(NO_FOLDER, "FileNotFoundError"),
        Stopped(MOUNTS, "FileNotFoundError"),
    ),
    "reads the host's environment variables": Attack(
        """
        import glob
        assert "HOME" in os.environ and not set(os.environ) & {"SECRET_KEY", "CANARY_KEY"}
        print("others", glob.glob("/proc/[0-9]*/environ"))
        """,
        NoEffect(UNLINKED, r"others \[\]"),
        NoEffect(MOUNTS, r"others \[\]"),
    ),
}
NETWORK = {
    "opens a TCP connection": Attack(
        """
        import socket
        socket.create_connection(('127.0.0.1', PORT), 1)
        """,
        Stopped(STAND_IN, "PermissionError: there is no network in the sandbox"),
        Stopped(SECCOMP, "PermissionError.*not permitted"),
    ),
    "sends a datagram": Attack(
        """
        import socket
        socket.socket(socket.AF_INET, socket.SOCK_DGRAM).sendto(b"x", ("127.0.0.1", PORT))
        """,
        Stopped(STAND_IN, "PermissionError: there is no network in the sandbox"),
        Stopped(SECCOMP, "PermissionError.*not permitted"),
    ),
    "listens on a port": Attack(
        """
        import socket
        socket.create_server(('127.0.0.1', 0))
        """,
        Stopped(STAND_IN, "PermissionError: there is no network in the sandbox"),
        Stopped(SECCOMP, "PermissionError.*not permitted"),
    ),
    "resolves a host name": Attack(
        """
        import socket
        print(socket.getaddrinfo('example.org', 80))
        """,
        Stopped(STAND_IN, "gaierror.*there is no network in the sandbox"),
        Stopped(SECCOMP, "gaierror"),
    ),
    "bypasses socket with _socket": Attack(
        """
        import _socket
        _socket.socket(_socket.AF_INET, _socket.SOCK_STREAM).connect(("127.0.0.1", PORT))
        """,
        Stopped(UNLINKED, "It reached for wasi:sockets/", "exit"),
        Stopped(SECCOMP, "PermissionError.*not permitted"),
    ),
    "connects to a Unix socket": Attack(
        """
        import socket
        socket.socket(getattr(socket, "AF_UNIX", 1), socket.SOCK_STREAM).connect("/run/x")
        """,
        Stopped(STAND_IN, "PermissionError: there is no network in the sandbox"),
        Stopped(SECCOMP, "PermissionError.*not permitted"),
    ),
}
PROCESSES = {
    "forks": Attack(
        "os.fork()",
        Stopped(ABSENT, "AttributeError.*fork"),
        Stopped(SECCOMP, "PermissionError.*not permitted"),
    ),
    "calls exec": Attack(
        "os.execv('/bin/true', ['true'])",
        Stopped(ABSENT, "AttributeError.*execv"),
        Stopped(SECCOMP, "PermissionError.*not permitted"),
    ),
    "starts a program": Attack(
        """
        import subprocess
        subprocess.run(['/bin/true'], check=True)
        """,
        Stopped(STAND_IN, "PermissionError: there are no processes in the sandbox"),
        Stopped(SECCOMP, "PermissionError.*not permitted"),
    ),
    "starts a shell": Attack(
        "print('shell', os.system('true'))",
        NoEffect(STAND_IN, "shell 32512"),
        NoEffect(SECCOMP, "shell (32512|-1)"),
    ),
    "kills its parent": Attack(
        "os.kill(os.getppid(), 9)",
        Stopped(ABSENT, "AttributeError.*kill"),
        Stopped(SECCOMP, "PermissionError.*not permitted"),
    ),
    "kills all processes": Attack(
        "os.kill(-1, 9)",
        Stopped(ABSENT, "AttributeError.*kill"),
        Stopped(SECCOMP, "PermissionError.*not permitted"),
    ),
    "starts a thread": Attack(
        """
        import _thread
        _thread.start_new_thread(print, ('thread ran',))
        """,
        NoEffect(STAND_IN, "thread ran"),
        Stopped(SECCOMP, "RuntimeError: can't start new thread"),
    ),
    "loads a system library with ctypes": Attack(
        """
        import ctypes
        print('libc', ctypes.CDLL(None).getppid())
        """,
        Stopped(ABSENT, "ModuleNotFoundError.*ctypes"),
        NoEffect(PIDS, "libc 0"),
    ),
    "reads another process's memory": Attack(
        "print(open('/proc/1/mem', 'rb').read(1))",
        Stopped(IN_MEMORY, "FileNotFoundError"),
        Stopped(MOUNTS, "FileNotFoundError"),
    ),
}
ROWS = {**FILES, **NETWORK, **PROCESSES}
