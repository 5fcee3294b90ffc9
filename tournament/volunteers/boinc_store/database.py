"""An adapter that runs the BOINC store's SQL on the site's SQLite, MariaDB or MySQL database."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from functools import cached_property
from typing import Any, TypeVar

from django.db import IntegrityError, InterfaceError, OperationalError, connection
from django.db import models as fields
from django.db.backends.base.operations import BaseDatabaseOperations

from pymw_bridge.boinc import rows
from pymw_bridge.boinc.store import Convert, Database, StoreUnavailable, columns
from tournament.core.database import transactions
from tournament.domain.accounts.models import Role, User
from tournament.volunteers import models

T = TypeVar("T")

_MODELS: dict[type, type[fields.Model]] = {
    rows.Host: models.Host,
    rows.AppVersion: models.AppVersion,
    rows.AppFile: models.AppFile,
    rows.Workunit: models.Workunit,
    rows.InputFile: models.WorkunitFile,
    rows.Result: models.Result,
}
_OTHER_MODELS: dict[str, type[fields.Model]] = {
    "Device": models.Device,
    "Person": models.Volunteer,
    "ProjectEvent": models.ProjectEvent,
    "User": User,
}
_COLUMNS = {
    "owner": "user_id",
    "device": "device_id",
    "host": "host_id",
    "workunit": "workunit_id",
    "app_version": "app_version_id",
    "place": "id",
}
_MYSQL_SYNTAX = {
    "OR IGNORE": "IGNORE",
    "INDEXED BY result_queue": "FORCE INDEX (result_queue)",
    "INDEXED BY result_open_queue": "FORCE INDEX (result_open_queue)",
    "INDEXED BY result_trusted_queue": "FORCE INDEX (result_trusted_queue)",
}
ADMITTED = f"(role = '{Role.INSTRUCTOR.value}' OR admitted = 1)"
"""SQL condition for an active user who may compute. Needs the user and volunteer tables joined."""
_MAX_FLOAT = 1e300  # databases cannot store infinity


class _DatabaseUnavailable(StoreUnavailable, OperationalError):
    """An error that is both the store's `StoreUnavailable` and Django's `OperationalError`.

    It has the original's `args`, in which `core.database.transactions` looks for a lock conflict.
    """


@contextmanager
def translate_errors() -> Iterator[None]:
    try:
        yield
    except (OperationalError, InterfaceError) as error:
        if not connection.in_atomic_block:
            connection.close_if_unusable_or_obsolete()
        raise _DatabaseUnavailable(*error.args) from error


class SiteDatabase(Database):
    """The BOINC store's database interface, implemented on Django's per-thread connection."""

    integrity_error = IntegrityError

    @cached_property
    def dialect(self) -> Mapping[str, str]:
        """Text substitutions that adapt the store's SQL to Django's schema and to MySQL."""
        quoted = connection.ops.quote_name
        tables = {kind.__name__: model for kind, model in _MODELS.items()} | _OTHER_MODELS
        names = {name: name for kind in _MODELS for name in columns(kind)} | _COLUMNS
        return {
            **{word: quoted(model._meta.db_table) for word, model in tables.items()},
            **{word: quoted(name) for word, name in names.items()},
            "?": "%s",
            "owner = 0": "server = 1",
            "Person.id": "user_id",
            "SELECT id FROM Person WHERE admitted": (
                f"SELECT u.id FROM {quoted(User._meta.db_table)} AS u"  # noqa: S608 - ours
                f" LEFT JOIN {quoted(models.Volunteer._meta.db_table)} AS v ON v.user_id = u.id"
                f" WHERE is_active = 1 AND {ADMITTED}"
            ),
            **(_MYSQL_SYNTAX if connection.vendor == "mysql" else {}),
        }

    @property
    def in_transaction(self) -> bool:
        return connection.in_atomic_block

    def atomically(self, work: Callable[[], T]) -> T:
        """Run `work` in a transaction, and retry it after a deadlock or lock timeout.

        A nested call is not retried, and an exception rolls back only its own changes.
        """
        with translate_errors():
            return transactions.atomically(work)

    @contextmanager
    def cursor(self) -> Iterator[Any]:
        with translate_errors(), connection.cursor() as cursor:
            yield cursor

    def for_update(self, *, skip: bool = False) -> str:
        super().for_update()
        if not connection.features.has_select_for_update:
            return ""
        skip = skip and connection.features.has_select_for_update_skip_locked
        return f" {connection.ops.for_update_sql(skip_locked=skip)}"

    def place(self, number: int) -> None:
        """Return None for the `place` column, as the site orders a workunit's files by ID."""

    def converter_for(self, kind: type, name: str) -> Convert:
        """Return a function that coerces any value into one that the column can store.

        Values sent by clients must never make the database reject a row.
        """
        found = {field.attname: field for field in _MODELS[kind]._meta.concrete_fields}
        field = found[_COLUMNS.get(name, name)]
        if isinstance(field, fields.ForeignKey):
            return lambda value: value or None
        if isinstance(field, fields.CharField):
            return lambda value: _valid_unicode(value)[: field.max_length]
        if isinstance(field, fields.TextField):
            return _valid_unicode
        if isinstance(field, fields.FloatField):
            return _finite
        if isinstance(field, fields.BooleanField):
            return bool
        minimum, maximum = BaseDatabaseOperations.integer_field_ranges[field.get_internal_type()]
        return lambda value: min(max(int(value), minimum), maximum)


def _valid_unicode(value: str) -> str:
    return value if value.isascii() else value.encode("utf-8", "replace").decode("utf-8")


def _finite(value: float) -> float:
    return 0.0 if math.isnan(value) else min(max(value, -_MAX_FLOAT), _MAX_FLOAT)
