"""What a project must remember, in SQL: in a file of SQLite stand-alone, in the site's database.

Web processes and one master share a store. The rules that keep them apart:

- Everything that belongs together happens inside `atomically`.
- Web processes lock the host of a request first, then workunits by ascending id (`wake`), then
  write results. The master locks workunits (`due`, `to_validate`), then writes results and hosts.
  Where these orders meet, the database ends one of the two, and `atomically` runs it again.
- A result is written only if its `server_state` and `outcome` are still what they were when it was
  read (`save_results` says which were not): nothing is sent twice, nothing over becomes under way.
- Dispatching touches no workunit. Deadlines are found by `wake_expired`.

`Database` is all that differs between databases. One conformance suite holds the store to this on
each of them.
"""

from __future__ import annotations

from pymw_bridge.boinc.store.database import Convert, Database, StoreUnavailable
from pymw_bridge.boinc.store.store import Store
from pymw_bridge.boinc.store.tables import Tables, columns

__all__ = ["Convert", "Database", "Store", "StoreUnavailable", "Tables", "columns"]
