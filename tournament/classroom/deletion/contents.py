"""Counts of what is deleted with a tournament or a course."""

from __future__ import annotations

from django.db.models import Count, Q, QuerySet

from tournament.classroom.disputes.models import Contest
from tournament.classroom.grades.models import Grade
from tournament.classroom.practice.models import PracticeMatch
from tournament.domain.agents.models import Agent
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import Extension, Job, Match, Tournament
from tournament.results.replays.models import Gif

Contents = dict[str, int]
"""Maps a plural label, such as "Pairings", to a count that is not zero."""


def of_tournament(tournament: Tournament) -> Contents:
    """Count the tournament's contents. The counts include hidden results."""
    return _without_zeros(_of_tournaments(Tournament.objects.filter(pk=tournament.pk)))


def of_course(course: Course) -> Contents:
    """Count the course's contents. The counts include hidden results."""
    counts = {
        "Enrolments": course.enrolments.count(),
        "Teams": course.teams.count(),
        "Submissions": Agent.objects.filter(team__course=course).count(),
        "Gradebook columns": course.gradings.count(),
        "Released grades": Grade.objects.filter(grading__course=course).count(),
        "Series": course.series.count(),
        "Tournaments": course.tournaments.count(),
        **_of_tournaments(course.tournaments.all()),
        "Practice matches": PracticeMatch.objects.filter(practice__team__course=course).count(),
        "Layouts": course.layouts.count(),
        "Announcements": course.announcements.count(),
    }
    return _without_zeros(counts)


def _of_tournaments(tournaments: QuerySet[Tournament]) -> Contents:
    jobs = Job.objects.filter(tournament__in=tournaments).aggregate(
        rows=Count("pk"), logs=_stored("first_logs") + _stored("second_logs")
    )
    matches = Match.objects.filter(job__tournament__in=tournaments).aggregate(
        rows=Count("pk"), replays=_stored("replay_sha256")
    )
    return {
        "Pairings": jobs["rows"],
        "Matches": matches["rows"],
        "Replays": matches["replays"],
        "Debug logs": jobs["logs"],
        "GIFs": Gif.objects.filter(match__job__tournament__in=tournaments, sha256__gt="").count(),
        "Disputes": Contest.objects.filter(job__tournament__in=tournaments).count(),
        "Extensions": Extension.objects.filter(tournament__in=tournaments).count(),
    }


def _stored(digest_field: str) -> Count:
    return Count("pk", filter=Q(**{f"{digest_field}__gt": ""}))


def _without_zeros(counts: Contents) -> Contents:
    return {label: number for label, number in counts.items() if number}


def as_text(contents: Contents) -> str:
    """Return the counts for a log entry, such as "Pairings: 6. Matches: 18."."""
    return " ".join(f"{label}: {number:,}." for label, number in contents.items())
