"""A limit on error reports that all of the site's processes on one machine share."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path


class RateLimit:
    """Allows each error once per period, and at most `most` different errors per period.

    An empty file in `folder` records each allowed error, so the limit also applies to a process
    that keeps restarting. The database is not used, because its failure may be the error. If the
    folder cannot be written, the limit applies to each process separately.
    """

    def __init__(self, folder: Path, *, seconds: int, most: int) -> None:
        self._folder, self._seconds, self._most = folder, seconds, most
        self._period = 0
        self._seen: set[str] = set()

    def allows(self, error_id: str, now: float) -> bool:
        """Return True if the error may be reported at Unix time `now`, and if so count it."""
        period = int(now // self._seconds)
        if period > self._period:
            self._period, self._seen = period, set()
        if error_id in self._seen or len(self._seen) >= self._most:
            return False
        self._seen.add(error_id)
        with suppress(OSError):
            return self._record(error_id)
        return True

    def _record(self, error_id: str) -> bool:
        self._folder.mkdir(parents=True, exist_ok=True)
        prefix = f"{self._period}-"
        for path in self._folder.iterdir():
            if not path.name.startswith(prefix):
                path.unlink(missing_ok=True)
        if len(list(self._folder.iterdir())) >= self._most:
            return False
        try:
            (self._folder / f"{prefix}{error_id}").touch(exist_ok=False)
        except FileExistsError:
            return False
        return True
