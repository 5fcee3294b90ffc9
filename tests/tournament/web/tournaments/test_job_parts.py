"""Tests for the decisions and sentences on a pairing's page."""

from types import SimpleNamespace as Stub

import pytest

from tournament.web.tournaments import job_corrections
from tournament.web.tournaments.job_gif import GifPanel
from tournament.web.tournaments.job_logs import MatchLog
from tournament.web.tournaments.job_status import JobStatus


@pytest.mark.parametrize(
    ("state", "failed", "heading"),
    [
        ("undecided", ["attempt"], "Why this pairing needs a decision"),
        ("waiting", [], "What went wrong"),
        ("waiting", ["attempt"], ""),
    ],
)
def test_the_reason_is_shown_unless_the_failed_attempts_give_it(state, failed, heading):
    status = JobStatus(Stub(state=state, reason="No disk", lost_attempts=Stub(all=lambda: failed)))
    assert (status.reason_heading, status.will_be_retried) == (heading, state == "waiting")


@pytest.mark.parametrize(("annulled", "shown"), [("", True), ("Wrong layout", False)])
def test_an_annulled_pairing_is_not_also_called_cancelled(annulled, shown):
    assert JobStatus(Stub(state="cancelled", annulled=annulled)).shows_cancellation is shown


@pytest.mark.parametrize(
    ("gif", "text"),
    [
        (Stub(is_over=False, rests_until=None), "Generating the GIF…"),
        (
            Stub(is_over=False, rests_until="soon", error="The disk is full."),
            "The GIF will be generated later. The disk is full.",
        ),
        (Stub(is_over=True, sha256="ab"), "The GIF of this match is missing."),
        (None, "The GIF of this match could not be generated."),
    ],
)
def test_the_reason_why_there_is_no_gif(gif, text):
    assert GifPanel(gif=gif).explanation == text


@pytest.mark.parametrize(
    ("seconds", "summary", "details"),
    [
        (None, "", ""),
        ({"total": 0.0, "slowest": 0.0}, "0.00 s", "0.00 s in total"),
        (
            {"total": 1.005, "slowest": 0.25, "slowest_move": 8},
            "1.01 s",
            "1.01 s in total, slowest move 0.250 s (move 8)",
        ),
    ],
)
def test_the_times_of_a_log_without_a_plot(seconds, summary, details):
    log = MatchLog({"seconds": seconds}, "first", 1)
    assert (log.time_summary, log.time_details) == (summary, details)


def test_a_log_lists_only_the_streams_with_text():
    log = MatchLog({"stdout": "", "stderr": "Oops"}, "second", 3)
    assert [(one.id, one.title) for one in log.streams] == [("second-err-3", "Error output")]
    assert not log.is_silent


def test_the_url_opens_the_form_of_one_match(monkeypatch):
    monkeypatch.setattr(job_corrections, "RulingForm", Stub)
    job = Stub(matches=Stub(all=lambda: [Stub(number=1), Stub(number=2)]))
    assert [one.is_open for one in job_corrections.Corrections(job, "2").rulings] == [False, True]
