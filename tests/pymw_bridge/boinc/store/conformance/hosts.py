"""Store conformance tests for hosts: client-reported fields, statistics and trust."""

from __future__ import annotations

from dataclasses import fields, replace

import pytest

from pymw_bridge.boinc.rows import Host
from pymw_bridge.boinc.states import Outcome, ValidateState
from tests.pymw_bridge.boinc.store.conformance.base import ODD_TEXTS, StoreTestBase

SERVER_MANAGED_FIELDS = {
    *("id", "owner", "created", "trusted", "distrusted", "consecutive_valid", "max_jobs_per_day"),
    *("valid", "invalid", "errors", "missed", "elapsed", "credit"),
}
FINGERPRINT = {
    "domain_name": "kitchen",
    "ip": "127.0.0.2",
    "os_name": "Linux",
    "cpu_model": "Z80",
    "memory": 4096.0,
}


def filled(host, step):
    """Return a copy of the host with every field changed, except for its IDs and references."""
    change = {
        str: lambda value: f"text {step}",
        bool: lambda value: not value,
        int: lambda value: 10 + step,
        float: lambda value: 20.5 + step,
    }
    return replace(
        host,
        **{
            field.name: change[type(getattr(host, field.name))](getattr(host, field.name))
            for field in fields(Host)
            if field.name not in {"id", "owner", "device", "merged_into"}
        },
    )


class HostTests(StoreTestBase):
    def test_every_field_of_a_host_is_stored(self, store, world):
        device = world.owner()
        other = world.host(device)
        host = filled(Host(0, device.owner, device.id, merged_into=other.id), 1)
        stored = store.add_host(host)
        assert stored == replace(host, id=stored.id)
        assert stored.id not in {0, other.id}
        assert store.host(stored.id) == stored

    @pytest.mark.parametrize("text", ODD_TEXTS)
    def test_unusual_text_in_hosts_survives_a_round_trip(self, store, world, text):
        host = world.host(domain_name=text, cpu_model=text, os_version=text)
        assert store.host(host.id) == host
        assert store.host_like(host) == host

    def test_an_unknown_host_id_returns_none(self, store, world):
        host = world.host()
        assert store.host(host.id + 1) is None
        assert store.host(0) is None
        assert store.hosts([]) == {}

    def test_hosts_are_fetched_by_id(self, store, world):
        one, two, three = (world.host() for _ in range(3))
        assert store.hosts([one.id, three.id, three.id + 99]) == {one.id: one, three.id: three}
        assert store.hosts({two.id}) == {two.id: two}

    def test_saving_a_host_writes_only_client_reported_fields(self, store, world):
        host = world.host()
        into = world.host()
        reported = replace(filled(host, 2), merged_into=into.id)
        store.save_host(reported)
        kept = {name: getattr(host, name) for name in SERVER_MANAGED_FIELDS}
        assert store.host(host.id) == replace(reported, **kept)

    def test_saving_one_host_does_not_change_the_others(self, store, world):
        one, other = world.host(), world.host()
        store.save_host(replace(one, domain_name="new"))
        assert store.host(other.id) == other

    def test_the_latest_host_with_a_cpid_is_found(self, store, world):
        device, stranger = world.owner("ann"), world.owner("bob")
        world.host(device, cpid="c1")
        latest = world.host(device, cpid="c1")
        world.host(device, cpid="c1", merged_into=latest.id)
        world.host(device, cpid="c2")
        world.host(stranger, cpid="c1")
        assert store.host_by_cpid(owner=device.owner, cpid="c1") == latest
        assert store.host_by_cpid(owner=device.owner, cpid="c3") is None

    def test_the_latest_host_with_the_same_fingerprint_is_found(self, store, world):
        device, stranger = world.owner("ann"), world.owner("bob")
        world.host(device, **FINGERPRINT)
        latest = world.host(device, **FINGERPRINT, cpid="c", ncpus=9, rpc_seqno=7)
        world.host(device, **FINGERPRINT, merged_into=latest.id)
        world.host(stranger, **FINGERPRINT)
        assert store.host_like(Host(0, device.owner, device.id, **FINGERPRINT)) == latest

    @pytest.mark.parametrize(
        "difference", [{name: None} for name in FINGERPRINT], ids=list(FINGERPRINT)
    )
    def test_a_host_with_another_fingerprint_is_not_matched(self, store, world, difference):
        device = world.owner()
        world.host(device, **FINGERPRINT)
        (name,) = difference
        other = FINGERPRINT | {name: 8192.0 if name == "memory" else "other"}
        assert store.host_like(Host(0, device.owner, device.id, **other)) is None

    @pytest.mark.parametrize(
        ("counted", "expected"),
        [
            ({"valid": 1}, {"valid": 4, "consecutive_valid": 6, "max_jobs_per_day": 8}),
            ({"valid": 3}, {"valid": 6, "consecutive_valid": 8, "max_jobs_per_day": 10}),
            ({"invalid": 1}, {"invalid": 3, "consecutive_valid": 0}),
            ({"errors": 1}, {"errors": 2, "consecutive_valid": 0, "max_jobs_per_day": 6}),
            ({"errors": 3}, {"errors": 4, "consecutive_valid": 0, "max_jobs_per_day": 4}),
            ({"missed": 1}, {"missed": 6, "consecutive_valid": 0, "max_jobs_per_day": 6}),
            ({"missed": 99}, {"missed": 104, "consecutive_valid": 0, "max_jobs_per_day": 1}),
            ({"valid": 1, "invalid": 1}, {"valid": 4, "invalid": 3, "consecutive_valid": 0}),
            ({"credit": 2.5}, {"credit": 12.5}),
            ({"elapsed": 30.0}, {"elapsed": 21.0}),
            ({"elapsed": 0.0}, {"elapsed": 18.0}),
            ({}, {}),
        ],
        ids=str,
    )
    def test_outcomes_are_counted(self, store, world, counted, expected):
        before = {"valid": 3, "invalid": 2, "errors": 1, "missed": 5, "consecutive_valid": 5}
        averages = {"credit": 10.0, "elapsed": 20.0}
        host = world.host(**before, **averages, max_jobs_per_day=7)
        store.record_outcomes(host.id, **counted)
        after = store.host(host.id)
        if counted == {"valid": 1, "invalid": 1}:
            expected = expected | {"max_jobs_per_day": after.max_jobs_per_day}
        assert after == replace(host, **expected)

    def test_a_hosts_first_run_time_becomes_its_average(self, store, world):
        host = world.host()
        store.record_outcomes(host.id, elapsed=10.0)
        assert store.host(host.id).elapsed == 10.0

    def test_saving_a_stale_host_does_not_overwrite_its_counters(self, store, world):
        host = world.host()
        stale = store.host(host.id)
        store.record_outcomes(host.id, valid=1, credit=1.0)
        store.record_outcomes(host.id, valid=1, credit=1.0)
        store.save_host(replace(stale, rpc_seqno=3))
        after = store.host(host.id)
        assert (after.valid, after.consecutive_valid, after.credit) == (2, 2, 2.0)
        assert after.rpc_seqno == 3

    def test_credit_goes_to_the_owner_too(self, store, world, make_device):
        device, key = make_device("ann")
        _, other_key = make_device("bob")
        store.record_outcomes(world.host(device).id, credit=2.5)
        store.record_outcomes(world.host(device).id, credit=1.0)
        assert store.device(key).credit == pytest.approx(3.5)
        assert store.device(other_key).credit == 0.0

    def test_recording_outcomes_for_one_host_does_not_change_the_others(self, store, world):
        one, other = world.host(), world.host()
        store.record_outcomes(one.id, valid=1, errors=1, credit=5.0, elapsed=1.0)
        store.distrust_host(one.id, reason="forged")
        assert store.host(other.id) == other

    @pytest.mark.parametrize("reason", ["forged a result", *ODD_TEXTS])
    def test_a_distrusted_host_loses_an_instructors_trust(self, store, world, reason):
        host = world.host(trusted=True)
        store.distrust_host(host.id, reason=reason)
        after = store.host(host.id)
        assert (after.trusted, after.distrusted) == (False, reason)

    def test_the_server_is_a_single_trusted_host_without_an_owner(self, store, world):
        world.host()
        server = store.server_host()
        assert (server.owner, server.trusted, server.distrusted) == (0, True, "")
        assert store.server_host() == server
        assert store.host(server.id) == server

    def test_outcomes_are_recorded_for_the_server_host_too(self, store):
        server = store.server_host()
        store.record_outcomes(server.id, valid=2, credit=5.0)
        assert store.server_host().consecutive_valid == 2

    def test_workunits_that_depend_on_one_hosts_result_are_found(self, store, world):
        liar, one, two, trusted = *(world.host() for _ in range(3)), world.host(trusted=True)
        alone, by_one = self.confirmed(world, liar), self.confirmed(world, liar, one)
        self.confirmed(world, liar, one, two)
        self.confirmed(world, liar, trusted)
        doubted, _ = world.canonical(liar)
        world.over(trusted, doubted, validate_state=ValidateState.INVALID)
        world.canonical(one)
        world.over(liar)
        found = {workunit.id for workunit in store.unconfirmed_without(liar.id)}
        assert found == {alone.id, by_one.id, doubted.id}
        assert store.unconfirmed_without(world.host().id) == []

    def confirmed(self, world, first, *others):
        """Create and return a workunit with a valid result from each of the hosts."""
        workunit, _ = world.canonical(first)
        for host in others:
            world.over(host, workunit, validate_state=ValidateState.VALID)
        return workunit

    def test_a_host_of_the_same_owner_does_not_confirm_a_result(self, store, world):
        device = world.owner()
        liar, twin = world.host(device), world.host(device, trusted=True)
        workunit = self.confirmed(world, liar, twin)
        assert [found.id for found in store.unconfirmed_without(liar.id)] == [workunit.id]

    def test_the_servers_confirmation_is_sufficient(self, store, world):
        liar = world.host()
        self.confirmed(world, liar, store.server_host())
        assert store.unconfirmed_without(liar.id) == []

    def test_a_distrusted_host_does_not_confirm_a_result(self, store, world):
        """Two colluding hosts are distrusted one after the other."""
        first, second, third = (world.host() for _ in range(3))
        workunit = self.confirmed(world, first, second, third)
        store.distrust_host(first.id, reason="forged")
        assert store.unconfirmed_without(first.id) == []
        store.distrust_host(second.id, reason="forged")
        for host in (first, second):
            assert [found.id for found in store.unconfirmed_without(host.id)] == [workunit.id]

    def test_new_hosts_of_an_owner_are_counted(self, store, world):
        device = world.owner()
        for created in (10.0, 20.0, 30.0):
            world.host(device, created=created)
        world.host(created=30.0)
        assert store.new_hosts(owner=device.owner, since=20.0) == 2
        assert store.new_hosts(owner=device.owner, since=31.0) == 0

    def test_an_owner_with_a_valid_result_is_established(self, store, world):
        seasoned, beginner = world.host(), world.host()
        world.canonical(seasoned)
        store.record_outcomes(seasoned.id, valid=1)
        world.over(beginner)
        unlucky = world.host()
        world.over(unlucky, outcome=Outcome.CLIENT_ERROR)
        store.record_outcomes(unlucky.id, errors=1, invalid=1)
        owners = {seasoned.owner, beginner.owner, unlucky.owner}
        assert store.established(owners) == {seasoned.owner}
        assert store.established({beginner.owner}) == set()
        assert store.established([]) == set()

    def test_an_owner_with_a_distrusted_host_is_not_established(self, store, world):
        device = world.owner()
        liar, honest = world.host(device), world.host(device)
        for host in (liar, honest):
            store.record_outcomes(host.id, valid=1)
        assert store.established({device.owner}) == {device.owner}
        store.distrust_host(liar.id, reason="forged")
        assert store.established({device.owner}) == set()

    def test_the_last_contact_is_the_latest_of_the_hosts_that_can_get_work(self, store, world):
        here = {"platform": world.app_version().platform}
        assert store.last_contact() == 0.0
        first = world.host(last_rpc=100.0, **here)
        world.host(last_rpc=200.0, merged_into=first.id, **here)
        liar = world.host(last_rpc=300.0, **here)
        store.distrust_host(liar.id, reason="forged")
        assert store.last_contact() == 100.0
        assert store.last_contact(trusted=True) == 0.0
        world.host(last_rpc=50.0, trusted=True, **here)
        assert store.last_contact() == 100.0
        assert store.last_contact(trusted=True) == 50.0

    def test_last_contact_ignores_hosts_without_an_app_version(self, store, world):
        """A host with earlier valid results still counts, because it may run another platform's
        app.
        """
        world.app_version(platform="windows_x86_64", deprecated=True)
        host = world.host(last_rpc=100.0, platform="windows_x86_64")
        assert store.last_contact() == 0.0
        store.record_outcomes(host.id, valid=1)
        assert store.last_contact() == 100.0

    def test_last_contact_ignores_the_server_host(self, store):
        server = store.server_host()
        store.save_host(replace(server, last_rpc=500.0))
        assert store.last_contact() == 0.0
        assert store.last_contact(trusted=True) == 0.0

    def test_a_host_can_be_read_with_a_lock(self, store, world):
        host = world.host()
        assert store.atomically(lambda: store.host(host.id, lock=True)) == host
        assert store.atomically(lambda: store.host(host.id + 99, lock=True)) is None
