"""Tests for the quorum rules, given that one person may have many accounts and hosts."""

from __future__ import annotations

from dataclasses import replace
from itertools import permutations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pymw_bridge.boinc.states import Reach, ValidateState
from pymw_bridge.boinc.transfer.tokens import keyed_random
from pymw_bridge.boinc.validation.quorum import QuorumContext, Verdict, decide
from pymw_bridge.boinc.validation.trust import needs_replay, skips_replication
from tests.pymw_bridge.boinc.validation.factories import SETTINGS, a_host, a_success, a_workunit

SERVER = 0
LUCKY = next(n for n in range(99) if keyed_random(SETTINGS.secret, f"app_1_{n}") > 0.9) + 1
UNLUCKY = next(n for n in range(99) if keyed_random(SETTINGS.secret, f"app_1_{n}") < 0.1) + 1


def the_decision(results, workunit=None, *, trusted=(), established=(), **more):
    """Return the quorum decision (`decide`) for the results.

    Each result's host is built from the result's host ID and owner.
    """
    rules = more.pop("rules", SETTINGS)
    streaks, distrusted = more.pop("streaks", {}), more.pop("distrusted", ())
    hosts = {
        result.host: a_host(
            result.host,
            result.owner,
            trusted=result.host in trusted or result.owner == SERVER,
            distrusted="lied" if result.host in distrusted else "",
            consecutive_valid=streaks.get(result.host, 0),
        )
        for result in results
    }
    voters = QuorumContext(hosts, established, more.pop("admitted", None))
    return decide(workunit or a_workunit(**more), results, voters, rules)


def test_two_first_time_owners_never_make_a_quorum():
    decision = the_decision([a_success(1), a_success(2)])
    assert decision.verdict is Verdict.TRUSTED_NEEDED
    assert not decision.valid


def test_many_first_time_owners_do_not_make_a_quorum_either():
    crowd = [a_success(number) for number in range(1, 30)]
    assert the_decision(crowd).verdict is Verdict.TRUSTED_NEEDED


def test_two_owners_are_a_quorum_if_one_is_established():
    decision = the_decision([a_success(1), a_success(2)], established={2})
    assert (decision.verdict, decision.canonical) == (Verdict.CANONICAL, 1)
    assert decision.valid == {1, 2}
    assert decision.confirmed
    assert not decision.refuted


def test_many_hosts_of_one_owner_count_once():
    farm = [a_success(number, owner=7) for number in range(1, 6)]
    assert the_decision(farm, established={7}).verdict is Verdict.MORE


def test_a_quorum_of_one_still_needs_two_owners_without_trust():
    rules = replace(SETTINGS, quorum=1)
    alone = the_decision([a_success(1)], established={1}, rules=rules, min_quorum=1)
    assert alone.verdict is Verdict.MORE


def test_a_workunit_may_ask_for_a_larger_quorum():
    two = [a_success(1), a_success(2)]
    assert the_decision(two, established={1, 2}, min_quorum=3).verdict is Verdict.MORE
    three = [*two, a_success(3)]
    assert the_decision(three, established={1}, min_quorum=3).verdict is Verdict.CANONICAL


def test_a_result_from_an_owner_excluded_later_does_not_count():
    both = [a_success(1), a_success(2)]
    decision = the_decision(both, established={1, 2}, trusted={2}, excluded=(2,))
    assert (decision.verdict, decision.discounted) == (Verdict.MORE, {2})


def test_a_distrusted_hosts_result_does_not_count():
    decision = the_decision([a_success(1), a_success(2)], established={1, 2}, distrusted={2})
    assert decision.verdict is Verdict.MORE
    assert decision.discounted == {2}


def test_distrust_overrides_trust_and_a_long_streak():
    results = [a_success(1), a_success(2)]
    decision = the_decision(results, trusted={1}, distrusted={1}, streaks={1: 1000})
    assert decision.verdict is Verdict.MORE


def test_results_of_owners_who_are_not_admitted_do_not_count():
    decision = the_decision([a_success(1), a_success(2)], established={1, 2}, admitted={1})
    assert decision.verdict is Verdict.MORE
    assert decision.discounted == {2}


def test_the_server_needs_no_admission():
    decision = the_decision([a_success(1, owner=SERVER)], admitted=set())
    assert decision.canonical == 1


def test_without_results_there_is_nothing_to_decide():
    assert the_decision([]).verdict is Verdict.NONE
    assert the_decision([a_success(1)], distrusted={1}).verdict is Verdict.NONE


def test_disagreement_requires_a_trusted_host():
    results = [a_success(1), a_success(2, "lie"), a_success(3)]
    assert the_decision(results, established={1, 2, 3}).verdict is Verdict.TRUSTED_NEEDED


def test_the_servers_result_decides_at_once():
    results = [a_success(1, "lie"), a_success(2, "lie"), a_success(3, owner=SERVER)]
    decision = the_decision(results, established={1, 2})
    assert (decision.canonical, decision.invalid) == (3, {1, 2})
    assert decision.refuted


def test_a_trusted_host_and_another_owner_win_against_those_who_disagree():
    results = [a_success(1, "lie"), a_success(2), a_success(3, "lie"), a_success(4)]
    decision = the_decision(results, trusted={4}, established={1, 3})
    assert (decision.canonical, decision.valid) == (4, {2, 4})
    assert (decision.invalid, decision.refuted) == ({1, 3}, True)


def test_a_trusted_host_without_a_streak_needs_confirmation():
    assert the_decision([a_success(LUCKY)], trusted={LUCKY}).verdict is Verdict.MORE


def test_a_reliable_host_needs_no_confirmation():
    decision = the_decision([a_success(LUCKY)], trusted={LUCKY}, streaks={LUCKY: 10})
    assert decision.canonical == LUCKY
    assert not decision.confirmed


def test_a_reliable_host_is_spot_checked():
    check = the_decision([a_success(UNLUCKY)], trusted={UNLUCKY}, streaks={UNLUCKY: 10})
    assert check.verdict is Verdict.MORE


def test_a_reliable_host_cannot_override_a_disagreement_alone():
    results = [a_success(LUCKY), a_success(LUCKY + 1, "other")]
    decision = the_decision(results, trusted={LUCKY}, streaks={LUCKY: 10})
    assert decision.verdict is Verdict.TRUSTED_NEEDED


def test_spot_checks_become_rarer_but_never_end():
    names = [f"app_{number}_0" for number in range(2000)]
    shares = []
    for streak in (10, 100):
        host = a_host(1, trusted=True, consecutive_valid=streak)
        shares.append(
            sum(not skips_replication(host, name, SETTINGS) for name in names) / len(names)
        )
    assert shares[0] == pytest.approx(1 / 10, abs=0.03)
    assert shares[1] == pytest.approx(1 / 100, abs=0.01)
    assert shares[1] > 0


def test_a_share_of_workunits_is_picked_for_a_rerun():
    rules = replace(SETTINGS, replay_share=0.05)
    drawn = sum(needs_replay(f"app_{number}", rules) for number in range(4000))
    assert drawn / 4000 == pytest.approx(0.05, abs=0.015)
    assert not any(needs_replay(f"app_{number}", SETTINGS) for number in range(100))


def test_a_host_that_nobody_trusts_is_never_reliable():
    decision = the_decision([a_success(LUCKY)], streaks={LUCKY: 10_000}, established={LUCKY})
    assert decision.verdict is Verdict.MORE


def test_faults_are_confirmed_by_a_trusted_host_only():
    charges = [a_success(1, faults=True), a_success(2, faults=True)]
    assert the_decision(charges, established={1, 2}).verdict is Verdict.TRUSTED_NEEDED
    assert the_decision(charges, established={1, 2}, trusted={2}).canonical == 2


def test_a_workunit_picked_for_a_rerun_needs_a_trusted_host():
    results = [a_success(1), a_success(2)]
    decision = the_decision(results, established={1, 2}, needs_trusted=True)
    assert decision.verdict is Verdict.TRUSTED_NEEDED
    assert the_decision(results[:1], needs_trusted=True).verdict is Verdict.MORE


def test_a_result_of_trusted_only_work_still_needs_trusted_confirmation():
    decision = the_decision([a_success(1)], trusted={1}, reach=Reach.TRUSTED, min_quorum=1)
    assert decision.verdict is Verdict.TRUSTED_NEEDED


def test_disagreeing_trusted_hosts_require_another_trusted_result():
    results = [a_success(1), a_success(2), a_success(3, "other"), a_success(4, "other")]
    assert the_decision(results, trusted={1, 3}).verdict is Verdict.TRUSTED_NEEDED


def test_believe_all_accepts_a_single_result():
    rules = replace(SETTINGS, believe_all=True)
    assert the_decision([a_success(1, faults=True)], rules=rules).canonical == 1


def test_the_server_overrides_hosts_even_with_believe_all():
    rules = replace(SETTINGS, believe_all=True)
    results = [a_success(1, "lie"), a_success(2, owner=SERVER)]
    assert the_decision(results, rules=rules).canonical == 2


def test_late_results_are_compared_with_a_confirmed_canonical_result():
    canonical = a_success(1, validate_state=ValidateState.VALID)
    results = [canonical, a_success(2), a_success(3, "lie")]
    decision = the_decision(results, canonical=1, trusted={2})
    assert (decision.canonical, decision.valid, decision.invalid) == (1, {1, 2}, {3})
    assert decision.refuted


@pytest.mark.parametrize("trusted", [(), (1,)], ids=["two volunteers", "one trusted host"])
def test_a_late_result_can_challenge_an_unconfirmed_canonical_result(trusted):
    canonical = a_success(1, "lie", validate_state=ValidateState.VALID)
    others = [] if trusted else [replace(canonical, id=2, host=2, owner=2)]
    decision = the_decision([canonical, *others, a_success(3)], canonical=1, trusted=trusted)
    assert decision.verdict is Verdict.TRUSTED_NEEDED
    assert not decision.valid | decision.invalid


def test_the_server_overturns_a_canonical_result():
    lies = [a_success(n, "lie", validate_state=ValidateState.VALID) for n in (1, 2)]
    decision = the_decision([*lies, a_success(3), a_success(4, owner=SERVER)], canonical=1)
    assert (decision.canonical, decision.valid, decision.invalid) == (4, {3, 4}, {1, 2})
    assert decision.refuted


def test_a_distrusted_canonical_result_is_not_used_to_judge_others():
    results = [a_success(1, "lie", validate_state=ValidateState.VALID), a_success(2)]
    decision = the_decision(results, canonical=1, distrusted={1})
    assert not decision.valid | decision.invalid


def test_invalid_and_unexamined_results_do_not_count():
    refused = a_success(1, validate_state=ValidateState.INVALID)
    decision = the_decision([refused, a_success(2, ""), a_success(3)], established={1, 2, 3})
    assert decision.verdict is Verdict.MORE


def test_the_keyed_random_number_depends_only_on_secret_and_name():
    assert keyed_random(b"s", "name") == keyed_random(b"s", "name")
    assert (
        len({keyed_random(b"s", "name"), keyed_random(b"t", "name"), keyed_random(b"s", "other")})
        == 3
    )
    assert all(0 <= keyed_random(b"s", str(number)) < 1 for number in range(100))


votes = st.lists(
    st.tuples(st.integers(1, 5), st.sampled_from("AB"), st.booleans()), min_size=1, max_size=4
)


@settings(max_examples=60, deadline=None)
@given(votes, st.sets(st.integers(1, 4)), st.sets(st.integers(1, 5)))
def test_the_order_of_results_does_not_matter(votes, trusted, established):
    results = [
        a_success(number, digest, owner=owner, faults=faults)
        for number, (owner, digest, faults) in enumerate(votes, start=1)
    ]
    decisions = [
        the_decision(list(order), trusted=trusted, established=established)
        for order in permutations(results)
    ]
    assert all(decision == decisions[0] for decision in decisions)


@settings(max_examples=200, deadline=None)
@given(votes, st.sets(st.integers(1, 5)))
def test_one_liar_with_any_number_of_hosts_never_wins(votes, established):
    liar = 1
    results = [
        a_success(number, "lie" if owner == liar else "truth", owner=owner)
        for number, (owner, _, _) in enumerate(votes, start=1)
    ]
    decision = the_decision(results, established=established)
    by_id = {result.id: result for result in results}
    assert all(by_id[number].owner != liar for number in decision.valid)
