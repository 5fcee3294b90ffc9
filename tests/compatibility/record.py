"""The recorded meanings of inputs, and the differences from them that are intended.

A meaning may gain keys, such as a new setting or another import path, but not lose or change one.
"""

import json
from pathlib import Path

import tomlkit

RECORD = Path(__file__).with_name("record.json")
DIFFERENCES = Path(__file__).with_name("differences.toml")
REFUSED, ABSENT = "refused", "absent"


def read_record():
    return json.loads(RECORD.read_text("utf-8"))


def write_record(record):
    """Each input has one line, so that a diff shows which have changed."""

    def lines(meanings):
        pairs = (
            json.dumps({name: one}, ensure_ascii=False) for name, one in sorted(meanings.items())
        )
        return ",\n".join(f"  {pair[1:-1]}" for pair in pairs)

    kinds = ",\n".join(f'"{kind}": {{\n{lines(one)}\n}}' for kind, one in record.items())
    RECORD.write_text(f"{{\n{kinds}\n}}\n", "utf-8")


def read_differences():
    return tomlkit.parse(DIFFERENCES.read_text("utf-8"))


def intended(kind):
    """Return the intended `difference` of each input that has one."""
    groups = read_differences().unwrap().get("difference", [])
    return {name: one for group in groups for name, one in group.get(kind, {}).items()}


def difference(recorded, present):
    """Return None if the meaning is the same. Otherwise, return what `differences.toml` needs."""
    if present is None:
        return None if recorded is None else REFUSED
    if recorded is None:
        return present
    now = {key: present.get(key, ABSENT) for key in recorded}
    return {key: value for key, value in now.items() if value != recorded[key]} or None


def merged(recorded, release):
    """Return the meaning to record. What only an earlier release accepted must go on working."""
    return {**(recorded or {}), **release} if release is not None else recorded
