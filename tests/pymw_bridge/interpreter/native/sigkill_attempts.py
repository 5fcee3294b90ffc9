"""Code snippets with which a process tries to get SIGKILL, to look as if killed from outside.

Each snippet can use `library` (the C library) and the `time` module.
"""

from __future__ import annotations

SIGKILL_BY = {
    "POSIX timer": """
class Event(ctypes.Structure):
    _fields_ = [("v", ctypes.c_void_p), ("n", ctypes.c_int), ("k", ctypes.c_int),
                ("rest", ctypes.c_char * 48)]
timer = ctypes.c_void_p()
library.timer_create(1, ctypes.byref(Event(None, 9, 0, b"")), ctypes.byref(timer))
library.timer_settime(timer, 0, (ctypes.c_long * 4)(0, 0, 0, 1), None)
""",
    "pipe I/O signal": """
import fcntl, os
reader, writer = os.pipe()
for command, value in ((8, os.getpid()), (10, 9), (4, os.O_ASYNC | os.O_NONBLOCK)):
    try: fcntl.fcntl(reader, command, value)
    except OSError: pass
os.write(writer, b"x")
""",
    "CPU rlimit": """
library.syscall({"x86_64": 160}.get(os.uname().machine, 164), 0, (ctypes.c_ulong * 2)(0, 0))
until = time.process_time() + 1.2
while time.process_time() < until: pass
""",
    "raise()": "library.raise_(9) if hasattr(library, 'raise_') else getattr(library, 'raise')(9)",
}
