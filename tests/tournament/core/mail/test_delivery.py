"""Tests for sending course invitations to an SMTP server that delays, rejects or drops them."""

from __future__ import annotations

import threading
from datetime import timedelta
from unittest.mock import patch

import pytest
from django.core.mail import EmailMessage

from tests.tournament.built_once import built_once
from tests.tournament.classroom.rosters.import_helpers import import_roster, roster_entry, text_of
from tests.tournament.core.mail.smtp_server import HANG_UP, SILENCE
from tests.tournament.simulated_term import DAY, HOUR
from tournament.core.background import mail, smtp, wakeups, work, work_queue
from tournament.domain.courses.models import InvitationMail

UMA, YAN, ZOE = EVERYONE = [f"{name}@uni.example" for name in ("uma", "yan", "zoe")]
MINUTE = timedelta(minutes=1)
PAGE = "/instructor/emails/"


@pytest.fixture(autouse=True)
@built_once
def _roster(clock, staff):
    import_roster(staff, "\n".join(["Email", *EVERYONE]))


@pytest.fixture
def sweep(monkeypatch):
    """Return a function that sweeps for queued work and runs it, including any follow-up work."""
    woken = []
    monkeypatch.setattr(wakeups, "send", lambda *wake: woken.append(wake))

    def run():
        work_queue.sweep()
        while woken:
            work_queue.run(*woken.pop(0))

    return run


def umas_email():
    return InvitationMail.objects.get(enrolment__email=UMA)


def join_waiting_threads():
    for thread in threading.enumerate():
        if thread.name == "continued-work":
            thread.join()


@pytest.mark.parametrize(
    ("step", "reply"),
    [
        ("RCPT", "450 4.2.0 Greylisted"),
        ("RCPT", "421 4.7.0 Too many messages"),
        ("DATA", "451 4.3.0 Queue is full"),
        ("END", "452 4.3.1 Out of space"),
        ("RCPT", HANG_UP),
        ("DATA", HANG_UP),
    ],
)
def test_a_temporary_failure_delays_only_that_email(server, sweep, clock, staff, step, reply):
    server.replies[step, UMA] = reply
    sweep()
    work_queue.run("mails", umas_email().pk)  # a duplicate wake-up does not cut the delay short
    assert (server.recipients(), server.attempts.count(UMA)) == ([YAN, ZOE], 1)
    assert not work_queue.has_due_rows(
        next(kind for kind in work_queue.kinds() if kind.name == "mails")
    )
    assert reply == HANG_UP or reply in text_of(staff.get(PAGE))
    server.replies.clear()
    clock.shift(3 * MINUTE)
    sweep()
    assert server.recipients() == EVERYONE
    assert len({message["Message-ID"] for message in server.received}) == 3


@pytest.mark.parametrize("step", ["RCPT", "DATA", "END"])
def test_a_permanent_failure_ends_only_that_email(server, sweep, clock, staff, step):
    server.replies[step, UMA] = "550-5.7.1 <b>Refused</b>\x00\r\n550 by policy"
    for _ in range(2):
        sweep()
        clock.shift(HOUR)
    assert (server.recipients(), server.attempts.count(UMA)) == ([YAN, ZOE], 1)
    assert not umas_email().is_unconfirmed
    for page in (PAGE, "/instructor/people/", roster_entry("uma").get_absolute_url()):
        assert "550 5.7.1 &lt;b&gt;Refused&lt;/b&gt; by policy" in staff.get(page).text


def test_a_rejected_sender_is_reported_and_all_can_be_sent_again(server, sweep, staff):
    server.replies["MAIL", "*"] = "553 5.7.1 Sender not allowed"
    sweep()
    assert text_of(staff.get(PAGE)).count("553 5.7.1 Sender not allowed") == 3
    server.replies.clear()
    staff.post(f"{PAGE}send/", {"email": "all"})
    sweep()
    assert server.recipients() == EVERYONE


def test_retries_slow_down_and_end_after_some_days(server, sweep, clock):
    server.replies["RCPT", UMA] = "452 4.2.2 Mailbox full"
    sweep()
    for step in (MINUTE * 2, MINUTE * 5, HOUR, DAY, DAY):
        clock.shift(step)
        sweep()
        assert umas_email().is_deferred
    clock.shift(HOUR)
    sweep()
    assert server.attempts.count(UMA) == 6
    clock.shift(3 * DAY)
    sweep()
    assert (umas_email().state, "Mailbox full" in umas_email().error) == ("failed", True)


def test_retries_of_a_deferred_batch_are_spread_out():
    minutes = {mail.retry_delay(HOUR) // MINUTE for _ in range(300)}
    assert len(minutes) > 10


def test_staff_can_retry_a_delayed_email_at_once(server, sweep, staff):
    server.replies["RCPT", UMA] = "450 Later"
    sweep()
    server.replies.clear()
    staff.post(f"/people/{roster_entry('uma').pk}/remind/")
    sweep()
    assert server.recipients() == EVERYONE


@pytest.mark.database
@pytest.mark.parametrize("button", ["list", "person", "overview"])
def test_an_unconfirmed_email_is_sent_again_only_on_request(server, sweep, clock, staff, button):
    server.replies["END", UMA] = HANG_UP
    for _ in range(2):
        sweep()
        clock.shift(HOUR)
    assert server.recipients() == EVERYONE
    for page in (PAGE, "/instructor/people/"):
        assert "may not have arrived" in text_of(staff.get(page))
    server.replies.clear()
    url, data = {
        "list": (f"{PAGE}send/", {"email": f"mails:{umas_email().pk}"}),
        "person": (f"/people/{roster_entry('uma').pk}/remind/", {}),
        "overview": ("/instructor/work/again/", {"kind": "mails"}),
    }[button]
    staff.post(url, data)
    sweep()
    first, second = (message for message in server.accepted if message["To"] == UMA)
    assert (first["Message-ID"], first["Subject"]) == (second["Message-ID"], second["Subject"])
    assert umas_email().state == "done"


@pytest.mark.parametrize(
    ("owner", "name", "is_unconfirmed"),
    [(smtp.smtplib.SMTP, "rcpt", False), (smtp.Transfer, "wait", True)],
)
def test_a_killed_worker_neither_loses_nor_repeats_an_email(
    server, sweep, clock, owner, name, is_unconfirmed
):
    with patch.object(owner, name, side_effect=SystemExit), pytest.raises(SystemExit):
        work_queue.run("mails", umas_email().pk)
    clock.shift(HOUR)
    sweep()
    assert server.recipients() == EVERYONE
    assert umas_email().is_unconfirmed == is_unconfirmed


def test_a_worker_that_lost_its_lease_does_not_complete_the_message(server):
    pk, keep = umas_email().pk, work.renew_lease

    def taken_over(row, **fields):
        if "handed_over" in fields:
            InvitationMail.objects.filter(pk=pk).update(owner="another worker")
        keep(row, **fields)

    with patch.object(work, "renew_lease", taken_over):
        work_queue.run("mails", pk)
    assert (server.attempts, server.received) == ([UMA], [])


@pytest.mark.usefixtures("database_file")
@pytest.mark.parametrize("replies", [True, False])
def test_a_slow_confirmation_blocks_no_worker_and_causes_no_copy(
    server, sweep, clock, monkeypatch, replies
):
    monkeypatch.setattr(mail, "WORKER_WAIT", 0.02)
    if not replies:
        monkeypatch.setattr(mail, "FINAL_REPLY_TIMEOUT", 0.05)
    InvitationMail.objects.exclude(pk=umas_email().pk).delete()
    server.replies["END", UMA] = SILENCE
    sweep()
    if replies:
        assert umas_email().state == "running"
        server.release.set()
    join_waiting_threads()
    clock.shift(HOUR)
    sweep()
    assert server.attempts == [UMA]
    assert (umas_email().state == "done", umas_email().is_unconfirmed) == (replies, not replies)


def test_lines_with_periods_arrive_unchanged(server):
    body = ".\n..\n.hidden\nGröße\n."
    transfer = smtp.Transfer(reply_timeout=60, before_end_of_data=lambda: None)
    outcome = transfer.send(EmailMessage("Dots", body, to=[UMA])) or transfer.wait(60)
    transfer.close()
    assert outcome.status is smtp.Status.SENT
    assert server.accepted[0].get_content().splitlines() == body.splitlines()


@pytest.mark.database
def test_staff_manage_only_the_emails_of_their_course(
    server, sweep, staff, robotics, ida, client_of
):
    server.replies |= {("RCPT", UMA): "550 No such user", ("RCPT", YAN): "450 Later"}
    sweep()
    other = client_of(ida)
    assert UMA not in other.get(f"/courses/robotics{PAGE}").text
    other.post(f"/courses/robotics{PAGE}dismiss/", {"email": f"mails:{umas_email().pk}"})
    assert UMA in staff.get(PAGE).text
    staff.post(f"{PAGE}dismiss/", {"email": "all"})
    page = staff.get(PAGE).text
    assert (UMA in page, YAN in page) == (False, True)


@pytest.mark.parametrize(
    ("url", "name"),
    [
        ("https://contest.example:8443", "contest.example"),
        ("https://bücher.example", "xn--bcher-kva.example"),
        ("http://192.0.2.7:8000", "[192.0.2.7]"),
        ("http://localhost:8000", "[127.0.0.1]"),
    ],
)
def test_a_site_in_a_container_greets_with_a_full_name(
    url, name, server, sweep, settings, monkeypatch
):
    monkeypatch.setattr(smtp, "DNS_NAME", "3f2a9c1b7d4e")
    settings.SITE_URL = url
    sweep()
    assert set(server.greetings) == {name}
    assert umas_email().message_id.endswith(f"@{name}>")
