"""The table of attacks: what a hostile agent does in its second move, and what stops it where.

The threat table in docs/sandbox.md summarises it. All attacks are played by `test_table`.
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
"""Attacks by what they do."""
