"""Whom to believe: which of the results of a workunit is canonical, as a pure function.

Accounts are free, so the number of hosts says nothing. What counts are owners, what they have
done before, and hosts that an instructor trusts. A workunit's evidence is the same on every
machine: of two digests at least one is false.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from enum import Enum, auto

from pymw_bridge.boinc.rows import Host, Result, Workunit
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.states import Reach
from pymw_bridge.boinc.validation.transitioner import is_viable
from pymw_bridge.boinc.validation.trust import SERVER_OWNER, goes_alone

__all__ = ["Decision", "Electorate", "Verdict", "decide"]


class Verdict(Enum):
    """What the results of a workunit come to."""

    CANONICAL = auto()  # one of them is right
    MORE = auto()  # one more result, of anybody
    TRUSTED_NEEDED = auto()  # one more result, of the server or a trusted host
    NONE = auto()  # nothing to decide on


@dataclass(frozen=True, slots=True)
class Electorate:
    """Who computed: `hosts` by number, and which owners are `established`.

    `admitted` are the owners whose hosts may take part, None if all of them may.
    """

    hosts: Mapping[int, Host]
    established: Collection[int] = ()
    admitted: Collection[int] | None = None

    def counts(self, result: Result) -> bool:
        """Whether anything that this result's host says counts."""
        host = self.hosts.get(result.host)
        if host is None or host.distrusted:
            return False
        return self.admitted is None or result.owner in {SERVER_OWNER, *self.admitted}

    def trusts(self, result: Result) -> bool:
        """Whether the word of this result's host is more than one voice."""
        return self.counts(result) and self.hosts[result.host].trusted


@dataclass(frozen=True, slots=True)
class Decision:
    """Ids of results by what they are found to be; `canonical` is one of `valid`, or 0.

    `discounted`: their hosts count for nothing, here or at all. `confirmed`: results of two owners
    agree on what is valid, or the server said so. `refuted`: a trusted host says that the invalid
    ones are wrong.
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
    """Results with one digest."""

    results: tuple[Result, ...]
    owners: frozenset[int]
    trusted: tuple[Result, ...]

    @property
    def by_server(self) -> bool:
        return SERVER_OWNER in self.owners

    def says(self, result: Result) -> bool:
        """Whether this is what a result says."""
        return self.results[0].digest == result.digest

    @property
    def best(self) -> Result:
        """The server's result, else a trusted host's, else the oldest."""
        server = [result for result in self.results if result.owner == SERVER_OWNER]
        return min(server or self.trusted or self.results, key=lambda result: result.id)


def decide(
    workunit: Workunit,
    results: Sequence[Result],
    electorate: Electorate,
    settings: ProjectSettings,
) -> Decision:
    """Decide on the examined results of a workunit (those with a digest).

    With a canonical result, later ones are compared with it: where nobody vouches for the hosts
    that made it, a different one calls the server, whose word may make another one canonical.
    Depends on nothing but the arguments, and not on the order of the results.
    """
    examined = [result for result in results if is_viable(result) and result.digest]
    # An owner may have become a party after the host got its result.
    parties = set(workunit.excluded)
    counting = [r for r in examined if electorate.counts(r) and r.owner not in parties]
    discounted = frozenset(result.id for result in examined) - {result.id for result in counting}
    groups = _groups(counting, electorate)
    winner = _winner(workunit, groups, electorate, settings)
    canonical = next((r for r in results if r.id == workunit.canonical), None)
    if canonical is not None and not (winner and winner.by_server):
        winner = next((group for group in groups if group.says(canonical)), None)
        # Nobody may be left who counts and says the same as the canonical result.
        if groups and (winner is None or _is_contested(workunit, winner, groups, settings)):
            return Decision(Verdict.TRUSTED_NEEDED, discounted=discounted)
    if winner is None:
        return Decision(_missing(workunit, groups, settings), discounted=discounted)
    stays = canonical is not None and winner.says(canonical)
    judged = examined if winner.by_server else counting  # it refutes those who do not count too
    return _won(winner, judged, discounted, workunit.canonical if stays else 0)


def _groups(results: Sequence[Result], electorate: Electorate) -> list[_Group]:
    groups = []
    for digest in sorted({result.digest for result in results}):
        members = tuple(result for result in results if result.digest == digest)
        trusted = tuple(result for result in members if electorate.trusts(result))
        groups.append(_Group(members, frozenset(r.owner for r in members), trusted))
    return groups


def _won(
    winner: _Group, judged: Sequence[Result], discounted: frozenset[int], canonical: int
) -> Decision:
    valid = frozenset(result.id for result in winner.results)
    return Decision(
        Verdict.CANONICAL,
        canonical=canonical or winner.best.id,
        valid=valid,
        invalid=frozenset(result.id for result in judged if not winner.says(result)),
        discounted=discounted,
        confirmed=len(winner.owners) > 1 or winner.by_server,
        refuted=bool(winner.trusted) or winner.by_server,
    )


def _is_contested(
    workunit: Workunit, winner: _Group, groups: list[_Group], settings: ProjectSettings
) -> bool:
    """Whether a result says something else than a canonical one that nobody vouches for."""
    quorum = max(2, settings.quorum, workunit.min_quorum)
    vouched = settings.believe_all or (winner.trusted and len(winner.owners) >= quorum)
    return len(groups) > 1 and not vouched and not winner.by_server


def _winner(
    workunit: Workunit,
    groups: list[_Group],
    electorate: Electorate,
    settings: ProjectSettings,
) -> _Group | None:
    """The group that is right; None if there is none yet, or two that contradict each other."""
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
    if _is_alone_enough(group, electorate, settings):
        return group
    return group if _is_enough_without_trust(workunit, group, electorate, quorum) else None


def _only(groups: list[_Group]) -> _Group | None:
    return groups[0] if len(groups) == 1 else None


def _is_alone_enough(group: _Group, electorate: Electorate, settings: ProjectSettings) -> bool:
    return any(
        goes_alone(electorate.hosts[result.host], result.name, settings) for result in group.trusted
    )


def _is_enough_without_trust(
    workunit: Workunit, group: _Group, electorate: Electorate, quorum: int
) -> bool:
    """Whether volunteers alone may settle it: several owners, not all of them new, no faults."""
    faults = any(result.faults for result in group.results)
    known = any(owner in electorate.established for owner in group.owners)
    several = len(group.owners) >= max(2, quorum)
    return several and known and not faults and not workunit.needs_trusted


def _missing(workunit: Workunit, groups: list[_Group], settings: ProjectSettings) -> Verdict:
    """What kind of result must be added so that there can be a winner.

    A workunit for trusted hosts only is confirmed by the server where they are few.
    """
    if not groups:
        return Verdict.NONE
    quorum = max(2, settings.quorum, workunit.min_quorum)
    enough = any(len(group.owners) >= quorum for group in groups)
    faults = any(result.faults for group in groups for result in group.results)
    if enough or faults or len(groups) > 1 or workunit.reach == Reach.TRUSTED:
        return Verdict.TRUSTED_NEEDED
    return Verdict.MORE
