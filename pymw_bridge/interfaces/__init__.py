"""Interfaces: the back ends that decide where a master's tasks run, one per module.

Start with `base`, which documents the protocol. `inline` is the simplest implementation.
"""
