"""Index of a course's people by email address, login, student number and name.

A search returns everyone who matches, and the caller decides what to do if there are several.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from functools import cached_property
from typing import NamedTuple

from tournament.domain.accounts.name_search import Identified, NameIndex
from tournament.domain.accounts.names import clean_email
from tournament.domain.agents.models import MergedAccount
from tournament.domain.courses.models import Enrolment

from .identifiers import IDENTIFIERS, without_number_format

ACCOUNT_EMAIL = "account email"  # only if the account has proved it
# Anyone can enter these, so they only suggest a person. Staff must confirm the match.
TYPED_EMAIL, USERNAME = "typed email", "username"


class Hit(NamedTuple):
    person: Enrolment
    value: str  # the identifier as it is stored
    merge: MergedAccount | None = None  # set if the identifier is that of a merged account


class PersonIndex:
    """A case-insensitive index of people. `people` omits accounts that were merged into others.

    Searching for a merged account's identifier finds the person it was merged into, unless someone
    now has exactly that identifier.
    """

    def __init__(self, people: Iterable[Enrolment], merges: Sequence[MergedAccount] = ()) -> None:
        duplicates = {merge.user_id for merge in merges if merge.user_id}
        self.people = [one for one in people if one.user_id not in duplicates]
        self._hits: defaultdict[tuple[str, str], list[Hit]] = defaultdict(list)
        for one in self.people:
            for field, value in _identifiers(one):
                self._hits[_key(field, value)].append(Hit(one, value))
        known = set(self.people)
        for merge in merges:
            for field, value in _identifiers(merge) if merge.person in known else ():
                if all(hit.merge for hit in self.find(field, value)):
                    self._hits[_key(field, value)].append(Hit(merge.person, value, merge))

    def find(self, field: str, text: str, simplify: Callable[[str], str] = str) -> list[Hit]:
        """Return the people whose `field` is `text`.

        `field` is a key of `IDENTIFIERS`, `ACCOUNT_EMAIL`, `TYPED_EMAIL` or `USERNAME`. To accept
        a number in another spelling, pass `without_leading_zeros` or `without_number_format` as
        `simplify`.
        """
        wanted, hits = simplify(clean_email(text)), self._hits.get(_key(field, text), [])
        return [hit for hit in hits if simplify(clean_email(hit.value)) == wanted]

    def named(self, text: str) -> list[Enrolment]:
        """Find people by their display name. A person without a name is shown by an identifier."""
        return self._names.find(text)

    def identify(self, text: str) -> Identified[Enrolment]:
        """Find the people named `text`. Of several spellings, only the closest to `text` counts."""
        return self._names.identify(text)

    @cached_property
    def _names(self) -> NameIndex[Enrolment]:
        return NameIndex((one, str(one)) for one in self.people)


def people_of(hits: Iterable[Hit]) -> list[Enrolment]:
    return list(dict.fromkeys(hit.person for hit in hits))


def _identifiers(holder: Enrolment | MergedAccount) -> list[tuple[str, str]]:
    found = [(field, getattr(holder, field)) for field in IDENTIFIERS]
    if user := holder.user:
        kind = ACCOUNT_EMAIL if user.proved_address else TYPED_EMAIL
        found += [(kind, user.address), (USERNAME, user.username)]
    return [(field, value) for field, value in found if value]


def _key(field: str, text: str) -> tuple[str, str]:
    return field, without_number_format(clean_email(text))
