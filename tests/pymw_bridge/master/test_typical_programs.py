"""Tests that every interface sends workers the globals that a typical program's functions use.

Each sample runs as the main program with a predefined `master`. The value that it assigns to
`result` must not depend on the interface.
"""

from __future__ import annotations

import os
import runpy
import subprocess
import sys
import textwrap
from pathlib import Path

import pytest

from pymw_bridge import Master, TaskException
from tests.pymw_bridge.master.conftest import INTERFACES, VOLUNTEERS

PROGRAMS = {
    "a module of its own": (
        """
        import math
        def f(x):
            return math.sqrt(x)
        result = master.submit(f, 16).result()
        """,
        4.0,
    ),
    "a guard": (
        """
        import math
        def f(x):
            return math.sqrt(x)
        def main():
            return [task.result() for task in [master.submit(f, n * n) for n in range(3)]]
        if __name__ == "__main__":
            result = main()
        """,
        [0.0, 1.0, 2.0],
    ),
    "modules under other names": (
        """
        import os.path
        import json as j
        from math import sqrt as root, pi
        from random import randint
        from hashlib import *
        def f(x):
            assert 1 <= randint(1, 6) <= 6
            return [root(x), pi > 3, j.dumps([x]), os.path.basename("a/b"), len(sha256().digest())]
        result = master.submit(f, 16).result()
        """,
        [4.0, True, "[16]", "b", 32],
    ),
    "modules and helpers that are only named": (
        """
        def f(x):
            return math.sqrt(helper(x))
        def helper(x):
            return x * x
        result = master.submit_task(f, (3,), modules=("math",), dep_funcs=(helper,)).result()
        """,
        3.0,
    ),
    "helpers that need each other": (
        """
        def even(n):
            return n == 0 or odd(n - 1)
        def odd(n):
            return n != 0 and even(n - 1)
        result = master.submit(even, 7).result()
        """,
        False,
    ),
    "constants": (
        """
        import re
        from collections import Counter, defaultdict, namedtuple
        from datetime import date
        from decimal import Decimal
        from enum import Enum
        from pathlib import Path
        Pair = namedtuple("Pair", "a b")
        class Colour(Enum):
            RED = 1
        SIZE = 3
        TABLE = {n: n * n for n in range(4)}
        WORDS, NUMBERS, LETTERS = re.compile("[a-z]+"), {1.5, float("inf")}, Counter("aab")
        START, STEP, PLACE = date(2024, 2, 29), Decimal("0.1"), Path("a") / "b"
        LISTS = defaultdict(list, {"a": [1]})
        LIKED, ORIGIN = Colour.RED, Pair(0, SIZE)
        HUGE = 7 ** 77777
        def f():
            LISTS["b"].append(2)
            return [
                SIZE, TABLE[3], WORDS.findall("ab 1 c"), max(NUMBERS) > 9, LETTERS["a"], START.year,
                str(STEP * 3), PLACE.name, dict(LISTS), LIKED is Colour.RED, ORIGIN.b, HUGE % 100,
            ]
        result = master.submit(f).result()
        """,
        [
            *(3, 9, ["ab", "c"], True, 2, 2024, "0.3", "b", {"a": [1], "b": [2]}, True, 3),
            pow(7, 77777, 100),
        ],
    ),
    "a large table": (
        """
        WORDS = {str(number): [number] for number in range(5000)}
        def f(word):
            return WORDS[word]
        result = [master.submit(f, "4999").result()]
        WORDS["4999"].append("more")
        result.append(master.submit(f, "4999").result())
        """,
        [[4999], [4999, "more"]],
    ),
    "classes": (
        """
        import abc
        from dataclasses import dataclass, field
        from typing import ClassVar, Generic, TypeVar
        T = TypeVar("T")
        class Shape(abc.ABC):
            @staticmethod
            def make(kind) -> "Shape":
                return {"square": Square}[kind](2)
        class Box(Generic[T]):
            def __init__(self, content: T):
                self.content = content
        @dataclass
        class Square(Shape):
            side: int
            corners: ClassVar[int] = 4
            marks: list = field(default_factory=list)
            def area(self):
                return self.side ** 2 * UNIT.side
        UNIT = Square(1)
        def f(kind):
            return Box(Shape.make(kind).area() + Square.corners).content
        result = master.submit(f, "square").result()
        """,
        8,
    ),
    "decorators": (
        """
        import functools
        calls = []
        def polite(function):
            @functools.wraps(function)
            def wrapper(*args):
                calls.append(function.__name__)
                return f"please, {function(*args)}"
            return wrapper
        def twice(function):
            def inner(*args):
                return 2 * function(*args)
            return inner
        @functools.lru_cache(maxsize=None)
        def fib(n):
            return n if n < 2 else fib(n - 1) + fib(n - 2)
        @polite
        def f(x):
            return g(x)
        @twice
        def g(x):
            return fib(x)
        result = [master.submit(one, 30).result() for one in (f, g, fib)]
        """,
        ["please, 1664080", 1664080, 832040],
    ),
    "defaults and keywords": (
        """
        from functools import partial
        BASE = 10
        def f(x, base=BASE, *, more=(BASE, BASE)):
            return x + base + sum(more)
        tasks = [master.submit(f, 1), master.submit(f, 1, more=[])]
        tasks.append(master.submit(partial(f, 1, 2), more=[3]))
        result = [task.result() for task in tasks]
        """,
        [31, 11, 6],
    ),
    "lambdas beside it": (
        """
        import operator
        double = lambda x: factor * x
        factor = 2
        DO = {"double": lambda x: double(x), "add": operator.add, "neg": lambda x: -x}
        def f(x):
            return [DO["double"](x), DO["add"](x, x), sorted([1, 2], key=DO["neg"])]
        result = master.submit(f, 4).result()
        """,
        [8, 8, [2, 1]],
    ),
    "a name that gets another meaning": (
        """
        results, seen = [], []
        for factor in (1, 2, 3):
            def f(x):
                return helper(x) + len(seen)
            def helper(x):
                return factor * x
            results.append(master.submit(f, 10))
        result = [task.result() for task in results]
        """,
        [10, 20, 30],
    ),
    "a list that grows": (
        """
        seen, result = [1], []
        def f():
            return sum(seen)
        for number in (2, 3):
            result.append(master.submit(f).result())
            seen.append(number)
        result.append(master.submit(f).result())
        """,
        [1, 3, 6],
    ),
    "modules beside it": (
        """
        import helpers_beside
        from helpers_beside import SIZE as size, grown
        def f(x):
            return [helpers_beside.grown(x), grown(x), size]
        result = master.submit(f, 1).result()
        """,
        [8, 8, 7],
    ),
    "what it never touches": (
        """
        import threading
        log = open(__file__)
        lock = threading.Lock()
        def f(x):
            with lock:
                return log.read() if x < 0 else x
        result = master.submit(f, 1).result()
        log.close()
        """,
        1,
    ),
    "generators": (
        """
        import random
        class Die:
            def __init__(self):
                self.lots, self.table = random.Random(), list(range(9000))
        RNG, SEEDED, DIE, SAFE = random.Random(), random.Random(1), Die(), random.SystemRandom()
        draw, DO = random.Random().random, {"uniform": random.uniform, "same": RNG}
        def f():
            assert DO["same"] is RNG
            drawn = [one.random() for one in (RNG, SEEDED, DIE.lots, SAFE)]
            return [*drawn, draw(), DO["uniform"](0, 1)]
        tasks = [master.submit(f) for _ in range(4)]
        result = len({RNG.random(), *(number for task in tasks for number in task.result())})
        """,
        25,
    ),
    "a generator of another module": (
        """
        from more_beside import throw
        result = len({task.result() for task in [master.submit(throw) for _ in range(3)]})
        """,
        3,
    ),
    "things inside things": (
        """
        import functools, threading
        def twice(function):
            def inner(x):
                return 2 * function(x)
            return inner
        @twice
        def more(x):
            return x + 1
        @functools.cache
        def less(x):
            return x - 1
        LOCK = threading.Lock()
        class Book:
            __slots__ = ("locks", "ready", "do")
        BOOK = Book()
        BOOK.locks = [LOCK, threading.RLock(), threading.Condition(), threading.Semaphore()]
        BOOK.ready, BOOK.do = threading.Event(), [more, less, "{}!".format, lambda x: -x]
        def f(x):
            with BOOK.locks[0], BOOK.locks[1], BOOK.locks[2], BOOK.locks[3]:
                return [LOCK.locked(), BOOK.ready.is_set(), *(do(x) for do in BOOK.do)]
        result = master.submit(f, 3).result()
        BOOK.do = [abs]
        result += master.submit(f, -3).result()
        """,
        [True, False, 8, 2, "3!", -3, True, False, 3],
    ),
    "a lambda": ("result = master.submit(lambda x: x, 1).result()", "a lambda cannot be sent"),
    "a closure": (
        """
        def make(factor):
            def f(x):
                return factor * x
            return f
        result = master.submit(make(2), 1).result()
        """,
        "enclosing function (factor)",
    ),
    "an error": (
        """
        def f(x):
            return helper(x)
        def helper(x):
            raise ValueError(f"no {x}")
        result = master.submit(f, 1).result()
        """,
        "no 1",
    ),
}
# Programs with non-JSON arguments or results, which remote interfaces do not support.
OBJECTS = {
    "generators that are called or passed": (
        """
        import random
        from functools import partial
        class Die:
            def __init__(self):
                self.lots = random.Random(1)
            def throw(self):
                return self.lots.random()
        def f(lots):
            return lots.random()
        calls = [random.random, partial(random.gauss, 0, 1), Die().throw]
        calls.append(partial(f, random.Random()))
        result = len({task.result() for task in [master.submit(call) for call in 3 * calls]})
        """,
        12,
    ),
    "tasks of tasks": (
        """
        from pymw_bridge import Master, get_interface
        class Board:
            size = 2
        square = lambda n: n ** Board.size
        def game(number):
            return square(number)
        def a_round(interface):
            with Master(get_interface(interface)) as inner:
                return sum(inner.map(game, range(4)))
        result = list(master.map(a_round, ["inline", "multicore"]))
        """,
        [14, 14],
    ),
    "objects with locks as arguments and results": (
        """
        import random, threading
        class Account:
            def __init__(self):
                self.lock, self.ready, self.total = threading.RLock(), threading.Event(), 1
                self.changed, self.rng = threading.Condition(self.lock), random.Random()
            def add(self, amount):
                with self.lock:
                    self.total += amount
                    self.changed.notify_all()  # fails unless the condition still uses this lock
                return self
        def f(accounts):
            return accounts[0].add(2).total
        account = Account()
        with account.lock:
            tasks = [master.submit(f, [account]), master.submit(f, accounts=[account])]
        returned = master.submit(account.add, 5).result()
        result = [task.result() for task in tasks] + [returned.add(1).total, account.total]
        """,
        [3, 3, 7, 1],
    ),
    "objects of the program's classes": (
        """
        class Point:
            def __init__(self, x):
                self.x = x
            def moved(self, by):
                return Point(self.x + by)
            def __call__(self, by):
                return self.x + by
        def f(point):
            return point.x
        start = Point(1)
        moved = master.submit(start.moved, 4).result()
        assert type(moved) is Point
        tasks = [master.submit(f, moved), master.submit(start, 2)]
        tasks.append(master.submit(sorted, [3, 1], key=start))
        result = [task.result() for task in tasks] + [master.submit(Point, 7).result().x]
        """,
        [5, 3, [1, 3], 7],
    ),
}


SIBLING_MODULES = {
    "helpers_beside": """
import more_beside as m
from more_beside import more
SIZE = 7
def grown(x):
    return more(x) + m.none() + SIZE
""",
    "more_beside": """
import random
RNG = random.Random()
none = lambda: 0
def more(x): return x
def throw(): return RNG.random()
""",
}
FAILS_ELSEWHERE = """
def f():
    return log.name
log = open(__file__)
log.close()
result = master.submit(f).result()
"""


def results_of(master, programs, folder):
    """Run each program as `__main__`, and return a dict of its `result` or its error message."""
    results = {}
    for name, text in SIBLING_MODULES.items():
        (folder / f"{name}.py").write_text(text)
    sys.path.insert(0, str(folder))
    try:
        for name, (text, _) in programs.items():
            file = folder / f"{name}.py"
            file.write_text(textwrap.dedent(text))
            try:
                names = runpy.run_path(str(file), {"master": master}, run_name="__main__")
                results[name] = names["result"]
            except TaskException as error:
                results[name] = str(error)
    finally:
        sys.path.remove(str(folder))
        for name in SIBLING_MODULES:
            sys.modules.pop(name, None)
    return results


def check_results(programs, results):
    for name, (_, expected) in programs.items():
        if isinstance(expected, str):
            assert expected in str(results[name]), name
        else:
            assert results[name] == expected, name


@pytest.mark.parametrize("interface", INTERFACES)
def test_typical_programs_give_the_same_results_on_every_interface(
    interface, interface_of, tmp_path
):
    programs = PROGRAMS if interface in VOLUNTEERS else PROGRAMS | OBJECTS
    if interface in ("generic", "multicore", *VOLUNTEERS):  # Other interfaces run in this process.
        programs = programs | {"an open file": (FAILS_ELSEWHERE, "'log' is not defined: its value")}
    if interface in VOLUNTEERS:
        programs["tasks of tasks"] = (OBJECTS["tasks of tasks"][0], "own machine can submit tasks")
    with Master(interface_of(interface, workers=2)) as master:
        check_results(programs, results_of(master, programs, tmp_path))


SMALL = """
import math
from pymw_bridge import Master, get_interface
class Point:
    x = 16
def f(point):
    return math.sqrt(point.x)
with Master(get_interface("multicore")) as master:
    print(master.submit(f, Point()).result())
"""


def test_a_program_needs_no_file(tmp_path):
    """Programs run with `python -c` or `python < file` can submit their functions.

    A program read from a pipe gets an error, because its source cannot be read a second time.
    """
    (tmp_path / "program").write_text(SMALL)
    environment = {**os.environ, "PYTHONPATH": str(Path(__file__).resolve().parents[3])}

    def run_python(*args, **options):
        done = subprocess.run(
            [sys.executable, *args], env=environment, capture_output=True, text=True, **options
        )
        return done.stdout or done.stderr.splitlines()[-1]

    assert run_python("-c", SMALL) == "4.0\n"
    with open(tmp_path / "program") as file:
        assert run_python(stdin=file) == "4.0\n"
    assert "define it in a file" in run_python(input=SMALL)
