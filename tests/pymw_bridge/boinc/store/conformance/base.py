"""The row factory and base class shared by the store conformance tests."""

from __future__ import annotations

from dataclasses import replace
from itertools import count

import pytest

from pymw_bridge.boinc.rows import AppFile, AppVersion, Host, InputFile, Result, Workunit
from pymw_bridge.boinc.states import Outcome, ServerState, ValidateState

__all__ = ["ODD_TEXTS", "RowFactory", "StoreTestBase"]

ODD_TEXTS = [
    "Zoë 🎉 Ω 漢字",
    "Robert'); DROP TABLE result; --",
    '"; SELECT * FROM host WHERE "1"="1',
    "100 % _ ? :name {} \\' \\",
    "<message>&lt;&#233;</message>\n\t]]>",
]


class RowFactory:
    """A factory that inserts real rows into a store, so that all foreign keys are valid."""

    def __init__(self, store, make_device):
        self.store = store
        self.make_device = make_device
        self._numbers = count(1)

    def owner(self, name="ann"):
        """Create and return a `Device`, which holds an account key, for the volunteer `name`."""
        device, _key = self.make_device(name)
        return device

    def host(self, device=None, **fields):
        """Store and return a host. It gets a new owner unless `device` is given."""
        device = device or self.owner(f"owner {next(self._numbers)}")
        return self.store.add_host(Host(0, device.owner, device.id, **fields))

    def file(self, **fields):
        number = next(self._numbers)
        digits = f"{number:064x}"
        return replace(
            InputFile(f"in_{digits[32:]}", "task", digits, digits[32:], 1000 + number), **fields
        )

    def workunits(self, how_many, **fields):
        """Store and return `how_many` workunits, each with its own input file."""
        made = []
        for _ in range(how_many):
            number = next(self._numbers)
            plain = {"app_name": "app", "created": 1000.0, "transition_time": 1000.0}
            plain |= {"name": f"app_{number}", "key": f"key {number}", "files": (self.file(),)}
            made.append(Workunit(0, **(plain | fields)))
        return self.store.add_workunits(made)

    def workunit(self, **fields):
        return self.workunits(1, **fields)[0]

    def results(self, workunit, how_many=1, **fields):
        """Store and return `how_many` results of the workunit, which are unsent by default."""
        names = [f"{workunit.name}_r{next(self._numbers)}" for _ in range(how_many)]
        about = {"priority": workunit.priority, "reach": workunit.reach, "created": 1000.0}
        self.store.add_results([Result(0, name, workunit.id, **(about | fields)) for name in names])
        found = self.store.results_named(names)
        return [found[name].result for name in names]

    def result(self, workunit=None, **fields):
        return self.results(workunit or self.workunit(), 1, **fields)[0]

    def sent(self, host, workunit=None, *, sent=2000.0, deadline=5000.0, **fields):
        """Store and return a result that is in progress on the host."""
        in_progress = {"server_state": ServerState.IN_PROGRESS, "sent": sent, "deadline": deadline}
        taken = {"host": host.id, "owner": host.owner}
        return self.result(workunit, **(in_progress | taken | fields))

    def over(self, host, workunit=None, *, outcome=Outcome.SUCCESS, **fields):
        """Store and return a result that the host has reported."""
        ended = {"server_state": ServerState.OVER, "outcome": outcome}
        return self.sent(host, workunit, **(ended | fields))

    def canonical(self, host, workunit=None, **fields):
        """Give a workunit a canonical result from the host, and return `(workunit, result)`."""
        workunit = workunit or self.workunit()
        result = self.over(host, workunit, validate_state=ValidateState.VALID, **fields)
        workunit.canonical = result.id
        self.store.save_workunits([workunit])
        return workunit, result

    def read(self, result):
        """Reload the result from the store."""
        return self.store.results_named([result.name])[result.name].result

    def save(self, result, was=None):
        """Save the result and return True if the row was updated."""
        stored = self.read(result)
        state = was or (stored.server_state, stored.outcome)
        return self.store.save_results([result], was={result.id: state}) == {result.id}

    def app_version(self, number=100, platform="x86_64-pc-linux-gnu", **fields):
        file = AppFile(f"app_{number}_{platform}", "ab" * 32, "cd" * 16, 5, "00\n.\n", True)
        plain = AppVersion(0, "app", "An app", number, platform, "7.20.0", (file,))
        return self.store.add_app_version(replace(plain, **fields))


class StoreTestBase:
    """Base class of the conformance tests.

    Each store implementation overrides the `store`, `make_device` and `revoke` fixtures.
    """

    @pytest.fixture
    def store(self):
        raise NotImplementedError

    @pytest.fixture
    def make_device(self, store):
        raise NotImplementedError

    @pytest.fixture
    def revoke(self, store):
        raise NotImplementedError

    @pytest.fixture
    def world(self, store, make_device):
        return RowFactory(store, make_device)
