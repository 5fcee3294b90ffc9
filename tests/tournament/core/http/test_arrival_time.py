"""Tests that deadlines apply to the time a request arrives, not the time it is processed."""

from __future__ import annotations

import socket
from collections.abc import Iterator
from datetime import timedelta
from typing import Any

import pytest
import time_machine
from django.middleware.security import SecurityMiddleware
from django.utils import timezone

from tests.tournament.pipeline.submissions.upload_factories import SOURCE, ready_agent, upload_form
from tournament.core.http.arrival_time import (
    MAX_REQUEST_AGE,
    ArrivalTimeMiddleware,
    arrival_time,
    track_arrival,
)
from tournament.domain.agents.models import Choice, Invitation
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.entrants import NotPlayingReason, entrants_of
from tournament.pipeline.planning.drafts import create_tournament


@pytest.fixture
def clock() -> Iterator[Any]:
    with time_machine.travel(timezone.now(), tick=False) as clock:
        yield clock


@pytest.fixture
def busy(clock: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    """Make the server process each request seven seconds after it arrives."""

    def late(*_: Any) -> None:
        clock.shift(timedelta(seconds=7))

    monkeypatch.setattr(SecurityMiddleware, "process_request", late)


@pytest.mark.django_db
@pytest.mark.parametrize(("left", "in_time"), [(1, True), (-59, True), (-60, False)])
def test_an_upload_is_timed_by_its_arrival(client_of, bob, bobs_team, busy, clock, left, in_time):
    closes = timezone.now().replace(second=0, microsecond=0)
    clock.move_to(closes - timedelta(seconds=left))
    cup = create_tournament(
        name="Cup",
        actor=None,
        layouts=["glowworm", "fireflies"],
        submissions_close_at=closes,
        course=FIRST,
    )
    client_of(bob).post("/my-team/upload/", upload_form(SOURCE))
    (entrant,) = entrants_of(cup)
    assert entrant.is_awaited == in_time
    assert (NotPlayingReason.LATE in entrant.explanation) == (not in_time)


@pytest.mark.django_db
def test_activating_a_version_and_joining_a_team_are_timed_by_arrival(
    client_of, bob, vic, bobs_team, busy
):
    first = ready_agent(bobs_team, bob)
    ready_agent(bobs_team, bob)
    ends = timezone.now() + timedelta(seconds=1)
    invitation = Invitation.objects.create(team=bobs_team, invitee=vic, expires_at=ends)
    client_of(vic).post(f"/invitations/{invitation.pk}/answer/", {"answer": "accept"})
    assert vic.teams.get() == bobs_team
    asked = timezone.now()
    client_of(bob).post(f"/agents/{first.pk}/choose/")
    assert Choice.objects.get().chosen_at == asked


@pytest.fixture
def connection() -> Iterator[tuple[socket.socket, socket.socket]]:
    """Yield the client socket and the server socket of a TCP connection."""
    server = socket.create_server(("127.0.0.1", 0))
    with server, socket.create_connection(server.getsockname()) as client:
        ours, _ = server.accept()
        with ours:
            yield client, ours


def _age_of(connection: socket.socket) -> timedelta:
    with track_arrival(connection):
        return timezone.now() - arrival_time()


def test_time_spent_waiting_for_a_thread_does_not_delay_the_arrival(connection):
    client, server = connection
    client.sendall(b"POST / HTTP/1.1\r\n")
    sent, enough = timezone.now(), timedelta(milliseconds=100)
    while timezone.now() - sent < enough:
        pass
    assert _age_of(server) > enough / 2


def test_opening_a_connection_early_does_not_backdate_a_request(connection):
    opened, enough = timezone.now(), timedelta(milliseconds=100)
    while timezone.now() - opened < enough:
        pass
    assert _age_of(connection[1]) < enough / 2


def test_an_endless_request_cannot_hold_a_deadline_open(clock):
    def answer(request: Any) -> Any:
        clock.shift(timedelta(days=1))
        return arrival_time()

    ended = ArrivalTimeMiddleware(answer)(type("Request", (), {"META": {}})())
    assert timezone.now() - ended == MAX_REQUEST_AGE


@pytest.mark.parametrize(
    ("told", "trusted", "seconds"),
    [("12.345", True, 12.345), ("12.345", False, 0), ("nan", True, 0), ("-5", True, 0)],
)
def test_only_a_trusted_proxy_can_report_the_age_of_a_request(
    clock, settings, rf, told, trusted, seconds
):
    settings.PROXY_REQUEST_TIME = trusted
    request = rf.post("/", headers={"X-Request-Time": told})
    at = ArrivalTimeMiddleware(lambda request: arrival_time())(request)
    assert (timezone.now() - at).total_seconds() == seconds
