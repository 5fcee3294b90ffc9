"""Store conformance tests for results: compare-and-set updates, late reports and look-ups."""

from __future__ import annotations

from dataclasses import replace

import pytest

from pymw_bridge.boinc.rows import Result
from pymw_bridge.boinc.states import (
    ClientState,
    FileDeleteState,
    Outcome,
    ServerState,
    ValidateState,
)
from tests.pymw_bridge.boinc.store.conformance.base import ODD_TEXTS, StoreTestBase

UNSENT = (ServerState.UNSENT, Outcome.INIT)
IN_PROGRESS = (ServerState.IN_PROGRESS, Outcome.INIT)
DONE = (ServerState.OVER, Outcome.SUCCESS)
MISSED = (ServerState.OVER, Outcome.NO_REPLY)


class ReportTests(StoreTestBase):
    @pytest.fixture
    def host(self, world):
        return world.host()

    def test_every_field_of_a_result_is_saved(self, store, world, host):
        version = world.app_version()
        result = replace(
            world.result(),
            server_state=ServerState.OVER,
            outcome=Outcome.SUCCESS,
            client_state=ClientState.FILES_UPLOADED,
            validate_state=ValidateState.INCONCLUSIVE,
            file_delete_state=FileDeleteState.READY,
            for_trusted=True,
            host=host.id,
            owner=host.owner,
            app_version=version.id,
            sent=10.5,
            deadline=11.5,
            received=12.5,
            progress=0.25,
            exit_status=-186,
            cpu_time=1.25,
            elapsed=1.5,
            stderr="on stderr",
            output_md5="ab" * 16,
            output_nbytes=2**32,
            digest="cd" * 32,
            faults=True,
            problem="odd",
            credit=0.125,
        )
        assert store.save_results([result], was={result.id: UNSENT}) == {result.id}
        assert world.read(result) == result

    def test_every_field_of_a_new_result_is_stored(self, store, world, host):
        workunit = world.workunit(priority=9)
        given = {"priority": 9, "created": 7.5, "for_trusted": True, "digest": "d", "stderr": "é"}
        result = world.sent(host, workunit, **given)
        expected = Result(result.id, result.name, workunit.id, **given)
        state, times = ServerState.IN_PROGRESS, {"sent": 2000.0, "deadline": 5000.0}
        expected = replace(expected, server_state=state, host=host.id, owner=host.owner, **times)
        assert result == expected

    def test_a_result_whose_state_has_changed_is_not_written(self, store, world, host):
        result = world.result()
        sent = replace(result, server_state=ServerState.IN_PROGRESS, host=host.id)
        assert store.save_results([sent], was={result.id: UNSENT}) == {result.id}
        rival = replace(result, server_state=ServerState.IN_PROGRESS, progress=0.5)
        assert store.save_results([rival], was={result.id: UNSENT}) == set()
        assert world.read(result) == sent

    def test_a_result_whose_outcome_has_changed_is_not_written(self, store, world, host):
        result = world.over(host)
        late = replace(result, outcome=Outcome.CLIENT_ERROR, stderr="no")
        assert store.save_results([late], was={result.id: MISSED}) == set()
        assert world.read(result) == result

    def test_a_bulk_save_skips_results_whose_state_has_changed(self, store, world, host):
        one, two, three = world.results(world.workunit(), 3)
        for result in (one, two, three):
            result.server_state = ServerState.IN_PROGRESS
        was = {one.id: UNSENT, two.id: DONE, three.id: UNSENT}
        assert store.save_results([one, two, three], was=was) == {one.id, three.id}
        assert world.read(two).server_state == ServerState.UNSENT
        assert world.read(three) == three

    def test_saving_no_results_writes_none(self, store):
        assert store.save_results([], was={}) == set()

    def test_saving_an_unchanged_result_still_counts_as_written(self, store, world, host):
        result = world.sent(host)
        assert store.save_results([result], was={result.id: IN_PROGRESS}) == {result.id}
        assert store.save_results([result], was={result.id: IN_PROGRESS}) == {result.id}

    def test_a_late_report_replaces_the_no_reply_outcome(self, store, world, host):
        missed = world.over(host, outcome=Outcome.NO_REPLY)
        report = replace(missed, outcome=Outcome.SUCCESS, received=9.0, elapsed=8.0)
        assert store.save_results([report], was={report.id: MISSED}) == {report.id}
        assert world.read(report) == report

    def test_a_late_report_keeps_what_the_validator_wrote_meanwhile(self, store, world, host):
        missed = world.over(host, outcome=Outcome.NO_REPLY)
        judged = {"validate_state": ValidateState.TOO_LATE, "digest": "d", "faults": True}
        judged |= {"problem": "late", "credit": 0.5}
        assert store.save_results([replace(missed, **judged)], was={missed.id: MISSED})
        report = replace(missed, outcome=Outcome.SUCCESS, received=9.0)
        assert store.save_results([report], was={report.id: MISSED}) == {report.id}
        assert world.read(report) == replace(report, **judged)

    def test_the_validator_can_change_its_verdict_on_a_finished_result(self, store, world, host):
        result = world.over(host)
        valid = replace(result, validate_state=ValidateState.VALID, digest="d1", credit=2.0)
        assert store.save_results([valid], was={result.id: DONE}) == {result.id}
        assert world.read(result) == valid
        refuted = replace(valid, validate_state=ValidateState.INVALID, problem="forged", credit=0.0)
        assert store.save_results([refuted], was={result.id: DONE}) == {result.id}
        assert world.read(result) == refuted
        reset = replace(result, validate_state=ValidateState.INIT)
        assert store.save_results([reset], was={result.id: DONE}) == {result.id}
        assert world.read(result) == reset

    def test_an_unreadable_result_is_saved_with_a_validate_error(self, store, world, host):
        result = world.over(host)
        unread = replace(
            result,
            outcome=Outcome.VALIDATE_ERROR,
            validate_state=ValidateState.INVALID,
            problem="no file",
        )
        assert store.save_results([unread], was={result.id: DONE}) == {result.id}
        assert world.read(result) == unread

    @pytest.mark.parametrize("text", ODD_TEXTS)
    def test_unusual_text_in_results_survives_a_round_trip(self, store, world, host, text):
        result = replace(world.sent(host), stderr=text, problem=text)
        assert world.save(result)
        assert world.read(result) == result

    def test_assigned_results_include_their_workunits_and_files(self, store, world, host):
        files = (world.file(), world.file(open_name="in_1", private=True))
        workunit = world.workunit(files=files)
        first, second = world.sent(host, workunit), world.sent(host)
        world.sent(world.host())
        world.over(host)
        world.result()
        found = store.assigned_to(host.id)
        assert [each.result for each in found] == [first, second]
        assert found[0].workunit == workunit
        assert store.assigned_to(host.id + 99) == []

    def test_results_are_found_by_name_with_their_workunits(self, store, world, host):
        workunit = world.workunit(excluded=(3,))
        one, two = world.result(workunit), world.over(host)
        found = store.results_named([one.name, two.name, "unknown", *ODD_TEXTS])
        assert set(found) == {one.name, two.name}
        workunit.files = ()
        assert (found[one.name].result, found[one.name].workunit) == (one, workunit)
        assert found[two.name].result == two
        assert store.results_named([]) == {}

    @pytest.mark.parametrize(
        "change", [str.upper, lambda name: f"{name} ", lambda name: f"{name}\0"]
    )
    def test_result_names_must_match_exactly(self, store, world, change):
        result = world.result()
        assert store.results_named([change(result.name)]) == {}

    def test_a_result_whose_name_exists_is_left_as_it_is(self, store, world, host):
        workunit = world.workunit()
        result = world.sent(host, workunit)
        again = Result(0, result.name, workunit.id, created=1.0, stderr="other")
        fresh = Result(0, "fresh", workunit.id, created=1.0)
        store.add_results([again, fresh, fresh])
        assert world.read(result) == result
        assert [each.name for each in store.results_of([workunit.id])[workunit.id]] == [
            result.name,
            "fresh",
        ]

    def test_adding_no_results_adds_none(self, store, world):
        store.add_results([])
        assert store.counts()["unsent"] == 0

    def test_results_of_a_workunit_come_in_order(self, store, world, host):
        one, two, empty = world.workunits(3)
        first = world.over(host, one)
        other = world.result(two)
        second = world.result(one)
        found = store.results_of([one.id, two.id, empty.id])
        assert found[one.id] == [first, second]
        assert found[two.id] == [other]
        assert not found.get(empty.id)
        assert not store.results_of([])

    def test_counts_cover_hosts_and_each_result_state(self, store, world):
        names = {"hosts", "unsent", "in_progress", "over"}
        names |= {"waiting_validation", "waiting_assimilation"}
        assert store.counts() == dict.fromkeys(names, 0)
        one = world.host()
        world.host(merged_into=one.id)
        store.server_host()
        world.results(world.workunit(need_validate=True), 3)
        world.sent(one)
        world.sent(one)
        world.over(one)
        assert store.counts() == {
            "hosts": 1,
            "unsent": 3,
            "in_progress": 2,
            "over": 1,
            "waiting_validation": 1,
            "waiting_assimilation": 0,
        }
