"""Keeps an option's abbreviations valid when a newer option starts with the same letters."""

from __future__ import annotations

import argparse
from typing import Any


def add_option(
    parser: argparse._ActionsContainer, option: str, *, shortest: str = "", **details: Any
) -> None:
    """Call `add_argument`, and reserve the prefixes from `shortest` upwards for this option.

    argparse rejects ambiguous prefixes, so a new option could otherwise break a user's script.
    """
    prefixes = [option[:end] for end in range(len(shortest or option), len(option))]
    action = parser.add_argument(option, *prefixes, **details)
    # The parser has registered them. The help and error messages list only what remains.
    action.option_strings = [one for one in action.option_strings if one not in prefixes]
