"""Generators of random numbers: copies would draw the same, so each task gets a stream of its own.

A stream follows from the generator's state and from how many tasks got that state before. So a
program that seeds its generators has the same results in each run, on any number of workers.
"""

from __future__ import annotations

import copy
import hashlib
import io
import pickle
import random
import sys
import threading
from functools import cache
from typing import Any

from pymw_bridge.child.locks import LockPickler

__all__ = [
    "AS_IT_IS",
    "generators_in",
    "is_generator",
    "is_table",
    "just_seeded",
    "next_seed",
    "pickled_with_streams",
    "reseed",
]

AS_IT_IS = 0
"""The seed of a generator that is to go on where it was."""
_REMEMBERED = 4096
_WORDS, _WORD = 624, 1 << 32  # the state of a Mersenne Twister
_TYPED = 1 << 96  # the seeds that numpy takes from the system have 128 bits

_lock = threading.Lock()
_sent: dict[int, tuple[Any, bytes, int]] = {}  # by id: generator, its last state, tasks that got it


def is_generator(value: Any) -> bool:
    """Whether it is one of the standard library or of numpy that has a state."""
    if isinstance(value, random.Random):
        return not isinstance(value, random.SystemRandom)
    numpy = sys.modules.get("numpy.random")
    kinds = (numpy.Generator, numpy.RandomState, numpy.BitGenerator) if numpy else ()
    return isinstance(value, kinds)


def is_table(value: Any) -> bool:
    """Whether these are streams that the program has made for its tasks itself."""
    parts = list(value.values()) if type(value) is dict else value
    several = type(parts) in (list, tuple) and len(parts) > 1
    return several and all(is_generator(part) and just_seeded(part) for part in parts)


def next_seed(generator: Any, *, given: bool = False) -> int:
    """The seed of one more task's stream.

    The first task gets the generator as it is if it was just seeded, or `given` as an argument.
    """
    state = hashlib.sha256(pickle.dumps(_state(generator), 4)).digest()
    with _lock:
        known, before, count = _sent.pop(id(generator), (None, state, 0))
        count = count if before == state else 0
        _sent[id(generator)] = (generator, state, count + 1)
        if len(_sent) > _REMEMBERED:
            del _sent[next(iter(_sent))]
    if not count and ((given and known is None) or just_seeded(generator)):
        return AS_IT_IS
    return int.from_bytes(hashlib.sha256(b"%b%d" % (state, count)).digest())


def reseed(generator: Any, seed: int | None) -> None:
    """Begin another stream; None: any. This travels as text, so it needs nothing around it."""
    if hasattr(generator, "getrandbits"):
        generator.seed(seed)
        generator.random()  # or tasks of this task would take it for the program's own seed
        return
    bits = getattr(generator, "_bit_generator", generator)
    bits.__init__(seed)
    if bits is not generator:
        generator.__init__(bits)


def just_seeded(generator: Any) -> bool:
    """Whether the program gave it a seed, and nothing was drawn since."""
    if isinstance(generator, random.Random):
        *words, place = random.Random.getstate(generator)[1]
        return place == _WORDS and _has_short_seed(words)
    bits = getattr(generator, "_bit_generator", generator)
    seeds = bits._seed_seq
    if seeds is None:  # `RandomState(seed)`, or a key
        return bool(bits.state["state"].get("pos", _WORDS) == _WORDS)
    chosen = seeds.spawn_key or not isinstance(seeds.entropy, int) or seeds.entropy < _TYPED
    return bool(chosen) and repr(type(bits)(seeds).state) == repr(bits.state)


def _state(generator: Any) -> Any:
    if isinstance(generator, random.Random):
        return generator.getstate()
    return getattr(generator, "_bit_generator", generator).state


def _has_short_seed(words: list[int]) -> bool:
    """Undo the two rounds in which the Twister mixes in a seed, which it repeats to fill its state.

    A seed from the system is as long as the state, so none of its words comes again.
    """
    base = _unseeded()
    first = {
        i: ((words[i] + i) ^ _spread(words[i - 1], 1566083941)) % _WORD for i in range(3, _WORDS)
    }
    seed = [
        (first[i] - (base[i] ^ _spread(first[i - 1], 1664525))) % _WORD for i in range(4, _WORDS)
    ]
    return len(set(seed)) <= _WORDS // 2


@cache
def _unseeded() -> list[int]:
    words = [19650218]
    for i in range(1, _WORDS):
        words.append((_spread(words[-1], 1812433253) + i) % _WORD)
    return words


def _spread(word: int, factor: int) -> int:
    return (word ^ word >> 30) * factor


def generators_in(content: Any) -> list[Any]:
    """Those in something that can be pickled."""
    finder = _Finder()
    finder.dump(content)
    return finder.found


class _Finder(LockPickler):
    def __init__(self) -> None:
        super().__init__(io.BytesIO())
        self.found: list[Any] = []

    def reducer_override(self, thing: Any) -> Any:
        if not is_generator(thing):
            return super().reducer_override(thing)
        self.found.append(thing)
        return (int, ())  # numpy's have another inside


def pickled_with_streams(content: Any, called: Any) -> bytes:
    """The pickle of a task's input. `called` is the object whose method the task is, if any.

    What was just seeded and is passed as an argument stays as it is: tasks may be meant to meet
    the same numbers.
    """
    file = io.BytesIO()
    _Streams(file, called).dump(content)
    return file.getvalue()


class _Streams(LockPickler):
    def __init__(self, file: io.BytesIO, called: Any) -> None:
        super().__init__(file)
        self._called = called
        self._inside: list[Any] = []

    def reducer_override(self, thing: Any) -> Any:
        if not is_generator(thing) or any(thing is bits for bits in self._inside):
            return super().reducer_override(thing)
        if not just_seeded(thing) or any(thing is own for own in generators_in(self._called)):
            seed = next_seed(thing, given=thing is not self._called)
            if seed != AS_IT_IS:
                thing = copy.deepcopy(thing)
                reseed(thing, seed)
        self._inside = [getattr(thing, "_bit_generator", None)]
        return thing.__reduce_ex__(pickle.HIGHEST_PROTOCOL)
