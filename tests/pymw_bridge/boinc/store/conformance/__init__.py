"""The conformance suite, which tests any implementation of `Store` against its contract.

To use it, subclass the two exported classes and provide three fixtures:

    class TestTheStoreInDjango(StoreConformance):
        @pytest.fixture
        def store(self): ...

        @pytest.fixture
        def make_device(self, store): ...   # make_device("ann") -> (Device, account key)

        @pytest.fixture
        def revoke(self, store): ...        # revoke(device)

    class TestTheStoreInDjangoUnderThreads(StoreUnderThreads): ...

`StoreUnderThreads` contains the tests that run real transactions in concurrent threads.
"""

from __future__ import annotations

from tests.pymw_bridge.boinc.store.conformance.devices_and_apps import DeviceAndAppTests
from tests.pymw_bridge.boinc.store.conformance.hosts import HostTests
from tests.pymw_bridge.boinc.store.conformance.queue import QueueTests
from tests.pymw_bridge.boinc.store.conformance.reports import ReportTests
from tests.pymw_bridge.boinc.store.conformance.transactions import (
    StoreUnderThreads,
    TransactionTests,
)
from tests.pymw_bridge.boinc.store.conformance.workunits import WorkunitTests

__all__ = ["StoreConformance", "StoreUnderThreads"]


class StoreConformance(
    DeviceAndAppTests, HostTests, QueueTests, ReportTests, WorkunitTests, TransactionTests
):
    """All store conformance tests that run in a single thread."""
