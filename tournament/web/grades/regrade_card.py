"""The editor's list of what an edit would do to the grades."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.classroom.grades.comparison.regrade import Effect, Row
from tournament.classroom.marks.text import plain
from tournament.core.plurals import counted
from tournament.web.release.reasons import shortened

MAX_ROWS = 25  # keeps the page under 150 kB


@dataclass(frozen=True)
class RegradeCard:
    effect: Effect

    @property
    def summary(self) -> str:
        rows = self.effect.rows
        effects = [(row.gain, len(row.students)) for row in rows if self.effect.changes(row)]
        if not effects:
            return "No grade would change."
        down = sum(count for effect, count in effects if effect < 0)
        up = sum(count for effect, count in effects if effect > 0)
        text = (
            f"{counted(sum(count for _, count in effects), 'grade')} would change."
            f" Going down: {down}. Going up: {up}."
        )
        if len(rows) > MAX_ROWS:
            text += f" The list has the first {MAX_ROWS} of {len(rows)} rows."
        return text

    @property
    def units(self) -> tuple[str, str]:
        """Text such as " of 20" to show after the old and the new grade, if the maximum changes."""
        before, after = self.effect.most_before, self.effect.most_after
        return ("", "") if before == after else (f" of {plain(before)}", f" of {plain(after)}")

    @property
    def rows(self) -> list[Row]:
        """The rows to show, without explanations where the marks stay but the maximum changes."""
        return [
            row._replace(steps=() if is_plain else tuple(shortened(list(row.steps))))
            for row in self.effect.rows[:MAX_ROWS]
            for is_plain in [row.gain and row.before == row.after]
        ]
