"""The quorum rules that choose a workunit's canonical (accepted) result, as a pure function.

Anyone can register many hosts at no cost, so the number of agreeing hosts proves nothing. The rules
therefore consider the number of distinct owners, the owners' track records, and whether an
instructor trusts a host.

Results are compared by the digests (hashes) of their outputs. Workunits are deterministic, so if
two digests differ, at least one of the results is false.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from enum import Enum, auto

from pymw_bridge.boinc.rows import Host, Result, Workunit
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.states import Reach
from pymw_bridge.boinc.validation.transitioner import is_viable
from pymw_bridge.boinc.validation.trust import SERVER_OWNER, skips_replication

__all__ = ["Decision", "QuorumContext", "Verdict", "decide"]


class Verdict(Enum):
    CANONICAL = auto()  # a canonical result was found
    MORE = auto()  # another result is needed, from any host
    TRUSTED_NEEDED = auto()  # another result is needed, from the server or a trusted host
    NONE = auto()  # there are no results to compare


@dataclass(frozen=True, slots=True)
class QuorumContext:
    """The information about hosts and owners that a quorum decision needs.

    `hosts` is keyed by host ID. `established` contains the owners with a confirmed valid result and
    no distrusted host. `admitted` contains the owners whose hosts may take part, or is None if all
    may.
    """

    hosts: Mapping[int, Host]
    established: Collection[int] = ()
    admitted: Collection[int] | None = None

    def counts(self, result: Result) -> bool:
        """Return True if the result's host is not distrusted and its owner is admitted."""
        host = self.hosts.get(result.host)
        if host is None or host.distrusted:
            return False
        return self.admitted is None or result.owner in {SERVER_OWNER, *self.admitted}

    def trusts(self, result: Result) -> bool:
        return self.counts(result) and self.hosts[result.host].trusted


@dataclass(frozen=True, slots=True)
class Decision:
    """The verdict on a workunit, with the IDs of its valid, invalid and discounted results.

    - `canonical` is the ID of the valid result that is accepted as the workunit's answer, or 0.
    - `discounted` results do not count towards the quorum. Either their host is unknown or
      distrusted, or their owner is barred from the project or from this workunit.
    - `confirmed` is True if the valid results come from at least two owners or from the server.
    - `refuted` is True if the server or a trusted host contradicts the invalid results.
    """

    verdict: Verdict
    canonical: int = 0
    valid: frozenset[int] = frozenset()
    invalid: frozenset[int] = frozenset()
    discounted: frozenset[int] = frozenset()
    confirmed: bool = False
    refuted: bool = False


@dataclass(frozen=True, slots=True)
class _Group:
    """A group of results that have the same digest."""

    results: tuple[Result, ...]
    owners: frozenset[int]
    trusted: tuple[Result, ...]

    @property
    def by_server(self) -> bool:
        return SERVER_OWNER in self.owners

    def matches(self, result: Result) -> bool:
        return self.results[0].digest == result.digest

    @property
    def best(self) -> Result:
        """The best canonical result: the server's, else a trusted host's. The oldest wins ties."""
        server = [result for result in self.results if result.owner == SERVER_OWNER]
        return min(server or self.trusted or self.results, key=lambda result: result.id)


def decide(
    workunit: Workunit,
    results: Sequence[Result],
    context: QuorumContext,
    settings: ProjectSettings,
) -> Decision:
    """Compare the output digests of a workunit's results, and decide which results are valid.

    If the workunit already has a canonical (accepted) result, later results are compared with it.
    After a mismatch, the decision asks the server to compute the workunit, and the server's result
    can replace the canonical result. The server is not asked if the canonical result already has
    the support of either:

    - the server itself;
    - a quorum that includes a trusted host.

    The decision depends only on the arguments, and not on the order of the results.
    """
    examined = [result for result in results if is_viable(result) and result.digest]
    # An owner may have gained a conflict of interest after the result was sent.
    excluded = set(workunit.excluded)
    counting = [r for r in examined if context.counts(r) and r.owner not in excluded]
    discounted = frozenset(result.id for result in examined) - {result.id for result in counting}
    groups = _groups(counting, context)
    winner = _winner(workunit, groups, context, settings)
    canonical = next((r for r in results if r.id == workunit.canonical), None)
    if canonical is not None and not (winner and winner.by_server):
        winner = next((group for group in groups if group.matches(canonical)), None)
        # The results that support the canonical result may all have been discounted.
        if groups and (winner is None or _is_contested(workunit, winner, groups, settings)):
            return Decision(Verdict.TRUSTED_NEEDED, discounted=discounted)
    if winner is None:
        return Decision(_missing_result_verdict(workunit, groups, settings), discounted=discounted)
    stays = canonical is not None and winner.matches(canonical)
    # the server also refutes discounted results
    judged = examined if winner.by_server else counting
    return _decision_for(winner, judged, discounted, workunit.canonical if stays else 0)


def _groups(results: Sequence[Result], context: QuorumContext) -> list[_Group]:
    groups = []
    for digest in sorted({result.digest for result in results}):
        members = tuple(result for result in results if result.digest == digest)
        trusted = tuple(result for result in members if context.trusts(result))
        groups.append(_Group(members, frozenset(r.owner for r in members), trusted))
    return groups


def _decision_for(
    winner: _Group, judged: Sequence[Result], discounted: frozenset[int], canonical: int
) -> Decision:
    valid = frozenset(result.id for result in winner.results)
    return Decision(
        Verdict.CANONICAL,
        canonical=canonical or winner.best.id,
        valid=valid,
        invalid=frozenset(result.id for result in judged if not winner.matches(result)),
        discounted=discounted,
        confirmed=len(winner.owners) > 1 or winner.by_server,
        refuted=bool(winner.trusted) or winner.by_server,
    )


def _is_contested(
    workunit: Workunit, winner: _Group, groups: list[_Group], settings: ProjectSettings
) -> bool:
    """Return True if another result contradicts the canonical result and the server must decide."""
    quorum = max(2, settings.quorum, workunit.min_quorum)
    backed = settings.believe_all or (winner.trusted and len(winner.owners) >= quorum)
    return len(groups) > 1 and not backed and not winner.by_server


def _winner(
    workunit: Workunit,
    groups: list[_Group],
    context: QuorumContext,
    settings: ProjectSettings,
) -> _Group | None:
    """Return the accepted group of agreeing results, or None unless exactly one qualifies."""
    by_server = [group for group in groups if group.by_server]
    if by_server:
        return _only(by_server)
    if settings.believe_all and groups:
        return max(groups, key=lambda group: (len(group.owners), -group.best.id))
    quorum = max(settings.quorum, workunit.min_quorum)
    trusted = [group for group in groups if group.trusted and len(group.owners) >= quorum]
    if trusted or len(groups) != 1:
        return _only(trusted)
    (group,) = groups
    if _needs_no_confirmation(group, context, settings):
        return group
    return group if _is_enough_without_trust(workunit, group, context, quorum) else None


def _only(groups: list[_Group]) -> _Group | None:
    return groups[0] if len(groups) == 1 else None


def _needs_no_confirmation(
    group: _Group, context: QuorumContext, settings: ProjectSettings
) -> bool:
    return any(
        skips_replication(context.hosts[result.host], result.name, settings)
        for result in group.trusted
    )


def _is_enough_without_trust(
    workunit: Workunit, group: _Group, context: QuorumContext, quorum: int
) -> bool:
    """Return True if agreeing results from untrusted hosts are enough to decide the workunit.

    The group needs a quorum of at least two owners, and one of the owners must have a good track
    record (see `QuorumContext.established`). The results must not blame a submitted program for a
    fault, and the workunit must not require a trusted host.
    """
    faults = any(result.faults for result in group.results)
    established = any(owner in context.established for owner in group.owners)
    several = len(group.owners) >= max(2, quorum)
    return several and established and not faults and not workunit.needs_trusted


def _missing_result_verdict(
    workunit: Workunit, groups: list[_Group], settings: ProjectSettings
) -> Verdict:
    """Return whether an undecided workunit needs a result from any host or from a trusted one.

    Return `Verdict.NONE` if there are no results to compare.

    For a workunit that only trusted hosts may compute, the verdict is `TRUSTED_NEEDED`. That
    verdict also lets the server supply the result, which matters if there are too few trusted
    hosts.
    """
    if not groups:
        return Verdict.NONE
    quorum = max(2, settings.quorum, workunit.min_quorum)
    enough = any(len(group.owners) >= quorum for group in groups)
    faults = any(result.faults for group in groups for result in group.results)
    if enough or faults or len(groups) > 1 or workunit.reach == Reach.TRUSTED:
        return Verdict.TRUSTED_NEEDED
    return Verdict.MORE
