"""Storage of the BOINC project's data in the site's database, with its users and devices."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import asdict
from functools import cache
from typing import Any

from django.db import connection
from django.db.models import Subquery
from django.utils import timezone

from pymw_bridge.boinc.rows import AppVersion, Device, Host
from pymw_bridge.boinc.store import Store, Tables
from tournament.domain.accounts.models import User
from tournament.domain.files.references import release
from tournament.volunteers import account_keys, models
from tournament.volunteers.code_access import tournaments_of

from .database import ADMITTED, SiteDatabase, translate_errors

_TABLES = Tables(SiteDatabase())
_LAST_SEEN_INTERVAL = 60  # seconds
_DEVICE = -1
"""Stands for the device's primary key in `_device_query`."""


@cache
def _device_query() -> tuple[str, tuple[Any, ...]]:
    """Return the SQL for a device and its owner, with a row for each batch that it may compute.

    A tournament's slug is the batch name of its workunits. Every scheduler request runs this query,
    so it is compiled only once.
    """
    owner = Subquery(models.Device.objects.filter(pk=_DEVICE).order_by().values("user")[:1])
    batches, parameters = tournaments_of(owner).order_by().values("slug").query.sql_with_params()
    sql = f"""
        SELECT d.nonce, d.last_seen, d.created_at, d.user_id, username, email, {ADMITTED},
            v.credit, b.slug
        FROM {models.Device._meta.db_table} AS d
        JOIN {User._meta.db_table} AS u ON u.id = d.user_id
        LEFT JOIN {models.Volunteer._meta.db_table} AS v ON v.user_id = u.id
        LEFT JOIN ({batches}) AS b ON 1 = 1
        WHERE d.id = %s AND d.revoked_at IS NULL AND is_active = 1"""  # noqa: S608 - ours
    return sql, (*parameters, _DEVICE)


class DjangoStore(Store):
    """A BOINC `Store` in the site's database. Many processes and threads may each create one."""

    _REMOVAL = (
        *Store._REMOVAL[:-1],
        "UPDATE ProjectEvent SET workunit = NULL WHERE workunit IN ()",
        Store._REMOVAL[-1],
    )

    def __init__(self) -> None:
        super().__init__(_TABLES)

    @translate_errors()
    def device(self, key: str) -> Device | None:
        """Return the device for an account key, or None if the key is unknown or revoked."""
        number = account_keys.device_id_from_key(key)
        if number is None:
            return None
        sql, parameters = _device_query()
        with self._db.cursor() as cursor:
            cursor.execute(sql, [number if one == _DEVICE else one for one in parameters])
            found = cursor.fetchall()
        for nonce, seen, created, owner, name, email, admitted, credit, _ in found[:1]:
            if account_keys.verify_key(key, number=number, nonce=nonce):
                _update_last_seen(number, _timestamp(seen))
                fields = (owner, name, email, bool(admitted))
                batches = frozenset({"", *(row[-1] or "" for row in found)})  # "" has no course
                return Device(number, *fields, _timestamp(created), credit or 0.0, batches)
        return None

    def remove_workunits(self, numbers: Collection[int]) -> None:
        """Delete the rows of workunits, and release their input files."""
        remove = super().remove_workunits

        def release_and_remove() -> None:
            release(models.WorkunitFile.objects.filter(workunit__in=numbers))
            remove(numbers)

        self._db.atomically(release_and_remove)

    def _make_server_host(self) -> Host:
        fields = {"domain_name": "this server", "trusted": True}
        row, _ = models.Host.objects.get_or_create(server=True, defaults=fields)
        return self.hosts([row.pk])[row.pk]

    def _publish(self, version: AppVersion) -> int:
        fields = asdict(version)
        del fields["id"]
        files = fields.pop("files")
        row = models.AppVersion.objects.create(**fields)
        models.AppFile.objects.bulk_create(
            models.AppFile(app_version=row, **file) for file in files
        )
        return row.pk


def _timestamp(date: Any) -> float:
    operations: Any = connection.ops
    found = operations.convert_datetimefield_value(date, None, connection)
    return found.timestamp() if found else 0.0


def _update_last_seen(number: int, last: float) -> None:
    now = timezone.now()
    if now.timestamp() - last > _LAST_SEEN_INTERVAL:
        models.Device.objects.filter(pk=number).update(last_seen=now)
