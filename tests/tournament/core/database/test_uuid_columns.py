"""Tests that UUIDs fit the columns that any version of the database server has created."""

from __future__ import annotations

from uuid import uuid4

import pytest
from django.db import connection

from tournament.domain.accounts.models import User
from tournament.domain.courses.models import Course
from tournament.results.notices import announcements
from tournament.results.notices.models import Announcement

pytestmark = [
    pytest.mark.database,
    pytest.mark.database_server,
    pytest.mark.django_db(transaction=True),
]


def test_a_table_from_before_an_upgrade_of_mariadb_still_takes_uuids() -> None:
    has_uuid_type = connection.mysql_is_mariadb and connection.mysql_version >= (10, 7)
    course, ada = Course.objects.get(), User.objects.create(username="ada")
    for column in [*["uuid"] * has_uuid_type, "char(32)"]:  # It ends with the migrations' type.
        connection.connection.query("DELETE FROM notices_announcement")
        connection.connection.query(
            f"ALTER TABLE notices_announcement MODIFY form_key {column} NOT NULL"
        )
        key = uuid4()
        announcements.post(course=course, by=ada, title="Hello", text="Welcome", form_key=key)
        assert Announcement.objects.get(form_key=key).form_key == key
