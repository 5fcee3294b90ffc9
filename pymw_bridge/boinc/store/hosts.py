"""Hosts, and what is known of their behaviour."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace

from pymw_bridge.boinc.rows import Host, Workunit
from pymw_bridge.boinc.states import ValidateState
from pymw_bridge.boinc.store.tables import Part, columns, updating

__all__ = ["Hosts"]

_SAID_BY_CLIENTS = columns(
    Host,
    *("id", "owner", "created", "trusted", "distrusted", "consecutive_valid", "max_jobs_per_day"),
    *("valid", "invalid", "errors", "missed", "elapsed", "credit"),
)
_SAVE = updating(Host, _SAID_BY_CLIENTS)
_LOOKS = ("owner", "domain_name", "ip", "os_name", "cpu_model", "memory")
_ALIKE = " AND ".join(f"{name} = ?" for name in _LOOKS)
_LATEST = "merged_into = 0 ORDER BY id DESC"
# Columns may be unsigned: nothing passes below 0 on its way.
_JUDGE = """
    UPDATE Host SET
        valid = valid + ?, invalid = invalid + ?, errors = errors + ?, missed = missed + ?,
        credit = credit + ?,
        consecutive_valid = CASE WHEN ? THEN 0 ELSE consecutive_valid + ? END,
        max_jobs_per_day = ? + CASE
            WHEN ? = 0 THEN max_jobs_per_day
            WHEN max_jobs_per_day > ? THEN max_jobs_per_day - ?
            ELSE 1 END,
        elapsed = coalesce(CASE elapsed WHEN 0 THEN ? ELSE elapsed * 0.9 + ? * 0.1 END, elapsed)
    WHERE id = ?"""
_UNCONFIRMED_WITHOUT = f"""
    canonical > 0 AND id IN (
        SELECT workunit FROM Result WHERE host = ? AND validate_state = {ValidateState.VALID:d}
    ) AND (
        SELECT count(DISTINCT r.owner) + 2 * coalesce(max(h.trusted), 0)
        FROM Result AS r JOIN Host AS h ON h.id = r.host
        WHERE r.workunit = Workunit.id AND r.validate_state = {ValidateState.VALID:d}
        AND h.distrusted = ''
        AND coalesce(r.owner, 0) <> (SELECT coalesce(owner, 0) FROM Host WHERE id = ?)
    ) < 2 ORDER BY id"""
_LAST_CONTACT = """
    SELECT last_rpc FROM Host
    WHERE owner IN (SELECT id FROM Person WHERE admitted)
    AND merged_into = 0 AND distrusted = '' AND trusted >= ?
    AND (valid > 0 OR platform IN (SELECT platform FROM AppVersion WHERE deprecated = 0))
    ORDER BY last_rpc DESC LIMIT 1"""


class Hosts(Part):
    """See `Store`."""

    def host(self, host_id: int, *, lock: bool = False) -> Host | None:
        """A host by its number; with `lock` (inside `atomically`) nobody else can lock it."""
        held = self._db.for_update() if lock else ""
        return self._tables.hosts.first("id = ?", [host_id], held)

    def host_by_cpid(self, *, owner: int, cpid: str) -> Host | None:
        """The latest host of an owner with this cpid that is not merged into another."""
        return self._tables.hosts.first(f"owner = ? AND cpid = ? AND {_LATEST}", [owner, cpid])

    def host_like(self, host: Host) -> Host | None:
        """The latest unmerged host of the same owner with equal domain name, IP address,
        operating system, CPU model and memory."""
        hosts = self._tables.hosts
        return hosts.first(f"{_ALIKE} AND {_LATEST}", hosts.values(host, _LOOKS))

    def new_hosts(self, *, owner: int, since: float) -> int:
        """How many hosts of an owner were made since then."""
        made = "SELECT count(*) FROM Host WHERE owner = ? AND created >= ?"
        ((number,),) = self._db.rows(made, [owner, since])
        return int(number)

    def add_host(self, host: Host) -> Host:
        """Store a new host; returns it with its number."""
        hosts = self._tables.hosts
        return replace(host, id=self._db.insert(hosts.insertion(), hosts.values(host)))

    def save_host(self, host: Host) -> None:
        """Write what clients say: every field but trust, counters, the average and credit."""
        self._db.change(_SAVE, [*self._tables.hosts.values(host, _SAID_BY_CLIENTS), host.id])

    def judge_host(
        self,
        host_id: int,
        *,
        valid: int = 0,
        invalid: int = 0,
        errors: int = 0,
        missed: int = 0,
        credit: float = 0.0,
        elapsed: float | None = None,
    ) -> None:
        """Count outcomes of one host, atomically, on top of what others count.

        `valid` lengthens `consecutive_valid`, anything else but credit sets it to 0. Errors and
        misses lower `max_jobs_per_day` by one each (not below 1), valid results raise it by one
        (the caller's limit is applied where it is read). The average of `elapsed` moves by a tenth.
        Credit goes to host and owner.
        """
        less = errors + missed
        streak, allowance = [invalid + less, valid], [valid, less, less, less]
        counted = [valid, invalid, errors, missed, credit, *streak, *allowance, elapsed, elapsed]

        def judge() -> None:
            self._db.change(_JUDGE, [*counted, host_id])
            if credit:
                self._db.change(
                    "UPDATE Person SET credit = credit + ?"
                    " WHERE Person.id = (SELECT owner FROM Host WHERE id = ?)",
                    [credit, host_id],
                )

        self._db.together(judge)

    def distrust_host(self, host_id: int, *, reason: str) -> None:
        """From now on nothing of this host counts; it loses an instructor's trust.

        Until the end of the transaction no other host can be distrusted: `unconfirmed_without` must
        see accomplices who are found out at the same moment. ValueError without a reason.
        """
        if not reason:
            raise ValueError("a reason is required to distrust a host")
        row = Host(host_id, 0, 0, distrusted=reason)

        def distrust() -> None:
            self.host(self.server_host().id, lock=True)  # one host at a time
            changed = ("distrusted", "trusted")
            values = self._tables.hosts.values(row, changed)
            self._db.change(updating(Host, changed), [*values, host_id])

        self._db.atomically(distrust)

    def server_host(self) -> Host:
        """The host that stands for this server: trusted, of owner 0; made when it is missing."""
        return self._server_host() or self._db.atomically(
            lambda: self._server_host() or self._make_server_host()
        )

    def hosts(self, host_ids: Collection[int], *, lock: bool = False) -> dict[int, Host]:
        """Hosts by their numbers; with `lock` (inside `atomically`) nobody else can lock them."""
        held = self._db.for_update() if lock else ""
        found = self._tables.hosts.find(f"id IN () ORDER BY id{held}", among=host_ids)
        return {host.id: host for host in found}

    def unconfirmed_without(self, host_id: int) -> list[Workunit]:
        """Workunits with a canonical result that this host's supports, and too few others do.

        Enough are a trusted host of another owner, this server among them, or two other owners;
        distrusted hosts support nothing. Without files; what was removed is not found.
        """
        return self._tables.workunits.find(_UNCONFIRMED_WITHOUT, [host_id, host_id])

    def established(self, owners: Collection[int]) -> set[int]:
        """Those of these owners who have had a valid result confirmed before, and none of whose
        hosts is distrusted: a new host is attached in a minute, a new owner is not."""
        known = (
            "SELECT owner FROM Host WHERE owner IN ()"
            " GROUP BY owner HAVING max(valid) > 0 AND max(distrusted) = ''"
        )
        return {owner for (owner,) in self._db.rows(known, among=owners)}

    def last_contact(self, *, trusted: bool = False) -> float:
        """When a host (a trusted one) last called that may get work and has a program for its
        platform, or has computed before; 0 = never."""
        return next((last for (last,) in self._db.rows(_LAST_CONTACT, [trusted])), 0.0)

    def _server_host(self) -> Host | None:
        return self._tables.hosts.first("owner = 0", [])

    def _make_server_host(self) -> Host:
        return self.add_host(Host(0, 0, 0, domain_name="server", trusted=True))
