"""Grouping of code that is in too many submissions or reference solutions to list in pairs.

Such code is either starter code or a solution that has spread, and only staff can tell which.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence, Set
from dataclasses import dataclass
from itertools import chain

from tournament.core.digests import repr_digest

from .fingerprints import ALWAYS_REPORT_SHARED, MIN_COMMONPLACE, MIN_SHARE, MIN_SHARED

MAX_GROUPS = 50
MIN_OVERLAP = 0.8
"""The fraction of their teams that a short passage and a group must have in common to be merged."""


@dataclass(frozen=True)
class Group:
    """Shared code, and the teams and reference solutions that have it, largest share first."""

    fingerprints: frozenset[int]
    teams: tuple[int, ...]
    references: tuple[str, ...] = ()

    @property
    def key(self) -> str:
        """A digest of the code, by which a form refers to exactly the group that was shown."""
        return repr_digest(sorted(self.fingerprints))[:16]


def groups_of(
    widespread: Mapping[int, Sequence[int]], references: Mapping[int, Sequence[str]] | None = None
) -> list[Group]:
    """Group code fingerprints by the teams that have them, the group with the most code first.

    Long passages with different teams stay apart, so that staff can mark one as starter code
    without hiding a solution that some of those teams share. Leftover passages form one last group.
    A group may have a single team if reference solutions have its code too.
    """
    by_teams: dict[frozenset[int], list[int]] = defaultdict(list)
    for fingerprint, owners in widespread.items():
        by_teams[frozenset(owners)].append(fingerprint)
    merged: dict[frozenset[int], list[int]] = {}
    scattered: list[int] = []
    for teams, code in sorted(by_teams.items(), key=lambda item: (-len(item[1]), min(item[1]))):
        alike = (one for one in merged if len(one & teams) >= MIN_OVERLAP * len(one | teams))
        if len(code) < ALWAYS_REPORT_SHARED and (group := next(alike, None)):
            merged[group] += code
        elif len(code) >= MIN_SHARED and len(merged) < MAX_GROUPS - 1:
            merged[teams] = code
        else:
            scattered += code
    *groups, rest = (
        _group(code, widespread, references or {}) for code in (*merged.values(), scattered)
    )
    groups = [one for one in groups if len(one.teams) > 1 or (one.teams and one.references)]
    return groups + [rest] * (len(rest.teams) > 1)


def users_of(code: Set[int], teams: Mapping[int, Iterable[int]]) -> Group:
    """Return a `Group` of the teams with at least `MIN_COMMONPLACE` of the fingerprints `code`."""
    owners: defaultdict[int, list[int]] = defaultdict(list)
    for team, fingerprints in teams.items():
        for fingerprint in filter(code.__contains__, fingerprints):
            owners[fingerprint].append(team)
    return _group(list(owners), owners, {})


def _group(
    code: Sequence[int],
    widespread: Mapping[int, Sequence[int]],
    references: Mapping[int, Sequence[str]],
) -> Group:
    counts = Counter(team for fingerprint in code for team in widespread[fingerprint])
    teams = (team for team, count in counts.most_common() if count >= MIN_COMMONPLACE)
    outside = Counter(chain.from_iterable(references.get(one, ()) for one in code))
    needed = max(MIN_SHARED, MIN_SHARE * len(code))
    keys = (key for key, count in outside.most_common() if count >= needed)
    return Group(frozenset(code), tuple(teams), tuple(keys))
