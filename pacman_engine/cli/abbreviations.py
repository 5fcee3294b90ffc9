"""Keeping the abbreviations of an option when a later option starts with the same letters."""

from __future__ import annotations

import argparse
from typing import Any


def add_option(
    parser: argparse._ActionsContainer, option: str, *, shortest: str = "", **details: Any
) -> None:
    """Like `add_argument`, but `shortest` and every longer prefix mean this option.

    argparse accepts only a prefix that no other option has, so a new option can break a script.
    """
    prefixes = [option[:end] for end in range(len(shortest or option), len(option))]
    action = parser.add_argument(option, *prefixes, **details)
    # The parser has registered them. The help and error messages list only what remains.
    action.option_strings = [one for one in action.option_strings if one not in prefixes]
