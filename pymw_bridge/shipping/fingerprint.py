"""The hash of a function from the main program, by which a later run finds its saved results.

The hash covers the source code of the function and of any helper functions and classes that were
submitted with it. It does not cover the rest of the program's file, which is hashed separately
outside this module.
"""

from __future__ import annotations

import hashlib
from typing import Any

from pymw_bridge.shipping.source import definition_of

__all__ = ["source_fingerprint"]


def source_fingerprint(
    module: str, name: str, imports: tuple[str, ...], objects: tuple[Any, ...]
) -> str:
    """Return the SHA-256 hex digest of the objects' source, the module, the name and the imports.

    Raise BadExecutable if an object cannot be recreated from its source code alone.
    """
    text = "\n\n".join(definition_of(obj) for obj in dict.fromkeys(objects))
    return hashlib.sha256("\0".join((text, module, name, *imports)).encode()).hexdigest()
