"""Identification of the host behind a scheduler request, following BOINC's rules.

The caller is a known host, a known host that has lost its ID, or a new host.
"""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, replace
from enum import Enum, auto

from pymw_bridge.boinc.protocol.request import SchedulerRequest
from pymw_bridge.boinc.rows import Device, Host
from pymw_bridge.boinc.store import Store

__all__ = [
    "Claim",
    "Contact",
    "TooManyHosts",
    "check_claim",
    "cpid_of",
    "identify",
    "same_machine",
]

_DAY = 86_400.0
_MAX_NEW_HOSTS = 2000  # new hosts per owner and day; enough for a computer lab
_MAX_NEW_HOSTS_UNADMITTED = 50  # the limit for an owner who is not admitted
_MAX_MERGE_DEPTH = 4  # longest chain of merged hosts that is followed


class TooManyHosts(Exception):
    """An owner has attached too many new hosts today."""


class Claim(Enum):
    """The result of checking that a client really is the host whose ID it sends."""

    GENUINE = auto()
    NONE = auto()  # the ID is missing, unknown or belongs to another owner
    # the client's state is older than its last request: a copy or a restored backup
    COPIED = auto()


@dataclass(frozen=True, slots=True)
class Contact:
    """The host that sent the request, locked and updated with the request's details.

    `assigned` is True if the client does not know its host ID yet. `detached` is True if the client
    has lost all its jobs, so the results still assigned to the host will never be reported.
    """

    host: Host
    assigned: bool = False
    detached: bool = False


def identify(
    store: Store, device: Device, request: SchedulerRequest, *, quota: int, now: float, ip: str
) -> Contact:
    """Find or create the host for a request.

    `quota` is a new host's limit of jobs per core and day.

    A new host is stored immediately. Changes to an existing host are saved by `Store.save_host` at
    the end of the RPC. Raises TooManyHosts without changing anything.
    """
    named, linked = _lock_by_id(store, request.hostid)
    claim = check_claim(named, device, request, linked=linked)
    if claim is Claim.GENUINE and named is not None:
        return Contact(_updated_host(named, device, request, now, ip, linked), assigned=linked)
    fresh = _updated_host(
        Host(0, device.owner, device.id, created=now), device, request, now, ip, True
    )
    previous = None if claim is Claim.COPIED else _find_previous_host(store, fresh, request)
    if previous is None:
        _check_number_of_hosts(store, device, now)
        return Contact(store.add_host(replace(fresh, max_jobs_per_day=quota)), assigned=True)
    # If the host has never called with its ID, the reply that contained the ID was lost.
    id_unused = previous.last_rpc == previous.created
    host = _updated_host(
        previous, device, request, previous.created if id_unused else now, ip, True
    )
    return Contact(host, assigned=True, detached=not id_unused and not request.other_results)


def check_claim(
    named: Host | None, device: Device, request: SchedulerRequest, *, linked: bool
) -> Claim:
    """Decide whether a request really comes from `named`, the host whose ID it contains.

    The host must exist and belong to the device's owner.

    Clients number their requests. A number below the host's stored number means that the client's
    state was copied or restored from a backup. An equal number means a repeated request, which is
    accepted.

    `linked` is True if the request contains the ID of another host that was merged into `named`.
    The numbers then belong to different hosts and are not compared.
    """
    if named is None or named.owner != device.owner:
        return Claim.NONE
    if not linked and request.rpc_seqno < named.rpc_seqno:
        return Claim.COPIED
    return Claim.GENUINE


def _check_number_of_hosts(store: Store, device: Device, now: float) -> None:
    """Raise TooManyHosts at the owner's daily limit, which stops clients filling the database."""
    limit = _MAX_NEW_HOSTS if device.admitted else _MAX_NEW_HOSTS_UNADMITTED
    if store.new_hosts(owner=device.owner, since=now - _DAY) >= limit:
        raise TooManyHosts


def same_machine(one: Host, other: Host) -> bool:
    return (one.cpu_model, one.os_name, one.ncpus) == (other.cpu_model, other.os_name, other.ncpus)


def cpid_of(host_cpid: str, email: str) -> str:
    """Hash a cross-project ID with the owner's email, so that the value is useless elsewhere."""
    return hashlib.md5(f"{host_cpid}{email.lower()}".encode(), usedforsecurity=False).hexdigest()


def _lock_by_id(store: Store, host_id: int) -> tuple[Host | None, bool]:
    """Lock a host, following merges. Return `(host or None, whether a merge was followed)`."""
    host = store.host(host_id, lock=True) if host_id > 0 else None
    for links in range(_MAX_MERGE_DEPTH):
        if host is None or not host.merged_into:
            return host, links > 0
        host = store.host(host.merged_into, lock=True)
    return None, False


def _find_previous_host(store: Store, fresh: Host, request: SchedulerRequest) -> Host | None:
    """Lock and return the existing host of a client that has lost its host ID, or return None."""
    if request.allow_multiple_clients:
        return None
    known = store.host_by_cpid(owner=fresh.owner, cpid=fresh.cpid) if fresh.cpid else None
    if known is not None and not same_machine(known, fresh):
        known = None
    if known is None and fresh.domain_name:
        known = store.host_like(fresh)
    return None if known is None else store.host(known.id, lock=True)


def _updated_host(
    host: Host, device: Device, request: SchedulerRequest, now: float, ip: str, assigned: bool
) -> Host:
    """Return a copy of the host with the details from the request.

    `assigned` is True if the client is about to be given this host's ID. The host's request
    counter, `rpc_seqno`, then restarts at 0.
    """
    info = request.host
    return replace(
        host,
        device=device.id,
        cpid=cpid_of(info.host_cpid, device.email) if info.host_cpid else host.cpid,
        rpc_seqno=0 if assigned else request.rpc_seqno,
        last_rpc=now,
        ip=ip,
        domain_name=info.domain_name,
        os_name=info.os_name,
        os_version=info.os_version,
        cpu_model=info.p_model,
        platform=request.platforms[0] if request.platforms else "",
        client_version=".".join(str(part) for part in request.client_version),
        ncpus=info.p_ncpus,
        memory=info.m_nbytes,
        disk_free=info.d_free,
    )
