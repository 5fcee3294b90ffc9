"""The one-line summaries below the name of a tournament or a repeating tournament."""

from __future__ import annotations

from calendar import day_name
from collections import Counter

from tournament.classroom.grades.gradebook.totals import percent_of, weight_sum
from tournament.classroom.grades.models import Grading
from tournament.classroom.release import Source, gradings_of
from tournament.classroom.series.models import Series
from tournament.classroom.series.schedule_text import describe_schedule
from tournament.core.number_parsing import format_number
from tournament.core.plurals import counted
from tournament.domain.games.labels import rules_phrase
from tournament.domain.tournaments.deadlines import format_moment
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.labels import (
    COMPUTED_BY_PHRASES,
    computed_by_choices,
    effective_computed_by,
)
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import ENTERED
from tournament.domain.tournaments.visibility_settings import visibility_settings


def summary(tournament: Tournament) -> str:
    parts = [
        *_size_and_format(tournament),
        "" if tournament.is_knockout else counted(tournament.rounds, "round"),
        rules_phrase(tournament.rules),
        f"{tournament.length} moves per match",
        COMPUTED_BY_PHRASES[effective_computed_by(tournament)] if computed_by_choices() else "",
    ]
    return " · ".join(part for part in parts if part)


def series_summary(series: Series, gradings: list[Grading]) -> str:
    """Summarise a series' schedule, grade weight and release time, given all course gradings."""
    own = gradings_of(series, gradings)
    best = f"best {counted(own[0].best_runs, 'run')}" if len(own) == 1 else ""
    parts = [schedule_text(series), best, share_text(series, gradings)]
    return " · ".join(filter(None, [*parts, f"results {release_text(series)}"]))


def schedule_text(series: Series) -> str:
    """Describe a series' schedule and late window, without the dates, which its table shows."""
    hours = series.pattern.get("late_hours")
    window = f", or up to {counted(hours, 'hour')} late" if hours else ""
    return (
        describe_schedule(series, with_end=False) + window if series.next_at else "No further runs"
    )


def share_text(source: Source, gradings: list[Grading]) -> str:
    """Return text such as "30% of the grade", or "" for an ungraded tournament or series."""
    if not (own := gradings_of(source, gradings)):
        return ""
    if not (weight := weight_sum(own)):
        return "graded"
    return f"{format_number(percent_of(weight, weight_sum(gradings)))}% of the grade"


def release_text(source: Source) -> str:
    """Return when results are released, as in "on Mondays at 09:00"."""
    if visibility_settings(source)["results"] == "public":
        return "as they come in"
    if isinstance(source, Series) and source.publish_weekday is not None:
        return f"on {day_name[source.publish_weekday]}s at {source.publish_time:%H:%M}"
    if isinstance(source, Tournament) and source.started_at and source.waits_for:
        return "once late code can no longer enter"
    if public_at := source.public_at:
        return f"on {format_moment(public_at, source.course.zone)}"
    return "when you release them"


def _size_and_format(tournament: Tournament) -> list[str]:
    ranked = tournament.entries.filter(ENTERED)
    entrants = Counter(ranked.values_list("team__is_baseline", flat=True))
    teams, baselines = counted(entrants[False], "team"), counted(entrants[True], "baseline")
    if entrants and tournament.system == System.BASELINES:
        return [f"{teams} against {baselines}"]
    size = f"{teams} and {baselines}" if entrants[True] else teams
    return [
        size if entrants else "",
        "" if tournament.system == System.ROUND_ROBIN else tournament.get_system_display(),
    ]
