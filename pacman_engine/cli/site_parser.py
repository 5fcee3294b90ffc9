"""The argparse definitions of the commands that use a site's API."""

from __future__ import annotations

import argparse
from collections.abc import Callable

AddCommand = Callable[[str, str, str], argparse.ArgumentParser]


def add_site_commands(add: AddCommand) -> None:
    """Define the commands. `add` takes a command's name, its description and its module."""
