"""Tests for assigning work to hosts: limits, eligibility, platforms and randomised order."""

from __future__ import annotations

from dataclasses import replace

import pytest

from pymw_bridge.boinc.states import ErrorMask, Reach, ServerState
from tests.pymw_bridge.boinc.fake_client import LINUX, PC
from tests.pymw_bridge.boinc.sqlite_project import Client, SqliteProject, an_app


def test_a_sent_result_records_its_deadline_host_and_owner(
    world: SqliteProject, ada: Client
) -> None:
    world.submit(delay_bound=5000.0)
    (name,) = ada.fetch()
    result = world.result(name)
    assert result.server_state is ServerState.IN_PROGRESS
    assert (result.host, result.sent, result.deadline) == (
        ada.hostid,
        world.now,
        world.now + 5000.0,
    )
    assert result.owner == _owner(world, ada)
    assert result.app_version == 1


def test_no_work_is_sent_unless_requested(world: SqliteProject, ada: Client) -> None:
    world.submit()
    assert ada.call().results == ()
    assert ada.call(cpu_req_secs=100, dont_send_work=True).results == ()


def test_a_client_gets_as_much_as_it_asks_for(world: SqliteProject, ada: Client) -> None:
    world.submit(30)
    assert len(ada.fetch(seconds=1)) == 1  # every client requests 1 s when it attaches
    assert len(ada.fetch(seconds=100)) == 2
    assert len(ada.fetch(seconds=1, instances=1)) == 1


def test_the_number_of_results_per_reply_is_limited(world: SqliteProject, ada: Client) -> None:
    world.configure(most_per_request=3)
    world.submit(30)
    assert len(ada.fetch()) == 3


@pytest.mark.parametrize(
    ("seconds", "most"),
    [(1.0, 32), (30.0, 12), (60.0, 6), (89.0, 5), (90.0, 5), (600.0, 4)],
)
def test_a_host_gets_only_enough_work_to_stay_busy(
    world: SqliteProject, ada: Client, seconds: float, most: int
) -> None:
    world.submit(60, seconds_estimate=seconds)
    credit_valid_results(world, ada)
    taken = [ada.fetch() for _ in range(5)]
    assert sum(map(len, taken)) == most


def test_a_slow_host_gets_less_work_in_advance(world: SqliteProject, ada: Client) -> None:
    ada.call()
    world.store.record_outcomes(ada.hostid, valid=1, elapsed=1000.0)
    world.submit(60, seconds_estimate=1.0)
    assert len(ada.fetch()) == 4


def test_a_host_whose_first_job_compiled_the_image_gets_work_in_advance(
    world: SqliteProject, ada: Client
) -> None:
    ada.host = replace(PC, p_ncpus=1)
    world.submit(60, seconds_estimate=5.0)
    (first,) = ada.fetch(seconds=1)
    world.now += 85
    world.upload(first)
    ada.report(first, elapsed=80.0)
    assert len(ada.fetch()) == 7


def test_short_past_jobs_do_not_inflate_a_hosts_estimated_speed(
    world: SqliteProject, ada: Client
) -> None:
    ada.call()
    world.store.record_outcomes(ada.hostid, valid=1, elapsed=1.0)
    world.submit(60, seconds_estimate=1800.0)
    assert len(ada.fetch()) == 4


def test_no_work_is_sent_for_cores_that_boinc_may_not_use(
    world: SqliteProject, ada: Client
) -> None:
    world.submit(20, seconds_estimate=1000.0)
    ada.host = replace(PC, max_ncpus_pct=50.0)
    assert len(ada.fetch()) == 2


def test_the_claimed_number_of_cores_is_capped(world: SqliteProject, ada: Client) -> None:
    world.configure(most_per_request=10_000)
    world.submit(300, seconds_estimate=1000.0)
    ada.host = replace(PC, p_ncpus=60_000)
    credit_valid_results(world, ada)
    assert len(ada.fetch()) == 256


@pytest.mark.parametrize(("valid", "most"), [(0, 16), (3, 16), (5, 20), (25, 100)])
def test_the_work_limit_grows_with_a_hosts_valid_results(
    world: SqliteProject, ada: Client, valid: int, most: int
) -> None:
    """Otherwise a new host could claim hundreds of cores and take a whole tournament's jobs."""
    world.configure(most_per_request=10_000)
    world.submit(300, seconds_estimate=1.0)
    ada.host = replace(PC, p_ncpus=256)
    credit_valid_results(world, ada, valid)
    assert len(ada.fetch()) == most


def test_a_trusted_host_gets_work_for_all_cores_at_once(world: SqliteProject, ada: Client) -> None:
    world.configure(most_per_request=10_000)
    world.submit(100, seconds_estimate=1000.0)
    ada.host = replace(PC, p_ncpus=64)
    _trust(world, ada)
    assert len(ada.fetch()) == 64


def credit_valid_results(world: SqliteProject, client: Client, valid: int = 1000) -> None:
    """Register the client's host and credit it with `valid` valid results."""
    client.call()
    world.store.record_outcomes(client.hostid, valid=valid)


def test_the_daily_quota_resets_the_next_day(world: SqliteProject, ada: Client) -> None:
    world.configure(daily_quota=1)
    world.submit(30, seconds_estimate=1.0)
    assert len(ada.fetch()) == 4  # one per core
    reply = ada.call(cpu_req_secs=100)
    assert reply.results == ()
    assert "Daily quota reached" in reply.messages[0].text
    world.now += 86_400
    assert len(ada.fetch()) == 4


def test_a_host_that_keeps_failing_gets_one_job_at_a_time(
    world: SqliteProject, ada: Client
) -> None:
    world.submit(30, seconds_estimate=1.0)
    ada.call()
    world.store.record_outcomes(ada.hostid, errors=3)
    assert len(ada.fetch()) == 1
    assert ada.fetch() == []
    world.store.record_outcomes(ada.hostid, valid=1)
    assert len(ada.fetch()) > 1


def test_a_good_host_that_failed_keeps_all_its_cores_busy(
    world: SqliteProject, ada: Client
) -> None:
    world.submit(30, seconds_estimate=1.0)
    ada.call()
    world.store.record_outcomes(ada.hostid, valid=20)
    world.store.record_outcomes(ada.hostid, errors=3)
    assert len(ada.fetch()) == 4


@pytest.mark.parametrize(
    ("bound", "word"),
    [
        ({"memory_bound": 15e9}, "memory"),
        ({"disk_bound": 2e11}, "disk"),
        ({"delay_bound": 50.0}, "deadline"),
    ],
)
def test_a_host_without_enough_resources_gets_a_message_instead_of_work(
    world: SqliteProject, ada: Client, bound: dict[str, object], word: str
) -> None:
    world.submit(**bound)
    reply = ada.call(cpu_req_secs=100)
    assert reply.results == ()
    assert word in reply.messages[0].text


def test_unsuitable_workunits_do_not_block_the_queue(world: SqliteProject, ada: Client) -> None:
    world.submit(5, memory_bound=15e9)
    units = world.submit(1)
    assert ada.fetch() == [f"{units[0].name}_0"]


# Owners and trust.


def test_no_owner_computes_a_workunit_twice_not_even_on_two_hosts(
    world: SqliteProject, ada: Client, bob: Client
) -> None:
    world.submit(3, results=2)
    second = Client(ada.key, replace(PC, domain_name="second", host_cpid="d" * 32), world=world)
    names = ada.fetch()
    assert len({name.rsplit("_", 1)[0] for name in names}) == len(names) == 3
    assert second.fetch() == []
    assert len(bob.fetch()) == 3


def test_an_owner_who_failed_a_workunit_cannot_retry_it_at_once(
    world: SqliteProject, ada: Client
) -> None:
    world.submit(1, results=2)
    (name,) = ada.fetch()
    ada.report(name, exit_status=1)
    reply = ada.call(cpu_req_secs=100)
    assert reply.results == ()
    assert "other computers" in reply.messages[0].text


def test_an_owner_who_failed_a_workunit_can_retry_it_after_a_delay(
    world: SqliteProject, ada: Client
) -> None:
    world.submit(1, results=4)
    (name,) = ada.fetch()
    ada.report(name, exit_status=1)
    world.now += world.settings.retake_delay - 1
    assert ada.fetch() == []
    world.now += 1
    (again,) = ada.fetch()
    assert again.rsplit("_", 1)[0] == name.rsplit("_", 1)[0]
    assert again != name


def test_the_retake_delay_doubles_after_each_failure(world: SqliteProject, ada: Client) -> None:
    """An owner who aborts every job must not exhaust a workunit's attempts within an hour."""
    world.submit(1, results=4)
    for wait in (300, 600, 1200):
        (name,) = ada.fetch()
        ada.report(name, exit_status=203)
        world.now += wait - 1
        assert ada.fetch() == []
        world.now += 1
    assert len(ada.fetch()) == 1


def test_an_owner_who_returned_an_output_never_gets_the_workunit_again(
    world: SqliteProject, ada: Client
) -> None:
    world.submit(1, results=3)
    (name,) = ada.fetch()
    ada.report(name, exit_status=1)
    world.now += world.settings.retake_delay
    (again,) = ada.fetch()
    ada.compute(again)
    world.now += 1e6
    assert ada.fetch() == []


def test_an_owner_who_is_retrying_a_workunit_gets_no_second_copy(
    world: SqliteProject, ada: Client
) -> None:
    world.submit(1, results=3)
    (name,) = ada.fetch()
    ada.report(name, exit_status=1)
    world.now += world.settings.retake_delay
    assert len(ada.fetch()) == 1
    world.now += 10 * world.settings.retake_delay
    second = Client(ada.key, replace(PC, domain_name="second", host_cpid="d" * 32), world=world)
    assert second.fetch() == []


def test_an_excluded_owner_does_not_get_the_workunit(
    world: SqliteProject, ada: Client, bob: Client
) -> None:
    ada.call()
    world.submit(2, excluded=(_owner(world, ada),))
    assert ada.fetch() == []
    assert len(bob.fetch()) == 2


def test_private_work_goes_to_trusted_hosts_only(
    world: SqliteProject, ada: Client, bob: Client
) -> None:
    world.submit(2, reach=Reach.TRUSTED)
    _trust(world, bob)
    assert ada.fetch() == []
    assert len(bob.fetch()) == 2


def test_trusted_only_results_are_offered_to_the_server_first(
    world: SqliteProject, ada: Client, bob: Client
) -> None:
    world.submit(1, needs_trusted=True)
    _trust(world, bob)
    assert bob.fetch() == []
    world.now += world.settings.trusted_wait
    assert ada.fetch() == []
    assert len(bob.fetch()) == 1


def test_believe_all_sends_trusted_only_work_to_any_host(world: SqliteProject, ada: Client) -> None:
    world.configure(believe_all=True)
    world.submit(1, reach=Reach.TRUSTED)
    assert len(ada.fetch()) == 1


def test_a_distrusted_host_gets_a_notice_and_no_work(world: SqliteProject, ada: Client) -> None:
    world.submit()
    ada.call()
    world.store.distrust_host(ada.hostid, reason="its results were forged")
    reply = ada.call(cpu_req_secs=100)
    assert reply.results == ()
    assert (reply.messages[0].notice, reply.next_rpc_delay) == (True, 240.0)
    assert "forged" in reply.messages[0].text


def test_a_finished_or_cancelled_workunit_is_not_sent(world: SqliteProject, ada: Client) -> None:
    done, failed, open_one = world.submit(3)
    done.canonical, failed.error_mask = 77, ErrorMask.CANCELLED
    world.store.save_workunits([done, failed])
    assert ada.fetch() == [f"{open_one.name}_0"]


# Platforms.


def test_a_host_on_an_unsupported_platform_gets_a_message(
    world: SqliteProject, ada: Client
) -> None:
    world.submit()
    ada.platforms = ("windows_x86_64",)
    reply = ada.call(cpu_req_secs=100)
    assert reply.results == ()
    assert "operating system" in reply.messages[0].text


def test_the_newest_version_for_the_best_platform_is_sent(
    world: SqliteProject, ada: Client
) -> None:
    world.publish(an_app(number=102))
    world.publish(an_app(number=103, platform="i686-pc-linux-gnu"))
    world.submit()
    ada.platforms = (LINUX, "i686-pc-linux-gnu")
    reply = ada.call(cpu_req_secs=1)
    (version,) = reply.app_versions
    assert (version.version_num, version.platform) == (102, LINUX)
    assert (reply.results[0].version_num, reply.results[0].platform) == (102, LINUX)


def test_a_lost_result_is_resent_with_the_current_app_version(
    world: SqliteProject, ada: Client
) -> None:
    world.submit()
    ada.call()
    ada.send(ada.request(cpu_req_secs=1))
    newest = world.publish(an_app(number=105))
    (job,) = ada.call().results
    assert job.version_num == 105
    assert world.result(job.name).app_version == newest.id


# Dispatch order.


def test_the_highest_priority_goes_first(world: SqliteProject, ada: Client) -> None:
    world.submit(20)
    (urgent,) = world.submit(1, priority=5)
    assert ada.fetch(seconds=1) == [f"{urgent.name}_0"]


def test_the_oldest_queued_results_are_sent_first(world: SqliteProject, ada: Client) -> None:
    world.submit(64)
    world.now += 1
    later = {f"{unit.name}_0" for unit in world.submit(64)}
    assert later.isdisjoint(ada.fetch())


def test_the_choice_among_queued_results_is_random(world: SqliteProject) -> None:
    world.submit(64)
    first = [world.volunteer(f"v{n}", domain_name=f"v{n}").fetch(1)[0] for n in range(20)]
    numbers = [int(name.split("_")[1], 16) for name in first]
    assert numbers != sorted(numbers)
    assert max(numbers) > 20


def test_consecutive_requests_by_two_owners_rarely_share_a_workunit(world: SqliteProject) -> None:
    world.submit(64, results=2, seconds_estimate=1.0)
    friends = [world.volunteer(name) for name in ("carl", "dora")]
    pairs = [tuple(each.fetch(1)[0].rsplit("_", 1)[0] for each in friends) for _ in range(10)]
    assert sum(one == other for one, other in pairs) <= 2


def test_a_host_finds_eligible_work_behind_ineligible_work(
    world: SqliteProject, ada: Client
) -> None:
    ada.call()
    world.submit(200, excluded=(_owner(world, ada),))
    world.submit(1)
    assert len(ada.fetch()) == 1


def test_eligible_work_deep_in_the_queue_is_found_within_a_few_requests(
    world: SqliteProject, ada: Client
) -> None:
    ada.call()
    world.submit(600, excluded=(_owner(world, ada),))
    world.submit(600)
    found: list[str] = []
    for _ in range(12):
        world.now += 30
        found += ada.fetch(1)
    assert found


def _owner(world: SqliteProject, client: Client) -> int:
    device = world.store.device(client.key)
    assert device is not None
    return device.owner


def _trust(world: SqliteProject, client: Client) -> None:
    """Switch the client to a trusted copy of its host record."""
    client.call()
    host = world.store.host(client.hostid)
    assert host is not None
    client.hostid = world.store.add_host(replace(host, trusted=True)).id


def test_a_host_that_was_too_slow_once_may_try_again(world: SqliteProject, ada: Client) -> None:
    ada.call()
    world.store.record_outcomes(ada.hostid, elapsed=1990.0)  # e.g. the owner was using the computer
    world.submit(3, delay_bound=1800.0, seconds_estimate=60.0)
    assert len(ada.fetch()) == 1
