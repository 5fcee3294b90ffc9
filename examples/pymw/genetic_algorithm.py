"""Evolve bit strings towards all ones, running one batch of tasks per generation."""

from __future__ import annotations

import argparse
import random
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from pymw_bridge import Master, get_interface, parse_options

BITS = 64
MUTATION = 1 / BITS


def fitness(strings: list[int]) -> list[int]:
    """Count the ones in each string. In a real application this is the expensive step."""
    return [string.bit_count() for string in strings]


def child(rng: random.Random, mother: int, father: int) -> int:
    """Take each bit from a random parent, and occasionally flip it."""
    mask = rng.getrandbits(BITS)
    flips = sum(1 << bit for bit in range(BITS) if rng.random() < MUTATION)
    return ((mother & mask) | (father & ~mask)) ^ flips


def next_generation(rng: random.Random, ranked: list[int]) -> list[int]:
    """Keep the fitter half of the population and replace the rest with its children."""
    parents = ranked[: max(2, len(ranked) // 2)]
    children = [child(rng, *rng.sample(parents, 2)) for _ in ranked[len(parents) :]]
    return parents + children


def main(arguments: list[str] | None = None) -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "-g",
        "--generations",
        type=int,
        default=20,
        help="number of generations (default: %(default)s)",
    )
    parser.add_argument(
        "-s", "--size", type=int, default=40, help="strings per generation (default: %(default)s)"
    )
    options = parse_options(parser, arguments)
    if options.generations < 1 or options.size < 4:
        parser.error("--generations must be at least 1 and --size at least 4")
    rng = random.Random("the first of them all")
    strings = [rng.getrandbits(BITS) for _ in range(options.size)]
    with Master(get_interface(options)) as master:
        for generation in range(options.generations):
            pieces = [strings[part :: options.num_workers] for part in range(options.num_workers)]
            results = master.map(fitness, pieces)
            scores = {
                string: score
                for piece, found in zip(pieces, results, strict=True)
                for string, score in zip(piece, found, strict=True)
            }
            strings.sort(key=scores.__getitem__, reverse=True)
            print(f"generation {generation + 1}: best {scores[strings[0]]} of {BITS}")
            strings = next_generation(rng, strings)


if __name__ == "__main__":
    main()
