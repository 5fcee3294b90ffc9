"""The SQLite store of a standalone BOINC project, including its users, devices and app versions."""

from __future__ import annotations

import hashlib
import json
import os
import secrets
from dataclasses import asdict
from pathlib import Path

from pymw_bridge.boinc.rows import AppVersion, Device
from pymw_bridge.boinc.sqlite.database import SqliteDatabase
from pymw_bridge.boinc.store import Store, Tables

__all__ = ["SqliteStore"]

_DEVICES = """
    SELECT d.id, d.owner, p.name, p.email, p.admitted, d.created, p.credit
    FROM device AS d JOIN person AS p ON p.id = d.owner WHERE NOT d.revoked"""


class SqliteStore(Store):
    """A `Store` in a SQLite file, for standalone projects and tests.

    Many threads and processes can share it.

    `wait` is the number of seconds to wait for other writers before raising `StoreUnavailable`.
    Raises ValueError if the file is not a project database.
    """

    def __init__(self, path: str | os.PathLike[str], *, wait: float = 30.0) -> None:
        self._file = SqliteDatabase(Path(path), wait=wait)
        super().__init__(Tables(self._file))

    def close(self) -> None:
        self._file.close()

    def device(self, key: str) -> Device | None:
        return next(iter(self._devices("AND d.key_sha256 = ?", _digest(key))), None)

    def add_device(
        self, owner_name: str, *, created: float = 0.0, email: str = "", admitted: bool = True
    ) -> tuple[Device, str]:
        """Create a device for a person, and return it with its account key.

        The key cannot be retrieved later.

        `email` and `admitted` are used only if the person does not exist yet.
        """
        key = secrets.token_hex(16)

        def add() -> Device:
            self._db.change(
                "INSERT INTO person (name, email, admitted) VALUES (?, ?, ?)"
                " ON CONFLICT (name) DO NOTHING",
                [owner_name, email, admitted],
            )
            number = self._db.insert(
                "INSERT INTO device (owner, key_sha256, created)"
                " SELECT id, ?, ? FROM person WHERE name = ?",
                [_digest(key), created, owner_name],
            )
            return self._devices("AND d.id = ?", number)[0]

        return self._db.atomically(add), key

    def devices(self) -> list[Device]:
        """Return all devices that are not revoked, oldest first."""
        return self._devices("ORDER BY d.id")

    def revoke_device(self, device_id: int) -> bool:
        """Revoke a device's account key. Return False if there is no active device with this ID."""
        revoke = "UPDATE device SET revoked = 1 WHERE id = ? AND NOT revoked"
        return bool(self._db.change(revoke, [device_id]))

    def platforms(self) -> list[str]:
        """Return the platforms that have an app version that is not deprecated."""
        usable = "SELECT DISTINCT platform FROM app_version WHERE NOT deprecated ORDER BY platform"
        return [platform for (platform,) in self._db.rows(usable)]

    def _devices(self, condition: str, *parameters: object) -> list[Device]:
        found = self._db.rows(f"{_DEVICES} {condition}", parameters)
        return [
            Device(number, owner, name, email, bool(admitted), created, credit)
            for number, owner, name, email, admitted, created, credit in found
        ]

    def _publish(self, version: AppVersion) -> int:
        versions = self._tables.app_versions
        files = json.dumps([asdict(file) for file in version.files])
        return self._db.insert(versions.insertion("files"), [files, *versions.values(version)])


def _digest(key: str) -> str:
    return hashlib.sha256(key.encode("utf-8", "backslashreplace")).hexdigest()
