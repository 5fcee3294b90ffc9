"""Names for the files and folders of a team in downloads and exports."""

from __future__ import annotations

import unicodedata

from django.utils.text import slugify

from tournament.domain.agents.models import Team


def file_name(team: Team, *, as_known: bool = False) -> str:
    """Return a name that spells the team's name, and that no other team's files have.

    The slug serves only if it spells the name. It survives a rename, and drops other alphabets.
    With `as_known`, use the name that the team has in the staff's own files.
    """
    name = team.known_as if as_known else team.name
    slug, words = slugify(name), spelt(name)
    is_whole = sum(map(str.isalnum, slug)) == sum(map(str.isalnum, words))
    if is_whole and slug in (team.slug, *(team.former_slugs or ())):
        return slug
    return f"{words or 'team'}--id{team.pk}"  # No slug has this ending.


def spelt(text: str) -> str:
    """Return the words of `text` in lower case, in any alphabet, joined by hyphens."""
    kept = (one if unicodedata.category(one)[0] in "LMN" else " " for one in text.lower())
    return "-".join("".join(kept).split())
