"""Questions that reading a roster raises, and the instructor's answers."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

_EXAMPLES = 4


@dataclass(frozen=True)
class Question:
    """A choice in the preview. The import is refused while `answer` is empty."""

    name: str  # of the form field
    subject: str  # names the question in an error message
    text: str
    choices: dict[str, str]
    answer: str
    help: str = ""
    is_value: bool = False  # one value of a role or status column
    is_doubtful: bool = True


class Questions:
    """Collects the questions of one reading and looks up their answers."""

    def __init__(self, answers: Mapping[str, object] | None = None) -> None:
        self._answers = answers or {}
        self.asked: list[Question] = []

    def ask(
        self, name: str, subject: str, text: str, choices: dict[str, str], default: str = ""
    ) -> str:
        """Return the chosen answer or the preselected one; "" if there is neither."""
        answer = self.answer(name, choices, default)
        self.asked.append(Question(name, subject, text, choices, answer))
        return answer

    def answer(self, name: str, choices: Mapping[str, str], default: str = "") -> str:
        given = str(self._answers.get(name, ""))
        return given if given in choices else default


def field_name(kind: str, topic: str) -> str:
    """Return a field name that stays the same when other questions come and go."""
    return f"{kind}-{hashlib.sha256(topic.encode()).hexdigest()[:12]}"


def examples(texts: Iterable[object]) -> str:
    """List the first few distinct texts, and count the rest."""
    distinct = [*dict.fromkeys(map(str, texts))]
    more = f" and {len(distinct) - _EXAMPLES} more" if len(distinct) > _EXAMPLES else ""
    return ", ".join(distinct[:_EXAMPLES]) + more
