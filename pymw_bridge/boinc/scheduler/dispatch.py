"""Which waiting results a host gets: the longest waiting, but nobody can foresee which of them.

Two accomplices who want both results of one workunit must not be able to arrange it, so lots that
only the server can draw decide within a window of the queue. The number of windows looked at is
bounded: a request costs the same however long the queue is.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace

from pymw_bridge.boinc.rows import AppVersion, Assignment, Host
from pymw_bridge.boinc.scheduler.quota import Allowance, Refusal
from pymw_bridge.boinc.scheduler.reports import still_needed
from pymw_bridge.boinc.scheduler.retries import had_its_turn
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.states import Outcome, Reach, ServerState
from pymw_bridge.boinc.store import Store
from pymw_bridge.boinc.transfer.tokens import lot

__all__ = ["Chosen", "assign", "choose", "eligible", "versions_for"]

_WINDOW = 64  # results in a page of the queue
_MOST_PLATFORMS = 16
_PAGES = 4
_LEAPS = 2  # pages from farther behind when the head of the queue has nothing for this host
_LONGEST_LEAP = 17  # binary logarithm, of results


@dataclass(slots=True)
class Chosen:
    """What a host gets, and why it does not get more."""

    assignments: list[Assignment] = field(default_factory=list)
    refusal: Refusal | None = None


def versions_for(
    store: Store, platforms: Sequence[str], programs: Mapping[str, Sequence[str]]
) -> dict[str, AppVersion]:
    """By app of a workunit, the version for a host of these platforms.

    It is the one for the best platform, and of these the newest; `programs` as in the settings.
    """
    own: dict[str, AppVersion] = {}
    for version in store.app_versions(platforms[:_MOST_PLATFORMS]) if platforms else ():
        own.setdefault(version.app_name, version)
    found = {app: version for app, version in own.items() if app not in programs}
    for app, choices in programs.items():
        usable = [own[choice] for choice in choices if choice in own]
        if usable:
            found[app] = usable[0]
    return found


def assign(
    store: Store,
    allowance: Allowance,
    versions: Mapping[str, AppVersion],
    settings: ProjectSettings,
    *,
    now: float,
    batches: Collection[str] | None = None,
) -> Chosen:
    """Take results out of the queue for a host, write them, and say which they are, with files."""
    host = allowance.host
    chosen = _gather(store, allowance, versions, settings, now, batches)
    if not chosen.assignments:
        return chosen
    sent = [_sent(each, host, versions[each.workunit.app_name], now) for each in chosen.assignments]
    unsent = (int(ServerState.UNSENT), int(Outcome.INIT))
    written = store.save_results(
        [each.result for each in sent], was={each.result.id: unsent for each in sent}
    )
    files = store.input_files([each.workunit.id for each in sent])
    for each in sent:
        each.workunit.files = files.get(each.workunit.id, ())
    return Chosen([each for each in sent if each.result.id in written], chosen.refusal)


def choose(
    page: Sequence[Assignment],
    had: Collection[int],
    allowance: Allowance,
    fits: Callable[[Assignment], bool],
    draw: Callable[[str], float],
) -> Chosen:
    """Choose from one page until the allowance is used up. Pure, but for counting it down.

    `had` are the workunits that its owner had. `draw` gives a number to a result's name; within a
    priority the lowest come first.
    """
    chosen = Chosen()
    mine = set(had)
    for each in sorted(page, key=lambda one: (-one.result.priority, draw(one.result.name))):
        if allowance.satisfied:
            break
        if each.workunit.id in mine or not fits(each):
            chosen.refusal = chosen.refusal or Refusal.NOT_FOR_YOU
            continue
        refusal = allowance.refuses(each.workunit)
        if refusal is not None:
            chosen.refusal = refusal
            continue
        allowance.give(each.workunit)
        mine.add(each.workunit.id)
        chosen.assignments.append(each)
    return chosen


def eligible(
    each: Assignment,
    host: Host,
    versions: Mapping[str, AppVersion],
    settings: ProjectSettings,
    now: float,
) -> bool:
    """Whether a result may go to a host at all, as far as its row and its workunit tell."""
    result, workunit = each.result, each.workunit
    trusted = host.trusted or settings.believe_all
    reserved = result.for_trusted and now < result.created + settings.trusted_wait
    return (
        still_needed(workunit)
        and workunit.app_name in versions
        and host.owner not in workunit.excluded
        and (trusted or (workunit.reach is Reach.VOLUNTEERS and not result.for_trusted))
        and not reserved
    )


def _gather(
    store: Store,
    allowance: Allowance,
    versions: Mapping[str, AppVersion],
    settings: ProjectSettings,
    now: float,
    batches: Collection[str] | None,
) -> Chosen:
    """Page through the queue; a page that is not full is the last one."""
    host = allowance.host
    chosen = Chosen()
    after: tuple[int, float, int] | None = None

    def draw(subject: str) -> float:
        return lot(settings.secret, f"pairing|{host.id}|{host.rpc_seqno}|{now}|{subject}")

    def fits(each: Assignment) -> bool:
        is_theirs = batches is None or each.workunit.batch in batches
        return is_theirs and eligible(each, host, versions, settings, now)

    for number in range(_PAGES + _LEAPS):
        trusted = host.trusted or settings.believe_all
        page = store.unsent(trusted=trusted, limit=_WINDOW, after=after)
        had = _had(store, page, host, settings, now)
        found = choose(page, had, allowance, fits, draw)
        chosen.assignments += found.assignments
        chosen.refusal = found.refusal or chosen.refusal or Refusal.NOTHING_WAITS
        full = found.refusal is Refusal.FULL or allowance.limit()
        if len(page) < _WINDOW or allowance.satisfied or full:
            break
        if number >= _PAGES - 1 and chosen.assignments:
            break
        last = page[-1].result
        leap = int(2 ** (draw(f"leap {number}") * _LONGEST_LEAP)) if number >= _PAGES - 1 else 0
        after = (last.priority, last.created, last.id + leap)
    return chosen


def _had(
    store: Store, page: Sequence[Assignment], host: Host, settings: ProjectSettings, now: float
) -> set[int]:
    """The workunits of a page that this host's owner had already."""
    takers = store.takers([each.workunit.id for each in page]) if page else {}
    return {
        workunit for workunit, each in takers.items() if had_its_turn(each, host, settings, now=now)
    }


def _sent(each: Assignment, host: Host, version: AppVersion, now: float) -> Assignment:
    """The result as it is once this host has it."""
    result = replace(
        each.result,
        server_state=ServerState.IN_PROGRESS,
        host=host.id,
        owner=host.owner,
        app_version=version.id,
        sent=now,
        deadline=now + each.workunit.delay_bound,
    )
    return Assignment(result, each.workunit)
