"""A platform's member list as a table for the roster import."""

from __future__ import annotations

from tournament.classroom.rosters.headings import Meaning
from tournament.classroom.rosters.table_reader import MAX_LINES, Table
from tournament.core.database.folding import fold
from tournament.core.errors import Refusal

from . import connections
from .models import Connection

COLUMNS = {
    Meaning.FIRST: "first_name",
    Meaning.LAST: "last_name",
    Meaning.EMAIL: "email",
    Meaning.LOGIN: "login",
    Meaning.NUMBER: "number",
    Meaning.ROLE: "role",
}


def fetch(connection: Connection) -> tuple[Table, list[str]]:
    """Return the table, and the platform's user ID for each of its rows."""
    name = connection.platform.name
    if not connection.members_url:
        raise Refusal(
            f"{name} does not share this course's member list. Ask its administrator to allow"
            " “Names and Role Provisioning” for this tool. Then open the link there again."
        )
    with connections.client(connection) as client:
        members = client.members()
    if not 0 < len(members) <= MAX_LINES:
        raise Refusal(f"{name} lists {len(members)} people. A roster can have 1 to {MAX_LINES}.")
    members.sort(key=lambda one: (fold(one.last_name), fold(one.first_name), one.user_id))
    rows = [[getattr(one, field) for field in COLUMNS.values()] for one in members]
    table = Table([str(one.label) for one in COLUMNS], list(enumerate(rows, start=1)))
    if name == "Moodle":
        table.notes.append(
            "Moodle lists non-editing teachers as students. After the import, you can change"
            " their role on the People tab."
        )
    return table, [one.user_id for one in members]
