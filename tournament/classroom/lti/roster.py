"""The member lists of a course's sections as one table for the roster import."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from tournament.classroom.rosters.import_plan import Sync
from tournament.classroom.tables.headings import Meaning
from tournament.classroom.tables.table_reader import MAX_LINES, Table
from tournament.core.errors import Refusal
from tournament.domain.accounts.models import Identity
from tournament.domain.courses.models import Course

from . import connections
from .models import IDENTITY_PREFIX, Connection, Product
from .read_back import ColumnReader
from .sections import Placement, read_lists

COLUMNS = {
    Meaning.FIRST: "first_name",
    Meaning.LAST: "last_name",
    Meaning.EMAIL: "email",
    Meaning.LOGIN: "login",
    Meaning.NUMBER: "number",
    Meaning.ROLE: "role",
}


class Origin(NamedTuple):
    """Where a fetched roster came from. `user_ids` has the platform's user ID for each row."""

    issuer: str
    user_ids: list[str]
    is_complete: bool  # every connected section was read
    hides_staff: bool


def fetch(sections: Sequence[Connection]) -> tuple[Table, Origin]:
    """Fetch the sections' members as a roster table. Raises Refusal if no section can be read."""
    platform = sections[0].platform
    with connections.clients(sections) as clients:
        lists, reader = read_lists(clients), ColumnReader(sections[0].course)
        for client in clients:
            if lists.left.get(client.connection):  # their grades may have gone with them
                reader.read_all(client)
    not_shared = (
        f"{platform} does not share this course's member list. Ask its administrator to allow"
        " “Names and Role Provisioning” for this tool. Then open the link there again."
    )
    unread = {
        one: lists.failures.get(one, not_shared) for one in sections if one not in lists.members
    }
    if not (members := lists.everyone):
        raise Refusal(" ".join(dict.fromkeys([*unread.values(), *lists.notes])))
    if len(members) > MAX_LINES:
        raise Refusal(f"{platform} lists {len(members)} people. A roster can have {MAX_LINES}.")
    rows = [[getattr(one, field) for field in COLUMNS.values()] for one in members]
    table = Table([str(one.label) for one in COLUMNS], list(enumerate(rows, start=1)))
    table.notes.extend(
        f"“{section.name}” could not be read, so this sync removes nobody. {error}"
        for section, error in unread.items()
    )
    table.notes.extend(lists.notes)
    if not any(one.last_name for one in members):
        table.notes.append(
            f"{platform} withholds all names. Ask its administrator to share names and email"
            " addresses with this tool."
        )
    ids = [one.user_id for one in members]
    return table, Origin(platform.issuer, ids, not unread, platform.product == Product.MOODLE)


def sync_of(course: Course, origin: Origin) -> Sync:
    identities = Identity.objects.filter(
        provider=IDENTITY_PREFIX + origin.issuer, user__enrolments__course=course
    )
    return Sync(
        is_complete=origin.is_complete,
        in_sections=Placement(course).user_ids,
        accounts=dict(identities.values_list("uid", "user")),
        hides_staff=origin.hides_staff,
    )
