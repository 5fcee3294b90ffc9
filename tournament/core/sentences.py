"""Stored sentences that know which of their parts are personal data.

Activity logs and notifications store a sentence together with its parts. Deleting an account
replaces the parts that are about that person, so no code has to search a sentence for a name.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any, NamedTuple

from django.db import models


class Part(NamedTuple):
    """A piece of a stored sentence. `subjects` identifies the rows whose personal data it is."""

    text: str
    subjects: tuple[str, ...] = ()
    is_reason: bool = False  # otherwise the text is the subjects' name


class Sentence(str):
    """A string that keeps its `Part`s. Like `SafeString`, it survives `+`, but not an f-string."""

    __slots__ = ("parts",)
    parts: tuple[Part, ...]

    @classmethod
    def of(cls, parts: Iterable[Part]) -> Sentence:
        parts = tuple(part for part in parts if part.text)
        sentence = cls("".join(part.text for part in parts))
        sentence.parts = parts
        return sentence

    def __add__(self, other: str) -> Sentence:
        return Sentence.of((*self.parts, *_parts_of(other)))

    def __radd__(self, other: str) -> Sentence:
        return Sentence.of((*_parts_of(other), *self.parts))

    def __str__(self) -> str:
        return self


def subject_key(row: models.Model) -> str:
    return f"{row._meta.model_name}-{row.pk}"


def mention(*subjects: models.Model, name: str = "") -> Sentence:
    """Return `name`, or else `str(subjects[0])`, marked as the personal data of `subjects`."""
    return Sentence.of([Part(name or str(subjects[0]), tuple(map(subject_key, subjects)))])


def mention_all(subjects: Iterable[models.Model], limit: int = 6) -> str:
    """Return up to `limit` names in alphabetical order, each as a `mention`."""
    first, *others = sorted(subjects, key=str)
    text = mention(first)
    for one in others[: limit - 1]:
        text += ", " + mention(one)
    rest = len(others) + 1 - limit
    return text + (f" and {rest} more" if rest > 0 else "")


def private_reason(text: str, *subjects: models.Model) -> Sentence:
    """Mark `text` as personal data, to be erased if any of the rows `subjects` is deleted."""
    return Sentence.of([Part(text, tuple(map(subject_key, subjects)), is_reason=True)])


def without_reasons(text: str) -> Sentence:
    """Return the sentence without its `private_reason` parts, for readers who are not staff."""
    return Sentence.of(part for part in _parts_of(text) if not part.is_reason)


def _parts_of(text: str) -> tuple[Part, ...]:
    return text.parts if isinstance(text, Sentence) else (Part(text),)


class StoredSentence(models.Model):
    """Base of the models with a `sentence` column."""

    sentence: Any
    # Empty if no part is personal. None in rows that were written before parts were stored.
    parts = models.JSONField(null=True, default=list, editable=False)

    class Meta:
        abstract = True

    @classmethod
    def columns(cls, sentence: str) -> dict[str, Any]:
        """Return the `sentence` and `parts` field values. The text is cut to fit its column."""
        field: Any = cls._meta.get_field("sentence")
        parts = _parts_of(sentence)
        is_personal = any(part.subjects for part in parts)
        text = "".join(part.text for part in parts)[: field.max_length]
        return {"sentence": text, "parts": parts if is_personal else []}

    def stored_parts(self) -> list[Part]:
        return [Part(text, tuple(keys), is_reason) for text, keys, is_reason in self.parts or ()]

    def rewrite(self, parts: list[Part], change: Callable[[Part], Part]) -> None:
        """Apply `change` to each of the row's `parts`, and save the row if that changes one."""
        if (changed := list(map(change, parts))) != parts:
            columns = self.columns(Sentence.of(changed))
            if self.parts is None:  # the caller has found only some of an old row's parts
                del columns["parts"]
            type(self)._default_manager.filter(pk=self.pk).update(**columns)


def about(rows: models.QuerySet[Any], keys: Iterable[str]) -> models.QuerySet[Any]:
    """Return the `rows` whose sentence is about a subject in `keys`, in lock order (by ID)."""
    wanted = [("parts__icontains", f'"{key}"') for key in keys]
    return rows.filter(models.Q(*wanted, _connector="OR")).order_by("pk") if wanted else rows.none()


def share_mentions(rows: models.QuerySet[Any], old: models.Model, new: models.Model) -> None:
    """Add `new` as a subject of each sentence part about `old`, as both are the same person."""
    old_key, new_key = subject_key(old), subject_key(new)

    def add(part: Part) -> Part:
        is_shared = old_key in part.subjects
        return part._replace(subjects=(*part.subjects, new_key)) if is_shared else part

    for row in about(rows, [old_key]):
        row.rewrite(row.stored_parts(), add)
