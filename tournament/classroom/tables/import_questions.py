"""Questions for the instructor about an ambiguous import, and the instructor's answers."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from tournament.core.plurals import listed

PREVIEW_OUTDATED = (
    "Nothing was imported, because the preview was out of date. Either you changed an option or"
    " someone else changed the course. Review the new preview, then import again."
)
_MAX_EXAMPLES = 4


@dataclass(frozen=True)
class Question:
    """A multiple-choice question in the preview, which must be answered before importing."""

    name: str  # name of the form field
    subject: str  # names the question in an error message
    text: str
    choices: dict[str, str]
    answer: str
    help: str = ""
    is_value: bool = False  # True if about one value of a role or status column
    is_doubtful: bool = True


class Questions:
    """Collects the questions that arise while a table is parsed, and looks up their answers."""

    def __init__(self, answers: Mapping[str, object] | None = None) -> None:
        self._answers = answers or {}
        self.asked: list[Question] = []

    def ask(
        self,
        name: str,
        subject: str,
        text: str,
        choices: dict[str, str],
        default: str = "",
        *,
        is_doubtful: bool = True,
    ) -> str:
        """Record a question, and return the instructor's answer or else `default`."""
        answer = self.answer(name, choices, default)
        self.asked.append(Question(name, subject, text, choices, answer, is_doubtful=is_doubtful))
        return answer

    def answer(self, name: str, choices: Mapping[str, str], default: str = "") -> str:
        given = str(self._answers.get(name, ""))
        return given if given in choices else default


def field_name(kind: str, topic: str) -> str:
    """Return a question's form field name, which stays the same when other questions change."""
    return f"{kind}-{hashlib.sha256(topic.encode()).hexdigest()[:12]}"


def examples(texts: Iterable[object]) -> str:
    return listed([*dict.fromkeys(map(str, texts))], _MAX_EXAMPLES)
