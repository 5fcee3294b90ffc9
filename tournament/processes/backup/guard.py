"""Keeping the site's processes away from a database that is being restored.

Every process that connects to the database holds a shared lock on `site.lock`. A restore first
locks `restore.lock`, which makes the long-running processes exit and new processes wait. It then
waits for an exclusive lock on `site.lock`. The system releases both locks if the restore is killed.

While the database is incomplete, it contains the table `MARKER`, and no other command accepts it.
"""

from __future__ import annotations

import fcntl
import logging
import os
import signal
import sys
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import Any

from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.db import DatabaseError, connections

from tournament.core import env
from tournament.core.database.request_scope import Application
from tournament.processes.backup.archive import BackupError
from tournament.web.api import problems

log = logging.getLogger(__name__)

MARKER = "restore_in_progress"
STOP_TIMEOUT = 200.0
"""Seconds that a restore waits for other processes. Most background tasks end within 170 s."""
POLL_INTERVAL = 0.5
_SITE_LOCK, _RESTORE_LOCK, _NIGHTLY_LOCK = "site.lock", "restore.lock", "nightly-backup.lock"
_FIND_MARKER = {
    "sqlite": "SELECT 1 FROM sqlite_master WHERE name = ?",
    "mysql": "SELECT 1 FROM information_schema.tables "
    "WHERE table_schema = DATABASE() AND table_name = %s",
}

_mutex = threading.Lock()
_site_lock: int | None = None
_is_admitted = False


class IncompleteRestore(ImproperlyConfigured):
    def __init__(self) -> None:
        super().__init__(
            "A restore was interrupted, so the database is incomplete. Run the same `manage.py "
            f"restore` command again. {way_back()}"
        )


def way_back() -> str:
    return (
        "If the site had data before, you can return to it by restoring the newest "
        f"before-restore-*.tar file in {settings.VAR}."
    )


def admit(*, connection: Any, **_: Any) -> None:
    """Wait for a running restore, and refuse a half-restored database. Acts once per process.

    This is the handler of Django's `connection_created` signal.
    """
    global _is_admitted
    if _is_admitted:
        return
    _join()
    try:
        with connection.wrap_database_errors, closing(connection.connection.cursor()) as cursor:
            cursor.execute(_FIND_MARKER[connection.vendor], [MARKER])
            if cursor.fetchall():
                raise IncompleteRestore
    except BaseException:
        connection.close()  # The next query must connect, and be refused, again.
        raise
    _is_admitted = True


def leave() -> None:
    """Close the database connection, so that a restore need not wait for this process."""
    global _site_lock, _is_admitted
    connections.close_all()
    if _site_lock is not None:
        os.close(_site_lock)
    _site_lock, _is_admitted = None, False


@contextmanager
def service() -> Iterator[None]:
    """Run a long-lived process, which sends itself SIGTERM when a restore needs the database."""
    _join()
    _check_database()
    done = _stop_when(is_restoring=True)
    try:
        yield
    finally:
        done.set()


def web_application(start: Callable[[], Application]) -> Application:
    """Return the WSGI app from `start()`, or a 503 app during or after an unfinished restore.

    The web process exits when a restore begins or ends, and its server then starts a new one.
    """
    if not _try_join():
        _stop_when(is_restoring=False)
        return _unavailable
    _stop_when(is_restoring=True)
    try:
        _check_database()
    except IncompleteRestore as error:
        log.error("%s", error)
        return _unavailable
    return start()


@contextmanager
def restoring() -> Iterator[None]:
    """Let this process use a half-restored database. Raises BackupError if another restore runs."""
    global _is_admitted
    with _opened("restore-command.lock") as descriptor:
        if not _try_lock(descriptor, fcntl.LOCK_EX):
            raise BackupError("Another restore is running.")
        leave()
        _is_admitted = True
        try:
            yield
        finally:
            leave()


@contextmanager
def site_stopped(write: Callable[[str], object]) -> Iterator[None]:
    """Keep all other processes away from the database. Raises BackupError if one does not exit."""
    with _opened(_RESTORE_LOCK) as request, _opened(_SITE_LOCK) as site:
        fcntl.flock(request, fcntl.LOCK_EX)
        if not _try_lock(site, fcntl.LOCK_EX):
            write("Waiting for the site's processes to stop")
            deadline = time.monotonic() + STOP_TIMEOUT
            while not _try_lock(site, fcntl.LOCK_EX):
                if time.monotonic() > deadline:
                    raise BackupError(
                        "Another command, such as `manage.py backup` or `manage.py shell`, is "
                        "still using the database. Stop that command, then try again."
                    )
                time.sleep(POLL_INTERVAL / 5)
        yield


@contextmanager
def nightly_backup() -> Iterator[None]:
    """Hold the nightly backup's lock. Raises BackupError if another backup holds it."""
    with _opened(_NIGHTLY_LOCK) as descriptor:
        if not _try_lock(descriptor, fcntl.LOCK_EX):
            raise BackupError("Another nightly backup is running.")
        yield


def is_nightly_backup_running() -> bool:
    return _is_locked(Path(settings.VAR, _NIGHTLY_LOCK))


def require_site_user(verb: str) -> None:
    if os.geteuid() == 0 and settings.VAR.stat().st_uid != 0:
        raise BackupError(
            f"Run this command as the user who owns {settings.VAR}. The site could not read "
            f"files that root {verb}."
        )


def _join() -> None:
    if not _try_join():
        print("Waiting for `manage.py restore` to finish", file=sys.stderr, flush=True)
        while not _try_join():
            time.sleep(POLL_INTERVAL)


def _try_join() -> bool:
    """Share `site.lock` until this process exits. Return False instead if a restore is running."""
    global _site_lock
    with _mutex:
        if _site_lock is not None:
            return True
        descriptor = _open(Path(settings.VAR, _SITE_LOCK))
        if _is_locked(Path(settings.VAR, _RESTORE_LOCK)) or not _try_lock(
            descriptor, fcntl.LOCK_SH
        ):
            os.close(descriptor)
            return False
        _site_lock = descriptor
    key_file = Path(settings.VAR, "secret_key")
    if key_file.exists():  # A restore may have replaced the key since the settings were loaded.
        settings.SECRET_KEY = env.secret_key("SECRET_KEY", key_file)
    return True


def _check_database() -> None:
    """Connect, so that `admit` raises IncompleteRestore now. Ignore a database that is down."""
    if not _is_admitted:
        connection = connections["default"]
        with suppress(DatabaseError), closing(connection):
            connection.ensure_connection()


def _stop_when(*, is_restoring: bool) -> threading.Event:
    """Send this process SIGTERM when a restore begins, or when it ends if not `is_restoring`.

    Set the returned event to cancel this.
    """
    done, lock = threading.Event(), Path(settings.VAR, _RESTORE_LOCK)

    def watch() -> None:
        while not done.wait(POLL_INTERVAL):
            with suppress(OSError):  # for example, too many open files
                if _is_locked(lock) == is_restoring:
                    log.info("Restarting for `manage.py restore`")
                    os.kill(os.getpid(), signal.SIGTERM)
                    return

    threading.Thread(target=watch, name="restore-watcher", daemon=True).start()
    return done


def _unavailable(environ: dict[str, Any], start_response: Any) -> Iterable[bytes]:
    headers = [("Content-Type", "text/plain; charset=utf-8"), ("Cache-Control", "no-store")]
    if environ.get("PATH_INFO") == "/healthz":
        start_response("200 OK", headers)
        return [b"ok\n"]
    message = "The site is being restored from a backup. Try again in a few minutes."
    body = f"{message}\n".encode()
    if environ.get("PATH_INFO", "").startswith("/api/"):
        headers[0] = ("Content-Type", problems.CONTENT_TYPE)
        body = problems.Problem(503, "unavailable", message).response().content
    start_response("503 Service Unavailable", [*headers, ("Retry-After", "30")])
    return [body]


def _is_locked(path: Path) -> bool:
    try:
        descriptor = os.open(path, os.O_RDONLY)
    except FileNotFoundError:
        return False
    try:
        return not _try_lock(descriptor, fcntl.LOCK_SH)
    finally:
        _close(descriptor)


def _try_lock(descriptor: int, kind: int) -> bool:
    try:
        fcntl.flock(descriptor, kind | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True


@contextmanager
def _opened(name: str) -> Iterator[int]:
    descriptor = _open(Path(settings.VAR, name))
    try:
        yield descriptor
    finally:
        _close(descriptor)


def _open(path: Path) -> int:
    try:
        descriptor = os.open(path, os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW, 0o600)
    except OSError as error:
        raise ImproperlyConfigured(f"Cannot write {path}: {error.strerror}.") from error
    if os.geteuid() == 0:  # A command that root runs must not lock the site's user out.
        owner = path.parent.stat()
        with suppress(PermissionError):
            os.fchown(descriptor, owner.st_uid, owner.st_gid)
    return descriptor


def _close(descriptor: int) -> None:
    fcntl.flock(descriptor, fcntl.LOCK_UN)  # A forked child may still have the file open.
    os.close(descriptor)
