"""Names that a text takes from around it."""

from __future__ import annotations

import symtable

__all__ = ["names_in", "names_now_and_later"]

_RUN_AT_ONCE = ("listcomp", "setcomp", "dictcomp", "genexpr")


def names_in(text: str) -> set[str]:
    """All of them; variables of its functions are none."""
    return set().union(*names_now_and_later(text))


def names_now_and_later(text: str) -> tuple[set[str], set[str]]:
    """Names that a text takes from around it: when it is run, and when what it defines is called.

    Variables of its functions are none of them.
    """
    now, later = _sorted_names(f"from __future__ import annotations\n{text}")
    return now, later | set().union(*_sorted_names(text)) - now  # only there are annotations names


def _sorted_names(text: str) -> tuple[set[str], set[str]]:
    top = symtable.symtable(text, "<text>", "exec")
    now, later = set(top.get_identifiers()), set[str]()
    inside = [(table, now) for table in top.get_children()]
    for table, names in inside:
        if table.get_type() == "function" and table.get_name() not in _RUN_AT_ONCE:
            names = later
        names |= {symbol.get_name() for symbol in table.get_symbols() if symbol.is_global()}
        inside += [(child, names) for child in table.get_children()]
    return now, later
