"""Recognition of the explanations that releases up to 0.2.0 exported without marking them.

Gradebooks still contain these sentences. The patterns are frozen: do not add to them, and do not
update them when an explanation is reworded.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from tournament.domain.tournaments.models import AuditEvent

_NUMBER = r"[\d.]{1,12}"
_SCORE = rf"{_NUMBER} of {_NUMBER}"
_RANK = r"\d{1,4}(st|nd|rd|th) of \d+"
_STAGE = "( in the group stage(, counting removed opponents as wins)?)?"
_DAY = r"\d\d? \w{3} \d{4}"
_OTHER_RUN = rf"{_DAY} \(({_NUMBER}|missed)\)"
_CONFIDENCE = r"with at least \d+% confidence on the layouts played( \(.{0,2000}?%\))?"
_COMPONENTS = (
    rf"(Participation|Baselines beaten|Rank|Tournament points): {_SCORE} marks?\. The team"
    rf" (played with submission v\d+|ranked {_RANK}|won {_SCORE} possible points{_STAGE}"
    rf"|beat {_SCORE} baselines? {_CONFIDENCE})\. ?"
    rf"|Threshold reached: {_SCORE} marks?\. The team beat (no baseline|“.{{1,100}}?”)"
    rf" {_CONFIDENCE}\. ?"
    rf"|Late penalty: {_NUMBER} marks? deducted\. The submission was \d+ days? late, at {_NUMBER}%"
    r" of the maximum per day\.( A grade cannot go below 0\.)? ?"
    rf"|Best runs: {_SCORE} marks?\. The grade is the average of the best {_SCORE} runs?\. ?"
    r"|Not a member of any team that played in (this tournament|these runs)\."
    rf"|Term total: -?{_NUMBER} of -?{_NUMBER}\. ?"
    rf"|Weighted part \(.{{1,60}}?, -?{_NUMBER}%\): (-?{_NUMBER} of -?{_NUMBER} adds -?{_NUMBER}"
    r"|no grade, counted as 0|not graded yet, left out)\. ?"
    rf"|(Played with v\d+|\b{_RANK}|\b{_SCORE} points{_STAGE}"
    rf"|\b{_SCORE} baselines beaten with \d+ % confidence( on the layouts played)?"
    rf" \(.{{0,2000}}?%\)): {_SCORE}\. ?"
    r"|Was in no team that played\."
)
# These sentences could directly follow the reason for a team's removal.
_CLOSING = (
    rf"(Team|Individual) override: (set to {_SCORE}|{_NUMBER} marks? (added|deducted),"
    rf" (giving|limited to) {_SCORE})\. Comment: “[^”]{{1,2000}}”"
    r"|Your earlier result was kept, because a recalculation would have lowered or removed it\."
    rf"|Run of {_DAY} \(counts\): {_SCORE} marks?\. (Missed|Played for “.{{1,100}}?”)\. ?"
    rf"|Runs that do not count: {_OTHER_RUN}(, {_OTHER_RUN})*\. ?"
    rf"|Total: {_SCORE}, scaled to {_SCORE}\."
    rf"|Together {_SCORE}, which is {_SCORE}\."
)
_REMOVAL = r"The team was (withdrawn|disqualified)\."
_MAX_REASON = 200
# An explanation was one line. Moodle's worksheet writes a line break as three spaces.
_ENCLOSED_REASON = rf"((?!   |{_COMPONENTS}).){{1,{_MAX_REASON}}}? (?={_CLOSING})"
_LOGGED_REASON = re.compile(" was (?:withdrawn|disqualified): (.+)", re.DOTALL)


class EarlierExplanations:
    """Finds the grade explanations that old releases exported, undelimited, to a feedback cell.

    The reason for a team's removal is free text, which a teacher's text may follow. It counts as
    part of the explanation only if it is in `reasons`, or if more of the explanation follows it.
    """

    def __init__(self, reasons: Iterable[str] = ()) -> None:
        words = [one.split() for one in sorted(reasons, key=len, reverse=True)]
        known = [r"\s+".join(map(re.escape, one)) + r"(?!\S)" for one in words if one]
        reason = "|".join([*known, _ENCLOSED_REASON])
        self._sentence = re.compile(f"{_CLOSING}|{_COMPONENTS}|{_REMOVAL}( ({reason}))?")

    @classmethod
    def of_course(cls, course_id: int) -> EarlierExplanations:
        """Return an instance whose `reasons` are those logged for removing the course's teams."""
        events = AuditEvent.objects.filter(
            tournament__course=course_id, action__in=("withdrawn", "disqualified")
        )
        logged = map(_LOGGED_REASON.search, events.values_list("sentence", flat=True))
        return cls(found[1][:_MAX_REASON] for found in logged if found)

    def remove(self, text: str) -> str:
        return self._sentence.sub("", text)

    def leaves_reason(self, text: str) -> bool:
        """Return True if `remove(text)` may leave behind the reason why a team was removed."""
        return any(
            re.fullmatch(_REMOVAL, found[0]) and re.match(r" \S", text[found.end() :])
            for found in self._sentence.finditer(text)
        )
