"""Restoring a backup, in an order that makes it safe to kill the process at any moment.

1. The whole backup is verified.
2. Stored files and runtime images are added. They are named by content, so the site can keep
   running. An SQLite database is built in a separate file.
3. The site's processes stop, and the old data is saved as another backup.
4. The database, the keys and the BOINC files are replaced. The database is marked as incomplete
   from the first of these changes until after the last.
"""

from __future__ import annotations

import shutil
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import IO

from django.conf import settings
from django.db import DatabaseError, connection
from django.utils import timezone

from pacman_engine.teams.upload.sizes import format_size
from tournament.core.background import wakeups
from tournament.core.files import store
from tournament.processes.backup import archive, creation, database, files, guard, keys, manifest
from tournament.processes.backup.archive import BackupError, Damaged, Member
from tournament.processes.backup.database import State
from tournament.processes.backup.manifest import Manifest

Write = Callable[[str], object]


@dataclass
class _Contents:
    """The files and keys found in a backup. `unneeded` names files that the site already has."""

    names: set[str] = field(default_factory=set)
    unneeded: set[str] = field(default_factory=set)
    keys: dict[str, bytes] = field(default_factory=dict)
    new_bytes: int = 0

    def note(self, member: Member) -> None:
        name = member.name
        if name in self.names:
            raise Damaged(f"it contains {name} twice")
        self.names.add(name)
        if name.startswith("keys/"):
            self.keys[name] = member.read(keys.MAX_SIZE)
            return
        target = files.target_of(name)
        # A recipe says which image this machine uses for new tournaments, and that choice stays.
        if target.is_file() and (
            name.startswith("images/recipes/") or _has_content(target, member.sha256())
        ):
            self.unneeded.add(name)
        elif name.startswith("store/"):
            self.new_bytes += member.size


def restore(file: IO[bytes], *, overwrite: bool, write: Write) -> list[str]:
    """Replace the site with the backup in `file`, and return warnings. Raises BackupError."""
    guard.require_site_user("restores")
    wakeups.disable()  # A background worker looks for queued tasks when it starts.
    with guard.restoring(), ExitStack() as stack:
        _check_state(overwrite)
        stack.enter_context(store.deletion_blocked())
        write("Verifying the backup")
        contents = _Contents()
        description = manifest.verify(file, contents.note)
        stack.enter_context(database.migrations_for(description))
        _check_space(contents.new_bytes)
        store.usage_marker().unlink(missing_ok=True)  # An empty store is about to be filled.
        write(f"Restoring the backup of {description.site_url} from {description.created_at}")
        folder = stack.enter_context(_scratch_folder())
        _unpack(file, contents, folder)
        draft, warnings = None, []
        if connection.vendor == "sqlite":
            draft = stack.enter_context(database.sqlite_draft())
            with database.connected_to(draft):
                warnings = database.rebuild(description, folder)
        connection.close()  # A server may have dropped it while the files were unpacked.
        with guard.site_stopped(write):
            state = _check_state(overwrite)  # Someone may have registered in the meantime.
            return warnings + _replace_site(state, description, contents, folder, draft, write)


def _replace_site(
    state: State,
    description: Manifest,
    contents: _Contents,
    folder: Path,
    draft: Path | None,
    write: Write,
) -> list[str]:
    label = f"before-restore-{timezone.now():%Y%m%d-%H%M%S-%f}"
    if state is State.IN_USE:
        state = _save_old_data(Path(settings.VAR, f"{label}.tar"), contents, write)
    warnings = []
    if draft is None:
        try:
            warnings = database.rebuild(description, folder)
        except BackupError as error:
            raise BackupError(
                f"{error} The database is now incomplete, so the site will not run until a restore "
                f"succeeds. {guard.way_back()}"
            ) from error
    elif state is State.DAMAGED:
        write(f"Kept the damaged database as {database.replace_damaged(draft, f'.{label}')}")
    else:
        database.copy_from(draft)
    files.move_tree(folder / "boinc", Path(settings.VAR, "boinc"))
    warnings += keys.install(contents.keys, description.secret_key_fingerprint, f".{label}")
    database.mark_complete()
    return warnings


def _save_old_data(path: Path, contents: _Contents, write: Write) -> State:
    """Back up the site before a restore, except for intact files that are also in `contents`."""
    try:
        creation.back_up(path, without=contents.names)
    except DatabaseError as error:
        if database.is_damage(error):
            return State.DAMAGED
        raise
    write(f"Saved the site's previous data as {path}")
    return State.IN_USE


def _unpack(file: IO[bytes], contents: _Contents, folder: Path) -> None:
    with closing(files.Unpacker()) as unpacker:
        for member in archive.members(file):
            if member.name.startswith(("database/", "boinc/")):
                unpacker.add(member, folder / member.name)
            elif (
                member.name.startswith(("store/", "images/"))
                and member.name not in contents.unneeded
            ):
                unpacker.add(member, files.target_of(member.name))
        unpacker.flush()


def _check_state(overwrite: bool) -> State:
    state = database.state()
    if state in (State.IN_USE, State.DAMAGED) and not overwrite:
        problem = "already has data" if state is State.IN_USE else "has a damaged database"
        raise BackupError(f"This site {problem}. To replace it with the backup, add --overwrite.")
    return state


def _check_space(needed: int) -> None:
    free = shutil.disk_usage(store.root()).free
    if needed > free:
        raise BackupError(
            f"The backup's files need {format_size(needed)}, but the disk of {store.root()} "
            f"has only {format_size(free)} free."
        )


def _has_content(path: Path, sha256: str) -> bool:
    try:
        return files.sha256_of(path) == sha256
    except OSError:
        return False


@contextmanager
def _scratch_folder() -> Iterator[Path]:
    folder = Path(settings.VAR, "restore.tmp")
    shutil.rmtree(folder, ignore_errors=True)  # left by a killed restore
    folder.mkdir(0o700)
    try:
        yield folder
    finally:
        shutil.rmtree(folder, ignore_errors=True)
