"""Store queries for hosts and their track records."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace

from pymw_bridge.boinc.rows import Host, Workunit
from pymw_bridge.boinc.states import ValidateState
from pymw_bridge.boinc.store.tables import StoreMixin, columns, update_statement

__all__ = ["Hosts"]

_CLIENT_COLUMNS = columns(
    Host,
    *("id", "owner", "created", "trusted", "distrusted", "consecutive_valid", "max_jobs_per_day"),
    *("valid", "invalid", "errors", "missed", "elapsed", "credit"),
)
_SAVE = update_statement(Host, _CLIENT_COLUMNS)
_IDENTIFYING_COLUMNS = ("owner", "domain_name", "ip", "os_name", "cpu_model", "memory")
_ALIKE = " AND ".join(f"{name} = ?" for name in _IDENTIFYING_COLUMNS)
_LATEST = "merged_into = 0 ORDER BY id DESC"
# The columns may be unsigned, so no intermediate value may be negative.
_RECORD_OUTCOMES = """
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


class Hosts(StoreMixin):
    def host(self, host_id: int, *, lock: bool = False) -> Host | None:
        """Return the host, or None. `lock` locks its row and requires a transaction."""
        lock_clause = self._db.for_update() if lock else ""
        return self._tables.hosts.first("id = ?", [host_id], lock_clause)

    def host_by_cpid(self, *, owner: int, cpid: str) -> Host | None:
        """Return the owner's newest unmerged host with this cross-project ID, or None."""
        return self._tables.hosts.first(f"owner = ? AND cpid = ? AND {_LATEST}", [owner, cpid])

    def host_like(self, host: Host) -> Host | None:
        """Return the owner's newest unmerged host that looks like the same machine, or None.

        The domain name, IP address, operating system, CPU model and memory must all match.
        """
        hosts = self._tables.hosts
        return hosts.first(f"{_ALIKE} AND {_LATEST}", hosts.values(host, _IDENTIFYING_COLUMNS))

    def new_hosts(self, *, owner: int, since: float) -> int:
        query = "SELECT count(*) FROM Host WHERE owner = ? AND created >= ?"
        ((number,),) = self._db.rows(query, [owner, since])
        return int(number)

    def add_host(self, host: Host) -> Host:
        hosts = self._tables.hosts
        return replace(host, id=self._db.insert(hosts.insertion(), hosts.values(host)))

    def save_host(self, host: Host) -> None:
        """Save the host, except for its trust, outcome counters, average run time and credit."""
        self._db.change(_SAVE, [*self._tables.hosts.values(host, _CLIENT_COLUMNS), host.id])

    def record_outcomes(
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
        """Add outcomes to a host's record atomically, without overwriting concurrent updates.

        `valid`, `invalid`, `errors` and `missed` (deadlines) are numbers of results.

        - Valid results extend the host's streak, `consecutive_valid`. Any other outcome resets the
          streak to 0.
        - Each error or missed deadline lowers the host's daily quota, `max_jobs_per_day`, by one,
          to a minimum of 1.
        - Each valid result raises the quota by one. The scheduler applies the project's maximum
          when it reads the quota.
        - `elapsed` is a run time in seconds. It enters the host's average run time with a weight of
          one tenth.
        - `credit` is added to both the host and its owner.
        """
        penalty = errors + missed
        streak, allowance = [invalid + penalty, valid], [valid, penalty, penalty, penalty]
        counted = [valid, invalid, errors, missed, credit, *streak, *allowance, elapsed, elapsed]

        def update() -> None:
            self._db.change(_RECORD_OUTCOMES, [*counted, host_id])
            if credit:
                self._db.change(
                    "UPDATE Person SET credit = credit + ?"
                    " WHERE Person.id = (SELECT owner FROM Host WHERE id = ?)",
                    [credit, host_id],
                )

        self._db.ensure_transaction(update)

    def distrust_host(self, host_id: int, *, reason: str) -> None:
        """Stop accepting a host's results, and revoke any trust that an instructor gave it.

        Other calls to this method wait until the current transaction ends. Otherwise two colluding
        hosts could be distrusted at the same time, and `unconfirmed_without` would still count each
        host as confirming the other's results.

        Raises ValueError if `reason` is empty.
        """
        if not reason:
            raise ValueError("a reason is required to distrust a host")
        row = Host(host_id, 0, 0, distrusted=reason)

        def distrust() -> None:
            self.host(self.server_host().id, lock=True)  # serialises calls to `distrust_host`
            changed = ("distrusted", "trusted")
            values = self._tables.hosts.values(row, changed)
            self._db.change(update_statement(Host, changed), [*values, host_id])

        self._db.atomically(distrust)

    def server_host(self) -> Host:
        """Return the trusted host with owner 0 that represents this server, creating it once."""
        return self._server_host() or self._db.atomically(
            lambda: self._server_host() or self._make_server_host()
        )

    def hosts(self, host_ids: Collection[int], *, lock: bool = False) -> dict[int, Host]:
        """Return the hosts by ID. `lock` locks their rows and requires a transaction."""
        lock_clause = self._db.for_update() if lock else ""
        found = self._tables.hosts.find(f"id IN () ORDER BY id{lock_clause}", among=host_ids)
        return {host.id: host for host in found}

    def unconfirmed_without(self, host_id: int) -> list[Workunit]:
        """Return the workunits whose accepted output lacks confirmation without this host.

        Only workunits for which the host returned a valid result are considered. Results from
        distrusted hosts and from any host of the same owner are ignored. The remaining valid
        results are sufficient if they come from two different owners, or if one comes from a
        trusted host. This server counts as a trusted host.

        Input files are not loaded. Workunits that were purged from the database cannot be found.
        """
        return self._tables.workunits.find(_UNCONFIRMED_WITHOUT, [host_id, host_id])

    def established(self, owners: Collection[int]) -> set[int]:
        """Return the `owners` who have a confirmed valid result and no distrusted host.

        Reputation is tracked per owner, because a new host is much easier to create than a new
        account.
        """
        known = (
            "SELECT owner FROM Host WHERE owner IN ()"
            " GROUP BY owner HAVING max(valid) > 0 AND max(distrusted) = ''"
        )
        return {owner for (owner,) in self._db.rows(known, among=owners)}

    def last_contact(self, *, trusted: bool = False) -> float:
        """Return the time of the latest RPC from a host that could take work, or 0.

        The host must be allowed to get work, and must have an app version for its platform or an
        earlier valid result. With `trusted`, only trusted hosts count.
        """
        return next((last for (last,) in self._db.rows(_LAST_CONTACT, [trusted])), 0.0)

    def _server_host(self) -> Host | None:
        return self._tables.hosts.first("owner = 0", [])

    def _make_server_host(self) -> Host:
        return self.add_host(Host(0, 0, 0, domain_name="server", trusted=True))
