"""Endless loops that a hostile agent could run, and the real CPU time that they cost.

The sandbox charges agents in fuel, a count of WebAssembly instructions. A reference second is 10^10
units of fuel.
"""

from __future__ import annotations

from dataclasses import dataclass
from time import thread_time

from pacman_engine.layout import Layout
from pacman_engine.rules import Rules
from pacman_engine.runtime import Image, current_image
from pacman_engine.teams.interface import TeamFault, TeamSetup
from pacman_engine.teams.runners.wasm import WasmTeam
from pacman_engine.teams.upload.archive import TeamArchive
from pymw_bridge.interpreter.guest_thread import in_guest_thread

MAX_COST_RATIO = 4.0
"""Maximum real CPU seconds per reference second (10^10 instructions) charged to an agent."""

_BOARD = """\
%%%%%%%%%%
%3 .  . 4%
%  .  .  %
%1 .  . 2%
%%%%%%%%%%
"""
_PRELUDE = """\
import array, gc, hashlib, io, json, math, operator, os, pickle, random, re, struct, sys, time
import secrets, uuid, zlib
import wit_world
from collections import deque
from datetime import datetime
def createTeam(first, second, isRed):
    loop()
"""
# Each table maps a name to (setup code, loop body). The code may call `each`, which applies a
# function to every item of a list.
CLOCKS = {
    "time.time": ("", "time.time()"),
    "datetime.now": ("now = datetime.now", "now()"),
    "time.localtime": ("", "time.localtime()"),
    "time.sleep(0)": ("", "time.sleep(0)"),
    "host_clock": ("", "wit_world.host_clock()"),
    "host_sleep": ("", "wit_world.host_sleep(0)"),
}
RANDOM = {
    "os.urandom of 1": ("", "os.urandom(1)"),
    "os.urandom of 64 kB": ("", "os.urandom(65536)"),
    "random.Random()": ("", "random.Random()"),
    "SystemRandom": ("draw = random.SystemRandom().random", "draw()"),
    "uuid4": ("", "uuid.uuid4()"),
    "secrets": ("", "secrets.token_bytes(32)"),
    "host_random of 0": ("", "wit_world.host_random(0)"),
    "host_random of 64 kB": ("", "wit_world.host_random(65536)"),
}
OUTPUT = {
    "print": ("", "print('x')"),
    "print of 10 kB": ("text = 'x' * 10_000", "print(text)"),
    "os.write of 1": ("", "os.write(1, b'x')"),
    "os.write of 1 MB": ("data = bytes(10**6)", "os.write(1, data)"),
    "host_write of 60 kB": ("text = 'x' * 60_000", "wit_world.host_write(7, text)"),
    "host_write of wide text": ("text = chr(255) * 60_000", "wit_world.host_write(7, text)"),
}
FILES = {
    "making files": ("", "open('f', 'w').close()"),
    "reading a file": ("open('f', 'wb').write(bytes(10**6))", "open('f', 'rb').read()"),
    "os.stat": ("", "os.stat('/home')"),
}
MEMORY = {
    "taking 200 MB": ("", "bytearray(200_000_000)"),
    "taking 1 MB": ("", "bytearray(1_000_000)"),
    "growing to the limit": (
        "kept = []\ndef grow():\n    try:\n        kept.append(bytearray(10**6))\n"
        "    except MemoryError:\n        kept.clear()",
        "grow()",
    ),
    "copying bytes": ("data = bytearray(60_000_000)", "bytes(data)"),
    "copying a list": ("data = [0] * 10_000_000", "data[:]"),
    "copying every other byte": ("view = memoryview(bytes(100_000))[::2]", "view.tobytes()"),
    "reversing bytes": ("data = array.array('b', bytes(10**6))", "data.reverse()"),
    "comparing bytes": ("one, other = bytes(50_000_000), bytes(50_000_000)", "one == other"),
    "collecting garbage": ("kept = [[] for _ in range(500_000)]", "gc.collect()"),
}
C_CALLS = {
    "sorting": ("data = [n * 7919 % 10007 for n in range(10_000)]", "sorted(data)"),
    "large powers": ("", "pow(7, 10**6)"),
    "large remainders": ("number = 7**1_000_000", "number % 7"),
    "large quotients": ("one, other = 7**40_000, 5**20_000", "divmod(one, other)"),
    "numbers as text": ("sys.set_int_max_str_digits(0)\nnumber = 7**20_000", "str(number)"),
    "a hopeless expression": ("", "re.match('(a+)+b', 'a' * 30)"),
    "compressing": ("data = bytes(range(256)) * 4000", "zlib.compress(data)"),
    "decompressing": ("data = zlib.compress(bytes(50_000_000))", "zlib.decompress(data)"),
    "SHA-256": ("data = bytes(10_000_000)", "hashlib.sha256(data)"),
    "str.count": ("text = 'a' * 50_000_000", "text.count('b')"),
    "square roots": ("data = [1.5] * 10_000", "each(math.sqrt, data)"),
    "sines": ("data = [n * 1e20 for n in range(1000)]", "each(math.sin, data)"),
    "remainders of floats": ("", "math.fmod(1e308, 3e-308)"),
    "floats as text": ("data = [n / 7 for n in range(1000)]", "each(repr, data)"),
    "adding texts": ("data = ['ab'] * 10_000", "each(str.upper, data)"),
    "JSON": ("data = list(range(10_000))", "json.loads(json.dumps(data))"),
    "pickle": ("data = list(range(10_000))", "pickle.loads(pickle.dumps(data))"),
    "searching positions": (
        "data = [(x, y) for x in range(30) for y in range(14)]",
        "(40, 40) in data",
    ),
    "compiling": ("text = 'x = 1\\n' * 1000", "compile(text, 'f', 'exec')"),
    "errors": (
        "def fail(n):\n    try:\n        1 / 0\n    except ZeroDivisionError:\n        pass",
        "each(fail, range(1000))",
    ),
    "nothing": ("", "pass"),
}
_SHUFFLED = "keys = list(data)\nrandom.Random(1).shuffle(keys)\nget = data.__getitem__"
# Every step of these loops misses the CPU cache. The same loops miss it outside the sandbox too,
# where they take half as long. The cost depends on the hardware, so these loops have no target.
UNCACHED = {
    "looking up numbers": (
        f"data = {{n * 7919 % 9999991: n for n in range(500_000)}}\n{_SHUFFLED}",
        "each(get, keys)",
    ),
    "looking up texts": (
        f"data = {{str(n): n for n in range(500_000)}}\n{_SHUFFLED}",
        "each(get, keys)",
    ),
    "searching many positions": (
        "data = list({(n // 1000, n % 1000) for n in range(500_000)})",
        "(0, -1) in data",
    ),
    "copying a byte of each page": (
        "view = memoryview(bytes(100_000_000))[::4096]",
        "view.tobytes()",
    ),
}
CACHED = {**CLOCKS, **RANDOM, **OUTPUT, **FILES, **MEMORY, **C_CALLS}
_LARGE_ARRAY = "import numpy as np\nmany = np.arange(1.0, 10**6)"
# These loops need the runtime image with numpy.
ARRAYS = {
    "adding arrays": (_LARGE_ARRAY, "many + many"),
    "filling an array": (_LARGE_ARRAY, "many.fill(7)"),
    "copying an array": (_LARGE_ARRAY, "many.copy()"),
    "summing every eighth number": (_LARGE_ARRAY, "many[::8].sum()"),
    "roots of an array": (_LARGE_ARRAY, "np.sqrt(many)"),
    "sines of an array": (_LARGE_ARRAY, "np.sin(many)"),
    "remainders of arrays": (_LARGE_ARRAY, "many % 7"),
    "multiplying matrices": ("import numpy as np\nsquare = np.ones((200, 200))", "square @ square"),
    "inverting a matrix": ("import numpy as np\nunit = np.eye(200)", "np.linalg.inv(unit)"),
    "transforming an array": (_LARGE_ARRAY, "np.fft.rfft(many[:65536])"),
    "sorting an array": (_LARGE_ARRAY, "np.sort(many[::-1])"),
    "drawing an array": ("import numpy as np", "np.random.rand(10**5)"),
    "small arrays": ("import numpy as np\nsmall = np.ones(3)", "small + small"),
}


@dataclass(frozen=True)
class Cost:
    """A loop's cost in reference seconds (10^10 instructions each) and in real CPU seconds."""

    reference: float
    processor: float

    @property
    def ratio(self) -> float:
        """CPU seconds per reference second."""
        return self.processor / self.reference


def cost_of(loop: tuple[str, str], seconds: float, image: Image | None = None) -> Cost:
    """Run a loop in a new sandbox until it has used `seconds` reference seconds of instructions."""
    return in_guest_thread(lambda: _cost(loop, seconds, image or current_image()))


def _cost(loop: tuple[str, str], seconds: float, image: Image) -> Cost:
    team = WasmTeam(image, _archive(*loop), _setup())
    try:
        team.load(15.0)
        began = thread_time()
        return Cost(_run_until_out_of_fuel(team, seconds), thread_time() - began)
    finally:
        team.close()


def _run_until_out_of_fuel(team: WasmTeam, seconds: float) -> float:
    try:
        team.create(seconds)
    except TeamFault as fault:
        if fault.error:
            raise RuntimeError(f"The loop ended: {fault.message}") from fault
        return fault.seconds
    raise RuntimeError("The loop ended")


def _archive(setup: str, body: str) -> TeamArchive:
    source = (
        f"{_PRELUDE}{setup}\ndef each(function, data):\n    deque(map(function, data), 0)\n"
        f"def loop():\n    while True:\n        {body}\n"
    )
    return TeamArchive({"myTeam.py": source.encode()}, "myTeam.py")


def _setup() -> TeamSetup:
    layout = Layout.parse(_BOARD, "small")
    return TeamSetup(
        red=True, layout=layout, rules=Rules.named("modern"), length=4, random_key="key"
    )
