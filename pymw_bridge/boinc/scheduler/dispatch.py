"""Selection of the unsent results that a host receives: roughly oldest first, but unpredictable.

Two colluding volunteers must not be able to arrange to get both results of a workunit. Within each
page of the queue, the order is therefore random and depends on the server's secret. Only a limited
number of pages is read, so the cost of a request does not depend on the length of the queue.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace

from pymw_bridge.boinc.rows import AppVersion, Assignment, Host
from pymw_bridge.boinc.scheduler.quota import Allowance, Refusal
from pymw_bridge.boinc.scheduler.report_rules import still_needed
from pymw_bridge.boinc.scheduler.retries import already_tried
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.states import Outcome, Reach, ServerState
from pymw_bridge.boinc.store import Store
from pymw_bridge.boinc.transfer.tokens import keyed_random

__all__ = ["Selection", "assign", "choose", "eligible", "versions_for"]

_PAGE_SIZE = 64  # results per page of the queue
_MAX_PLATFORMS = 16
_PAGES = 4
_EXTRA_PAGES = 2  # extra pages from further back, read if the first pages have nothing for the host
_MAX_SKIP_LOG2 = 17  # base-2 logarithm of the maximum number of results to skip


@dataclass(slots=True)
class Selection:
    """The results chosen for a host, and the reason why the host does not get more."""

    assignments: list[Assignment] = field(default_factory=list)
    refusal: Refusal | None = None


def versions_for(
    store: Store, platforms: Sequence[str], programs: Mapping[str, Sequence[str]]
) -> dict[str, AppVersion]:
    """Return a dict from each workunit app name to the app version that a host should run.

    `platforms` lists the host's platforms, most preferred first. The newest version for the most
    preferred available platform is chosen.

    `programs` maps a workunit's app name to the apps that can compute the workunit, in order of
    preference. An app that is not a key of `programs` computes its own workunits.
    """
    own: dict[str, AppVersion] = {}
    for version in store.app_versions(platforms[:_MAX_PLATFORMS]) if platforms else ():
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
) -> Selection:
    """Assign unsent results to a host, save them as in progress, and load their input files."""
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
    return Selection([each for each in sent if each.result.id in written], chosen.refusal)


def choose(
    page: Sequence[Assignment],
    tried_workunits: Collection[int],
    allowance: Allowance,
    fits: Callable[[Assignment], bool],
    random_for: Callable[[str], float],
) -> Selection:
    """Choose results for a host from one page of the queue of unsent results.

    Results with a higher priority are chosen first.

    - `tried_workunits` contains the IDs of workunits to skip because the host's owner has already
      tried them.
    - `allowance` is the amount of work that the host may still receive. Each chosen result is
      deducted from it, which is the only side effect.
    - `fits` returns True if a result may be sent to the host.
    - `random_for` maps a result name to a random number. Among results of equal priority, the
      lowest number is chosen first.
    """
    chosen = Selection()
    tried = set(tried_workunits)
    for each in sorted(page, key=lambda one: (-one.result.priority, random_for(one.result.name))):
        if allowance.satisfied:
            break
        if each.workunit.id in tried or not fits(each):
            chosen.refusal = chosen.refusal or Refusal.NOT_FOR_YOU
            continue
        refusal = allowance.refusal_for(each.workunit)
        if refusal is not None:
            chosen.refusal = refusal
            continue
        allowance.deduct(each.workunit)
        tried.add(each.workunit.id)
        chosen.assignments.append(each)
    return chosen


def eligible(
    each: Assignment,
    host: Host,
    versions: Mapping[str, AppVersion],
    settings: ProjectSettings,
    now: float,
) -> bool:
    """Return True if the host may get the result, judging only by the result and its workunit."""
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
) -> Selection:
    host = allowance.host
    chosen = Selection()
    after: tuple[int, float, int] | None = None

    def draw(subject: str) -> float:
        return keyed_random(settings.secret, f"pairing|{host.id}|{host.rpc_seqno}|{now}|{subject}")

    def fits(each: Assignment) -> bool:
        return eligible(each, host, versions, settings, now)

    for number in range(_PAGES + _EXTRA_PAGES):
        trusted = host.trusted or settings.believe_all
        page = store.unsent(trusted=trusted, limit=_PAGE_SIZE, after=after)
        offered = [each for each in page if batches is None or each.workunit.batch in batches]
        had = _tried_workunits(store, offered, host, settings, now)
        found = choose(offered, had, allowance, fits, draw)
        chosen.assignments += found.assignments
        chosen.refusal = found.refusal or chosen.refusal or Refusal.QUEUE_EMPTY
        full = found.refusal is Refusal.FULL or allowance.limit()
        if len(page) < _PAGE_SIZE or allowance.satisfied or full:
            break
        if number >= _PAGES - 1 and chosen.assignments:
            break
        last = page[-1].result
        skip = int(2 ** (draw(f"leap {number}") * _MAX_SKIP_LOG2)) if number >= _PAGES - 1 else 0
        after = (last.priority, last.created, last.id + skip)
    return chosen


def _tried_workunits(
    store: Store, page: Sequence[Assignment], host: Host, settings: ProjectSettings, now: float
) -> set[int]:
    recipients = store.recipients([each.workunit.id for each in page]) if page else {}
    return {
        workunit
        for workunit, each in recipients.items()
        if already_tried(each, host, settings, now=now)
    }


def _sent(each: Assignment, host: Host, version: AppVersion, now: float) -> Assignment:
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
