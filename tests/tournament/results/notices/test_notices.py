"""Tests for notifications about results, errors and deadlines, and for their emails."""

import re
from smtplib import SMTPDataError
from unittest.mock import patch

import pytest
from django.core.mail.backends.locmem import EmailBackend
from django.utils import timezone

from tests.tournament.factories import add_agent, make_teams
from tests.tournament.pipeline.real_tournament import LAYOUTS, started_tournament
from tests.tournament.simulated_term import (
    DAY,
    HOUR,
    notifications_of,
    play_jobs,
    play_to_completion,
    tick,
)
from tournament.classroom.privacy.deletion import delete_person
from tournament.core.background import work, work_queue
from tournament.domain.agents.models import Membership
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.models import HIDDEN
from tournament.pipeline import controls, job_controls
from tournament.pipeline.planning.drafts import create_tournament
from tournament.pipeline.planning.extensions import extend
from tournament.results.notices.models import NoticeMail

ERROR = (
    "Submission v1 keeps forfeiting matches. The same error cost you 3 matches (late.py line 35)."
)


@pytest.fixture
def student(clock, client_of, bob):
    """Return a client for bob, who has subscribed to all emails."""
    client = client_of(bob)
    client.post("/my-team/notices/", {"mails_notices": "on", "mails_deadlines": "on"})
    return client


@pytest.fixture
def mail(student, rivals):
    started_tournament(rivals)
    play_to_completion()
    return NoticeMail.objects.get()


def send():
    for mail in NoticeMail.objects.order_by("pk"):
        work_queue.run("notices", mail.pk)


@pytest.mark.database
def test_a_team_is_notified_of_its_rank_and_the_reason(student, rivals, bob, eve, mailoutbox):
    started_tournament([*rivals, *make_teams(2)])
    play_jobs(4, crashes=rivals[:1])
    assert (notifications_of(bob), notifications_of(eve)) == ([ERROR], [])
    play_to_completion(crashes=rivals[:1])
    assert notifications_of(bob)[1:] == [
        "Your team finished 4th of 4. The same error cost you 9 matches (late.py line 35)."
    ]
    assert notifications_of(eve) == [
        "Your team finished 1st of 4. Pairings: 3 won, 0 drawn, 0 lost."
    ]
    send()
    assert [one.subject for one in mailoutbox] == [
        "Tiny cup: Submission v1 keeps forfeiting matches",
        "Tiny cup: Your team finished 4th of 4",
    ]
    link = mailoutbox[1].body.split("Debug: ")[1].split()[0]
    assert "/debug/" in link
    assert student.get(link).status_code == 200
    page = student.get("/my-team/notices/").text
    assert notifications_of(bob)[1] in page
    assert page.count("Unread: ") == 1
    assert "Unread: " not in student.post("/my-team/notices/read/", follow=True).text


def bell_count(client):
    """Return the number on the header's bell as text, or None if there is no bell."""
    bell = re.search(r'(?s)<a class="bell" href="/my-team/notices/".*?</a>', client.get("/").text)
    return bell and "".join(re.findall("<b>(.*)</b>", bell[0]))


def test_the_header_counts_unread_notifications_of_public_results(student, rivals, anonymous):
    cup = started_tournament(rivals)
    play_to_completion()
    assert (bell_count(student), bell_count(anonymous)) == ("1", None)
    controls.set_visibility(tournament=cup, actor=None, shown_until=HIDDEN)
    assert bell_count(student) == ""
    controls.set_visibility(tournament=cup, actor=None)
    assert bell_count(student) == "1"
    student.post("/my-team/notices/read/")
    assert bell_count(student) == ""


def test_a_repeated_error_is_notified_once_per_error_and_version(rivals, bob):
    for name, line in (("a", 35), ("b", 35), ("c", 36), ("new", 35)):
        if name == "new":
            add_agent(rivals[0])
        started_tournament(rivals, name=name)
        play_jobs(crashes=rivals[:1], line=line)
    assert notifications_of(bob) == [ERROR, ERROR.replace("35", "36"), ERROR.replace("v1", "v2")]


@pytest.mark.parametrize(("rank", "stays_read"), [("2nd", True), ("1st", False)])
def test_a_notification_becomes_unread_only_if_the_result_changed(rivals, bob, rank, stays_read):
    tournament = started_tournament(rivals)
    play_to_completion(crashes=rivals[:1])
    stored = bob.notices.filter(key__startswith="place-")
    stored.update(sentence=stored.get().sentence.replace("2nd", rank), is_read=True)
    with controls.locked_tournament(tournament):
        pass
    assert stored.get().is_read == stays_read


def test_a_former_member_is_notified_of_the_rank_but_not_of_errors(rivals, bob):
    started_tournament(rivals)
    Membership.objects.filter(user=bob).delete()
    play_to_completion(crashes=rivals[:1])
    assert notifications_of(bob) == [
        "Your team finished 2nd of 2. Pairings: 0 won, 0 drawn, 1 lost."
    ]


@pytest.mark.parametrize(
    ("where", "name", "state"), [(EmailBackend, "open", "done"), (work, "finish", "failed")]
)
def test_an_email_is_sent_once_even_if_its_worker_dies(mail, mailoutbox, clock, where, name, state):
    with patch.object(where, name, side_effect=SystemExit), pytest.raises(SystemExit):
        send()
    clock.shift(HOUR)
    send()
    assert (len(mailoutbox), NoticeMail.objects.get().state) == (1, state)


def test_an_email_waits_for_the_mail_server_and_for_public_results(mail, mailoutbox, clock):
    with patch.object(EmailBackend, "send_messages", side_effect=SMTPDataError(451, "busy")):
        send()
    clock.shift(HOUR)
    for shown_until, mails in ((HIDDEN, 0), (None, 1)):
        controls.set_visibility(
            tournament=mail.notice.tournament, actor=None, shown_until=shown_until
        )
        send()
        assert len(mailoutbox) == mails


def test_an_unsubscribed_user_gets_no_email(mail, student, mailoutbox):
    student.post("/my-team/notices/")
    send()
    assert mailoutbox == []


def test_a_subscriber_is_reminded_of_a_deadline_once(student, rivals, clock, mailoutbox):
    closes = timezone.now() + DAY
    create_tournament(
        name="Cup", actor=None, layouts=LAYOUTS, submissions_close_at=closes, course=FIRST
    )
    for hours, mails in ((11, 0), (2, 1), (2, 1)):
        clock.shift(hours * HOUR)
        tick()
        send()
        assert len(mailoutbox) == mails
    assert "close on Saturday 24 October, 12:00 UTC." in mailoutbox[0].body
    assert "v1 will play" in mailoutbox[0].body


def test_deleting_a_person_clears_their_data_from_notifications_and_reasons(mail, rivals, bob, eve):
    cup = mail.notice.tournament
    job_controls.annul_job(job=cup.jobs.get(), actor=None, reason="Wrong board")
    extend(tournament=cup, team=rivals[0], until=None, reason="had flu", actor=None)
    delete_person(user=bob)
    left = str([notifications_of(eve), *cup.extensions.values(), *cup.events.values()])
    assert (notifications_of(bob), "Night Owls" in left, "flu" in left) == ([], False, False)
