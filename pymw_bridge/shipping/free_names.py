"""Analysis of which global names a piece of source code uses."""

from __future__ import annotations

import symtable

__all__ = ["global_names", "global_names_by_phase"]

_COMPREHENSIONS = ("listcomp", "setcomp", "dictcomp", "genexpr")


def global_names(text: str) -> set[str]:
    """Return all global names that the source uses. Functions' local variables are excluded."""
    return set().union(*global_names_by_phase(text))


def global_names_by_phase(text: str) -> tuple[set[str], set[str]]:
    """Return the global names that the source uses, as two sets: `(now, later)`.

    The `now` names are needed to execute the source. The `later` names are needed when the
    functions that it defines are called. Functions' local variables are excluded.
    """
    now, later = _classify_names(f"from __future__ import annotations\n{text}")
    # Names in annotations show up only without the `__future__` import.
    return now, later | set().union(*_classify_names(text)) - now


def _classify_names(text: str) -> tuple[set[str], set[str]]:
    top = symtable.symtable(text, "<text>", "exec")
    now, later = set(top.get_identifiers()), set[str]()
    inside = [(table, now) for table in top.get_children()]
    for table, names in inside:
        if table.get_type() == "function" and table.get_name() not in _COMPREHENSIONS:
            names = later
        names |= {symbol.get_name() for symbol in table.get_symbols() if symbol.is_global()}
        inside += [(child, names) for child in table.get_children()]
    return now, later
