"""The conformance suite for every BOINC `Store`, and tests specific to the SQLite store."""

from __future__ import annotations

import pytest

# The suite consists of base classes in modules whose assertions pytest would not rewrite by
# default.
for _module in (
    "base",
    "hosts",
    "devices_and_apps",
    "queue",
    "reports",
    "transactions",
    "workunits",
):
    pytest.register_assert_rewrite(f"tests.pymw_bridge.boinc.store.conformance.{_module}")
