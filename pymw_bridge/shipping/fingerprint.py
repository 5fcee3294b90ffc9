"""What a journal knows a function of the main program by: its own text, and that of its helpers.

What else it uses of its program is not in it: the hash of the whole file says that.
"""

from __future__ import annotations

import hashlib
from typing import Any

from pymw_bridge.shipping.source import definition_of

__all__ = ["identity"]


def identity(module: str, name: str, imports: tuple[str, ...], things: tuple[Any, ...]) -> str:
    """A hash. Raises BadExecutable for a thing whose text alone cannot make it again."""
    text = "\n\n".join(definition_of(thing) for thing in dict.fromkeys(things))
    return hashlib.sha256("\0".join((text, module, name, *imports)).encode()).hexdigest()
