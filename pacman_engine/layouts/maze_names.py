"""The names of generated mazes, which are `RANDOM`, a seed and optionally a dialect.

`RANDOM53` comes from this engine's generator, and `RANDOM53-py3-60` from a version (dialect) of the
original contest's generator.
"""

from __future__ import annotations

from typing import NamedTuple

from pacman_engine.layout import MAX_MAZE_SEED, RANDOM_PREFIX, Layout, LayoutError


class Dialect(NamedTuple):
    """One version of the original generator. `side` is the inner size of a maze's half."""

    label: str
    dots: int = 60
    side: int = 16
    is_python_2: bool = False
    has_unused_draw: bool = True


BUILT_IN, USUAL_DIALECT = "built-in", "py3-60"
DIALECTS = {
    USUAL_DIALECT: Dialect("Python 3, 60 food"),
    "py3-62": Dialect("Python 3, 62 food", dots=62),
    "py3-short": Dialect("Python 3, 60 food, other walls", has_unused_draw=False),
    "py2": Dialect("Python 2", is_python_2=True),
    "py3-62-large": Dialect("Python 3, 50 by 26 cells", dots=130, side=24),
}


class Maze(NamedTuple):
    seed: int
    dialect: str = BUILT_IN

    @classmethod
    def named(cls, name: str) -> Maze:
        """Parse a maze's name. Raises `LayoutError` if it is invalid or has no seed."""
        digits, dialect = _split(name)
        is_number = digits.isascii() and digits.isdigit()
        if not is_number or len(digits.lstrip("0")) > 19 or int(digits[-19:]) > MAX_MAZE_SEED:
            raise LayoutError(
                f"{name[:60]!r} is not a valid maze name. Use {RANDOM_PREFIX} followed by a number "
                f"of up to 18 digits, such as {RANDOM_PREFIX}7 or {cls(7, USUAL_DIALECT).name}."
            )
        maze = cls(int(digits[-19:]), dialect or BUILT_IN)
        if dialect and not maze.seed:
            raise LayoutError(
                "The original generator takes the seed 0 to mean any maze. Use a seed from 1."
            )
        return maze

    @property
    def name(self) -> str:
        return f"{RANDOM_PREFIX}{self.seed}" + f"-{self.dialect}" * (self.dialect != BUILT_IN)

    def layout(self, name: str = "") -> Layout:
        from pacman_engine.layouts import mazes, original_mazes  # lazy: most commands need neither

        if self.dialect == BUILT_IN:
            text = mazes.generate_maze(self.seed)
        else:
            text = original_mazes.generate_original(self.seed, DIALECTS[self.dialect])
        return Layout.parse(text, name or self.name)


def is_maze(name: str) -> bool:
    """Return True if the name can only mean a maze, even if it is not valid."""
    return name.startswith(RANDOM_PREFIX)


def any_maze_dialect(name: str, default: str = BUILT_IN) -> str | None:
    """Return the generator (dialect) that a seedless name like `RANDOM` asks for, or else None."""
    digits, dialect = _split(name) if is_maze(name) else (name, "")
    return (dialect or default) if is_maze(name) and not digits else None


def other_maze_note(seed: int = 53, dialect: str = USUAL_DIALECT) -> str:
    return (
        f"{Maze(seed).name} is not the maze that the original Berkeley generator makes from that "
        f"seed. To play that one, use {Maze(seed, dialect).name}."
    )


def _split(name: str) -> tuple[str, str]:
    digits, dash, dialect = name.removeprefix(RANDOM_PREFIX).partition("-")
    key = dialect.lower().replace("_", "-")
    if dash and key not in DIALECTS:
        raise LayoutError(
            f"{name[:60]!r} is not a valid maze name, because there is no dialect "
            f"{dialect[:20]!r}. The dialects are {', '.join(DIALECTS)}."
        )
    return digits, key
