"""Detection of tournaments that no available volunteer host is allowed to play."""

from __future__ import annotations

from datetime import timedelta

from django.conf import settings
from django.urls import reverse
from django.utils import timezone

from tournament.domain.tournaments.labels import format_duration
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.web.volunteers.queries.availability import (
    has_other_hosts,
    has_waiting_students,
    shortage_of,
)
from tournament.web.volunteers.wait_reasons import Shortage

from .stall import Stall

WARN_AHEAD = timedelta(days=1)
"""How long before a tournament's automatic start a lack of online volunteer hosts is reported."""

_EXPLANATIONS = {
    Shortage.NO_APP: (
        "no published version of the volunteer app can run its jobs",
        "Ask the site's operator to publish the volunteer app",
    ),
    Shortage.NO_HOST: (
        "no approved volunteer has a host online",
        "Ask a volunteer to connect a computer",
    ),
    Shortage.NO_TRUSTED_HOST: (
        "only trusted hosts are allowed, and no trusted host is online",
        "Mark a host as trusted, allow all volunteers",
    ),
    Shortage.CONFLICT_OF_INTEREST: (
        "every online host belongs to someone whose team is in the remaining pairings",
        "Approve another volunteer",
    ),
    Shortage.NO_SECOND_OWNER: (
        "each result needs confirmation by another volunteer's host, and none is online",
        "Approve another volunteer",
    ),
}


def host_shortage_stall(tournament: Tournament, *, only_urgent: bool = False) -> Stall | None:
    """Return a `Stall` if no available volunteer host may play the tournament, otherwise None.

    The tournament may be a draft or running. With `only_urgent`, a draft is not reported while
    there is still time for hosts to come online.
    """
    shortage = shortage_of(tournament)
    if shortage is None:
        return None
    is_running = tournament.state == TournamentState.RUNNING
    if shortage == Shortage.ONLY_STUDENTS:
        return None if only_urgent else _students_stall(tournament, is_running=is_running)
    if only_urgent and shortage != Shortage.NO_TRUSTED_HOST and not _is_imminent(tournament):
        return None
    reason, remedy = _EXPLANATIONS[shortage]
    advice = f"{remedy}, or play the tournament on this server."
    takes_over = ""
    offers_students = shortage != Shortage.NO_APP and has_waiting_students(tournament)
    if offers_students:
        advice += " Students' computers take part only if you allow that for the course."
    if shortage == Shortage.NO_APP and not is_running:
        if only_urgent:
            return None
        advice, takes_over = f"{remedy}.", " Until then, this server will play every pairing."
    elif settings.PYMW_INTERFACE == "fallback":
        wait = format_duration(settings.VOLUNTEER_PATIENCE)
        takes_over = f" Otherwise this server will take over after {wait}."
    return Stall(
        f"No host can play this tournament, because {reason}.",
        _hosts_url(tournament, is_running=is_running),
        advice=advice + takes_over,
        link="Change where matches may run",
        hint=f"An instructor can fix this on the tournament's page. {advice}{takes_over}",
        is_error=is_running and not takes_over,
        offers_students=offers_students,
    )


def _students_stall(tournament: Tournament, *, is_running: bool) -> Stall:
    """Explain that the server plays in place of the students' hosts. This is never an error."""
    offers_students = has_waiting_students(tournament)
    url, link = _hosts_url(tournament, is_running=is_running), "Change where matches may run"
    if not offers_students:
        reason = "its pairings would show students its hidden results"
        remedy = "Approve volunteers who are not in the course"
    else:
        reason = "students' computers may not receive their classmates' code"
        remedy = "Approve other volunteers, or allow students' computers"
        url, link = f"{reverse('volunteers:people')}#students", "Decide about students' computers"
    sentence = f"The hosts that are online cannot play this tournament, because {reason}."
    if has_other_hosts(tournament):
        sentence = f"Too few volunteers are online to play and confirm every job, and {reason}."
        url, link = reverse("volunteers:people"), "Approve volunteers"
    return Stall(
        sentence,
        url,
        advice=f"{remedy}. Until then, this server plays what is left.",
        link=link,
        is_error=False,
        offers_students=offers_students,
    )


def _hosts_url(tournament: Tournament, *, is_running: bool) -> str:
    page = "tournaments:settings" if is_running else "tournaments:detail"
    return f"{reverse(page, args=[tournament.slug])}#hosts"


def _is_imminent(tournament: Tournament) -> bool:
    if tournament.state != TournamentState.DRAFT:
        return True
    closes = tournament.submissions_close_at
    return tournament.starts_itself and closes is not None and closes < timezone.now() + WARN_AHEAD
