"""The settings that a course's matches share, apart from their layouts."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from pacman_engine.rules import MODERN, Rules
from pacman_engine.teams.library import Library, sha256_of
from pacman_engine.teams.limits import TimeLimits

DEFAULT_LENGTH = 1200


class WrongLibrary(ValueError):
    """Raised instead of playing a match without the library that its document names."""


@dataclass(frozen=True)
class Game:
    """The rules, the number of moves per match, the time limits and the library."""

    rules: Rules = MODERN
    length: int = DEFAULT_LENGTH
    limits: TimeLimits = field(default_factory=TimeLimits)
    library: Library | None = None

    def document(self) -> dict[str, Any]:
        """Return the game for JSON. The key `library`, a SHA-256, is omitted if there is none."""
        return {
            "rules": self.rules.name,
            "length": self.length,
            "limits": self.limits.document(),
            **({"library": self.library.sha256} if self.library else {}),
        }

    def arguments(self) -> dict[str, Any]:
        """Return the game as keyword arguments for `check_agent`."""
        return {**vars(self), "rules": self.rules.name}

    @classmethod
    def parse(cls, document: Mapping[str, Any], library: Library | None = None) -> Game:
        """Read the keys that `document()` writes, with defaults for those that are missing.

        Raises `ValueError` for invalid rules or limits, or if the document names another library.
        """
        require_library(document.get("library", ""), library)
        return cls(
            Rules.named(document.get("rules", MODERN.name)),
            document.get("length", DEFAULT_LENGTH),
            TimeLimits.parse(document.get("limits", {})),
            library,
        )


DEFAULT_GAME = Game()


def require_library(sha256: str, library: Library | None) -> None:
    """Raise `WrongLibrary` unless `library` has this SHA-256. "" means no library."""
    given = sha256_of(library)
    if given != sha256:
        needed = f"the course library {sha256[:12]}" if sha256 else "no course library"
        found = f"the library {given[:12]}" if given else "none"
        raise WrongLibrary(f"The match needs {needed}, but {found} was given.")
