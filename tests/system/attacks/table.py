"""The table of all attack cases, with the isolation layer that stops each on each backend.

A hostile agent runs the attack in its second move. `test_table.py` plays every case, and the threat
table in `docs/sandbox.md` summarises them.
"""

from __future__ import annotations

from . import cases_escape, cases_interpreter, cases_numpy, cases_protocol, cases_resources

TABLE = {
    **cases_escape.ROWS,
    **cases_resources.ROWS,
    **cases_protocol.ROWS,
    **cases_interpreter.ROWS,
    **cases_numpy.ROWS,
}
"""All attack cases, keyed by a short description."""
