"""Finding the personal data in log sentences that releases up to 0.2.0 stored as plain text.

The patterns describe what those releases wrote, so they must not follow later rewordings.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from tournament.core.sentences import Part

_NAME = r"(?P<name>.+?)"
_WITH_REASON = [
    re.compile(pattern, re.DOTALL)
    for pattern in (
        rf"{_NAME}(?P<summary> has an extension until [^.]+\.)(?P<reason> .*)",
        rf"{_NAME}(?P<summary> (?:disputed|contests) match \d of \S+\.)(?P<reason> .*)",
        rf"{_NAME}(?P<summary> was (?:disqualified|withdrawn))(?P<reason>: .*)",
    )
]


class Reader:
    """Splits the activity log's plain-text sentences into names and other text.

    `names` maps every known name of one kind, such as all team names, to the key of its owner. Pass
    them all, because the longest match wins: "Night" is not found in "Night Owls".
    """

    def __init__(self, names: Mapping[str, str]) -> None:
        self._names = names
        longest_first = sorted(filter(None, names), key=len, reverse=True)
        self._pattern = re.compile(rf"(?<!\w)({'|'.join(map(re.escape, longest_first))})(?!\w)")

    def parts(self, sentence: str, concerns: str | None = None) -> list[Part]:
        """Split a sentence. `concerns` is the key of the team that the sentence is about, if known.

        It identifies a team that has been renamed since the sentence was written.
        """
        for pattern in _WITH_REASON:
            if found := pattern.fullmatch(sentence):
                name = found["name"]
                key = self._names.get(name) or concerns
                keys = (key,) if key else ()
                reason = Part(found["reason"], keys, is_reason=True)
                return [Part(name, keys), Part(found["summary"]), reason]
        return list(self._split(sentence)) if any(self._names) else []

    def _split(self, sentence: str) -> Iterator[Part]:
        for index, text in enumerate(self._pattern.split(sentence)):
            yield Part(text, (self._names[text],) if index % 2 else ())
