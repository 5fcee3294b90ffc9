"""Conversion of the names in a download to valid and distinct team names."""

from __future__ import annotations

import hashlib
import re
import unicodedata
from collections import defaultdict
from collections.abc import Callable, Sequence
from itertools import chain, count

from django.core.exceptions import ValidationError

from tournament.classroom.submission_downloads.submission import Submission
from tournament.domain.accounts.names import clean_title, is_all_visible, same_name_key

MAX_NAME = 40  # The length of `Team.name`. Importing the model would need Django's settings.
_MAX_LABEL = 20
_EMAIL_DOMAIN = re.compile(r"(?<=\w)@[\w-]+(?:\.[\w-]+)+")


def short_digest(text: str, length: int = 4) -> str:
    return hashlib.sha256(text.encode(errors="replace")).hexdigest()[:length]


def valid_name(text: str, label: str = "") -> str:
    """Return a valid team name for any text, followed by `label` in brackets if there is one.

    A name that must be shortened or replaced gets a digest of the text. It therefore stays distinct
    without depending on other teams' names.
    """
    name, label = _visible(text), _visible(label)[:_MAX_LABEL].strip()
    if len(name) > MAX_NAME:
        label = label or short_digest(text)
    suffix = f" ({label})" if label else ""
    for start in (name, _without_invisible(name), f"Team {short_digest(text)}"):
        try:
            return clean_title(start[: MAX_NAME - len(suffix)] + suffix, max_length=MAX_NAME)
        except ValidationError:
            continue
    return f"Team {short_digest(text + label, 8)}"


def distinct_names(found: Sequence[Submission]) -> tuple[list[str], list[list[int]]]:
    """Return a distinct name for each submission, and the groups of indexes that shared a name."""
    names = [valid_name(one.name) for one in found]
    groups: dict[str, list[int]] = defaultdict(list)
    for index, name in enumerate(names):
        groups[same_name_key(name)].append(index)
    shared = [group for group in groups.values() if len(group) > 1]
    taken = {key for key, group in groups.items() if len(group) == 1}
    for group in shared:
        for index, label in zip(group, _labels([found[index] for index in group]), strict=True):
            labels = chain([label], map(str, count(2)))
            options = (valid_name(found[index].name, one) for one in labels)
            names[index] = next(name for name in options if same_name_key(name) not in taken)
            taken.add(same_name_key(names[index]))
    return names, shared


def _labels(namesakes: list[Submission]) -> list[str]:
    """Return the first kind of label that distinguishes all the submissions."""
    kinds: tuple[Callable[[Submission], str], ...] = (
        lambda one: one.label or ("baseline" if one.baseline else ""),
        lambda one: one.path.rpartition("/")[0].rpartition("/")[2],
        lambda one: one.path.partition("/")[0],
    )
    for kind in kinds:
        labels = [kind(one)[:_MAX_LABEL] for one in namesakes]
        if len(set(labels)) == len(labels):
            return labels
    return [short_digest(one.path) for one in namesakes]


def _visible(text: str) -> str:
    """Normalise a name. Team names are public, so an email address loses its domain."""
    name = " ".join(_EMAIL_DOMAIN.sub("", unicodedata.normalize("NFKC", text)).split())
    return name if is_all_visible(name) else _without_invisible(name)


def _without_invisible(text: str) -> str:
    return " ".join("".join(filter(is_all_visible, text)).split())
