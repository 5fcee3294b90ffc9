"""Script that measures the CPU time of the site's pages, relative to the page `/guide/`.

python -m benchmarks.load.page_costs fill TEAMS RUNS    creates a term of daily tournaments
python -m benchmarks.load.page_costs pages              prints the ratio for every page
python -m benchmarks.load.page_costs course STUDENTS RUNS  creates a large course with a gradebook
python -m benchmarks.load.page_costs staff              prints the ratios for that course
python -m benchmarks.load.page_costs statistics         prints seconds and ratios for statistics
"""

from __future__ import annotations

import json
import logging
import os
import sys
from statistics import median
from time import process_time

import django

ROUNDS = 9
GUIDE = "/guide/"
LAST = "/tournaments/night-001/"
RUNNING = "/tournaments/tonight/"
TABS = {
    "standings": "",
    "cross-table": "cross-table/",
    "jobs": "jobs/",
    "statistics": "statistics/",
}


def main(what: str, *numbers: str) -> None:
    from benchmarks.load import large_course, tournament_history
    from tests.tournament.simulated_term import update_ratings

    if what == "fill":
        teams, runs = map(int, numbers)
        tournament_history.create_teams_and_users(teams)
        tournament_history.create_daily_series()
        tournament_history.add_finished_tournaments(runs)
        tournament_history.add_running_tournament()
        return
    if what == "course":
        large_course.create(*map(int, numbers))
        return
    if what == "statistics":
        print(json.dumps({name: cost(*page) for name, page in statistics_pages().items()}))
        return
    update_ratings()
    if what == "staff":
        staff = tournament_history.STAFF
        costs = {name: ratio(staff, url) for name, url in staff_pages().items()}
        print(json.dumps(costs | connected_costs(staff)))
        return
    found = {
        name: ratio(who, url)
        for name, (who, url) in pages(tournament_history.newest_job().pk).items()
    }
    print(json.dumps(found))


def pages(job: int) -> dict[str, tuple[str, str]]:
    """Map each page's name to (username, URL). An empty username means an anonymous visitor."""
    from benchmarks.load.tournament_history import PLAYER, STAFF

    return {
        "front page": ("", "/"),
        "front page, signed in": (PLAYER, "/"),
        "live strip": ("", "/live-strip/"),
        "leaderboard": ("", "/leaderboard/"),
        "two teams": ("", "/leaderboard/compare/?team=team-000&team=team-001"),
        "practice": (PLAYER, "/my-team/practice/"),
        "its statistics": ("", "/leaderboard/statistics/"),
        "My team": (PLAYER, "/my-team/"),
        "its live status": (PLAYER, "/my-team/status/"),
        "a team": ("", "/teams/team-000/"),
        "tournaments": ("", "/tournaments/"),
        **{f"finished: {name}": ("", LAST + path) for name, path in TABS.items()},
        "finished: matches.csv": ("", f"{LAST}matches.csv"),
        **{f"running: {name}": ("", RUNNING + path) for name, path in TABS.items()},
        "running: live head": ("", f"{RUNNING}live/"),
        "running: live standings": ("", f"{RUNNING}live/standings/"),
        "a job": ("", f"/jobs/{job}/"),
        "runtime image": ("", "/runtime/"),
        "instructor": (STAFF, "/instructor/"),
        "audit": (STAFF, f"{LAST}audit/"),
        "settings": (STAFF, f"{LAST}settings/"),
        "notices": (PLAYER, "/my-team/notices/"),
        "calendar": ("", "/calendar.ics"),
        "a series": (STAFF, "/series/1/season/"),
        "a series, as a student": (PLAYER, "/series/1/season/"),
        "grades": (STAFF, "/gradings/1/"),
        "new tournament": (STAFF, "/tournaments/new/"),
    }


def statistics_pages() -> dict[str, tuple[str, str]]:
    """Return the pages with statistics like `pages`, for the data of `statistics_data`."""
    from benchmarks.load.tournament_history import PLAYER, STAFF
    from tournament.domain.tournaments.models import Tournament

    newest = Tournament.objects.latest("started_at")
    whole = (newest.series or newest).get_absolute_url()
    return {
        "first page": (PLAYER, newest.get_absolute_url()),
        "statistics": (PLAYER, f"{whole}statistics/"),
        "statistics for staff": (STAFF, f"{whole}statistics/"),
        "course statistics": ("", "/leaderboard/statistics/"),
        "a team": (PLAYER, "/teams/team-000/"),
        "My team's statistics": (PLAYER, "/my-team/statistics/"),
        "a team's matches": ("", "/teams/team-000/matches/"),
        "two teams": ("", "/leaderboard/compare/?team=team-000&team=team-001"),
    }


def staff_pages() -> dict[str, str]:
    """Map the name of each of the staff's pages in the large course to its URL."""
    from tournament.classroom.grades.models import Grading
    from tournament.domain.agents.models import Team
    from tournament.domain.courses.models import Enrolment

    single, runs = (Grading.objects.get(name=name) for name in ("Milestone 1", "League"))
    student = Enrolment.objects.filter(role="student").latest("user__memberships__pk")
    tournament, series = single.tournament.get_absolute_url(), runs.series.get_absolute_url()
    tabs = ("settings/", "release/")
    return {
        "dashboard": "/instructor/",
        "tournaments": "/tournaments/",
        "new tournament": "/tournaments/new/?preset=graded-league",
        "people": "/instructor/people/",
        "people, changing a team": f"/instructor/people/?q={student.login}&change={student.pk}",
        "game": "/instructor/game/",
        "a student": student.get_absolute_url(),
        "a student's grade": f"{runs.get_absolute_url()}students/{student.pk}/",
        "gradebook": "/instructor/gradebook/",
        "gradebook, sorted by total": "/instructor/gradebook/?sort=-total&page=2",
        "gradebook, searched": "/instructor/gradebook/?q=family1",
        "new column": "/instructor/gradebook/columns/new/",
        "course settings": "/instructor/course/",
        "activity log": "/instructor/activity/",
        "tournament: overview": tournament,
        **{f"tournament: {tab[:-1]}": tournament + tab for tab in (*tabs, "cross-table/", "jobs/")},
        "tournament: grades": single.get_absolute_url(),
        "league: season": f"{series}season/?column={runs.pk}",
        "league: season by rank": f"{series}season/?column=ranks&sort=best",
        "league: a cell": f"{series}season/{single.tournament.night}/{Team.objects.first().pk}/",
        **{f"league: {tab[:-1]}": series + tab for tab in tabs},
        "league: release of all runs": f"{runs.get_absolute_url()}publish/",
        "league: marks": f"{runs.get_absolute_url()}edit/",
    }


def connected_costs(staff: str) -> dict[str, float]:
    """Measure the pages that compare today's grades with those in a learning platform."""
    from benchmarks.load import sent_grades
    from tournament.domain.courses.models import Course

    costs = {}
    for sent in ("columns", "total"):
        sent_grades.create(Course.objects.get(), sends_total=sent == "total")
        for name, url in (
            ("dashboard", ""),
            ("gradebook", "gradebook/"),
            ("course settings", "course/"),
        ):
            costs[f"{name}, {sent} sent"] = ratio(staff, f"/instructor/{url}")
    return costs


def ratio(username: str, url: str) -> float:
    return cost(username, url)[1]


def cost(username: str, url: str) -> tuple[float, float]:
    """Return the median CPU time of `url`, and its ratio to `/guide/`, requested alternately."""
    from django.conf import settings
    from django.test import Client

    from tournament.domain.accounts.models import User

    client = Client(headers={"host": settings.ALLOWED_HOSTS[0]})
    if username:
        client.force_login(User.objects.get(username=username))
    times: dict[str, list[float]] = {url: [], GUIDE: []}
    for _ in range(ROUNDS):
        for path, found in times.items():
            begun = process_time()
            response = client.get(path)
            if response.streaming:
                response.getvalue()
            found.append(process_time() - begun)
            if response.status_code != 200:
                raise RuntimeError(f"{path} answers {response.status_code}")
    return median(times[url]), median(times[url]) / median(times[GUIDE])


if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    logging.disable(logging.WARNING)
    main(*sys.argv[1:])
