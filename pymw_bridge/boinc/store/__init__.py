"""SQL storage for a BOINC project, in a SQLite file or in the site's database. Start with `Store`.

Web processes and one master share a store. These rules keep it consistent:

- Related changes are made inside one call to `atomically`.
- Web processes lock the request's host first, then workunits in ascending ID order (`wake`), and
  then write results. The master locks workunits (`due`, `to_validate`), and then writes results and
  hosts. If the two orders deadlock, the database aborts one transaction and `atomically` retries
  it.
- `save_results` writes a result only if its `server_state` and `outcome` have not changed since it
  was read. A result is therefore never sent twice, and a finished result never goes back to being
  in progress.
- Dispatching does not modify workunits. `wake_expired` finds missed deadlines.

`Database` contains everything that differs between database systems. One conformance test suite
checks these rules on each system.
"""

from __future__ import annotations

from pymw_bridge.boinc.store.database import Convert, Database, StoreUnavailable
from pymw_bridge.boinc.store.store import Store
from pymw_bridge.boinc.store.tables import Tables, columns

__all__ = ["Convert", "Database", "Store", "StoreUnavailable", "Tables", "columns"]
