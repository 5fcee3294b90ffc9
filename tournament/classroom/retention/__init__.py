"""Pruning the replays, logs and GIFs of old scheduled runs, practice and trials (`RETENTION_DAYS`).

`selectors.py` decides what has expired, and `services.py` clears the references to its files. This
package only changes rows. The `prune` command then deletes the files that no row refers to.
"""

from .services import Expired, apply, expired

__all__ = ["Expired", "apply", "expired"]
