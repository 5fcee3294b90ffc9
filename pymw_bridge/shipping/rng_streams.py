"""Reseeding of random number generators, so that each task gets its own stream of numbers.

Plain copies of a generator would give every task the same numbers. Instead, a task's seed is
derived from the generator's state and from how many earlier tasks got that state. A program that
seeds its generators therefore gets the same results in every run, with any number of workers.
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

from pymw_bridge.child.lock_pickling import LockPickler

__all__ = [
    "KEEP_STATE",
    "find_rngs",
    "is_rng",
    "is_seeded_rng_collection",
    "just_seeded",
    "next_seed",
    "pickle_with_streams",
    "reseed",
]

KEEP_STATE = 0
"""Special seed which means that the generator keeps its current state."""
_MAX_TRACKED_GENERATORS = 4096
_WORDS, _WORD = 624, 1 << 32  # A Mersenne Twister's state is 624 words of 32 bits.
# Smaller seeds were chosen by the program, because numpy takes 128 bits from the OS.
_MAX_EXPLICIT_SEED = 1 << 96

_lock = threading.Lock()
# id(generator) -> (generator, hash of its last state, number of tasks that got that state)
_sent: dict[int, tuple[Any, bytes, int]] = {}


def is_rng(value: Any) -> bool:
    """Return True for a stateful random number generator from `random` or numpy."""
    if isinstance(value, random.Random):
        return not isinstance(value, random.SystemRandom)
    numpy = sys.modules.get("numpy.random")
    kinds = (numpy.Generator, numpy.RandomState, numpy.BitGenerator) if numpy else ()
    return isinstance(value, kinds)


def is_seeded_rng_collection(value: Any) -> bool:
    """Return True for a list, tuple or dict of several freshly seeded random number generators.

    Such a collection means that the program already gives each task its own generator.
    """
    parts = list(value.values()) if type(value) is dict else value
    several = type(parts) in (list, tuple) and len(parts) > 1
    return several and all(is_rng(part) and just_seeded(part) for part in parts)


def next_seed(generator: Any, *, given: bool = False) -> int:
    """Return the seed for the next task that receives this random number generator.

    `given` means that the generator is an argument of the task. The special seed `KEEP_STATE`
    leaves the generator unchanged, and is returned in two cases:

    - The generator was just seeded, and no task has received it in that state.
    - `given` is true, and no task has received the generator before.
    """
    state = hashlib.sha256(pickle.dumps(_state(generator), 4)).digest()
    with _lock:
        known, before, count = _sent.pop(id(generator), (None, state, 0))
        count = count if before == state else 0
        _sent[id(generator)] = (generator, state, count + 1)
        if len(_sent) > _MAX_TRACKED_GENERATORS:
            del _sent[next(iter(_sent))]
    if not count and ((given and known is None) or just_seeded(generator)):
        return KEEP_STATE
    return int.from_bytes(hashlib.sha256(b"%b%d" % (state, count)).digest())


def reseed(generator: Any, seed: int | None) -> None:
    """Reseed a `random` or numpy generator in place. A seed of None picks an arbitrary stream.

    This function is sent to workers as source code, so it must not use any globals.
    """
    if hasattr(generator, "getrandbits"):
        generator.seed(seed)
        # Draw once, so that nested tasks do not mistake this for a seed that the program chose.
        generator.random()
        return
    bits = getattr(generator, "_bit_generator", generator)
    bits.__init__(seed)
    if bits is not generator:
        generator.__init__(bits)


def just_seeded(generator: Any) -> bool:
    """Return True if the program seeded the generator and has not drawn any numbers since."""
    if isinstance(generator, random.Random):
        *words, position = random.Random.getstate(generator)[1]
        return position == _WORDS and _has_short_seed(words)
    bits = getattr(generator, "_bit_generator", generator)
    seeds = bits._seed_seq
    if seeds is None:  # Created with `RandomState(seed)` or from a key.
        return bool(bits.state["state"].get("pos", _WORDS) == _WORDS)
    chosen = (
        seeds.spawn_key or not isinstance(seeds.entropy, int) or seeds.entropy < _MAX_EXPLICIT_SEED
    )
    return bool(chosen) and repr(type(bits)(seeds).state) == repr(bits.state)


def _state(generator: Any) -> Any:
    if isinstance(generator, random.Random):
        return generator.getstate()
    return getattr(generator, "_bit_generator", generator).state


def _has_short_seed(words: list[int]) -> bool:
    """Return True if a Mersenne Twister state came from a short seed rather than from the OS.

    Seeding repeats the seed to fill the state and mixes it in over two rounds. This function undoes
    both rounds and looks for repeated words. A seed from the OS is as long as the state, so its
    words do not repeat.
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


def find_rngs(content: Any) -> list[Any]:
    """Return the random number generators contained anywhere in a picklable value."""
    finder = _GeneratorFinder()
    finder.dump(content)
    return finder.found


class _GeneratorFinder(LockPickler):
    def __init__(self) -> None:
        super().__init__(io.BytesIO())
        self.found: list[Any] = []

    def reducer_override(self, thing: Any) -> Any:
        if not is_rng(thing):
            return super().reducer_override(thing)
        self.found.append(thing)
        return (int, ())  # Do not descend: a numpy generator contains a bit generator.


def pickle_with_streams(content: Any, called: Any) -> bytes:
    """Pickle a task's input, reseeding its random number generators for each task.

    A freshly seeded generator is an exception. It is left unchanged, because the program may intend
    several tasks to use the same numbers.

    `called` is the object whose method the task calls, if any. The exception does not apply to
    generators that belong to `called`.
    """
    file = io.BytesIO()
    _ReseedingPickler(file, called).dump(content)
    return file.getvalue()


class _ReseedingPickler(LockPickler):
    def __init__(self, file: io.BytesIO, called: Any) -> None:
        super().__init__(file)
        self._called = called
        self._inside: list[Any] = []

    def reducer_override(self, thing: Any) -> Any:
        if not is_rng(thing) or any(thing is bits for bits in self._inside):
            return super().reducer_override(thing)
        if not just_seeded(thing) or any(thing is own for own in find_rngs(self._called)):
            seed = next_seed(thing, given=thing is not self._called)
            if seed != KEEP_STATE:
                thing = copy.deepcopy(thing)
                reseed(thing, seed)
        self._inside = [getattr(thing, "_bit_generator", None)]
        return thing.__reduce_ex__(pickle.HIGHEST_PROTOCOL)
