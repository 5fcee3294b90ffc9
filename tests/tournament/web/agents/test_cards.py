"""Tests for the decisions and sentences of the cards on a team's pages."""

from types import SimpleNamespace as Stub

import pytest

from pacman_engine.trials.plan import Level
from tournament.web.agents.deadlines_card import ClosedDeadline, DeadlinesCard
from tournament.web.agents.member_lists import teammate_rows
from tournament.web.agents.offers import Offer
from tournament.web.agents.report_card import ReportCard
from tournament.web.agents.status_cards import ActiveCard, NewestCard
from tournament.web.agents.submission_details import SubmissionRow
from tournament.web.agents.trial_progress import TrialProgress


def submission(version=2, state="ready", check="done", **more):
    check_row = Stub(state=check, report={})
    return Stub(version=version, turn=version, state=state, level=None, check_row=check_row, **more)


def level(next_opponent="Hunter", *, is_final=True, is_minimum=False):
    return Level(1, 3, next_opponent, is_final, is_minimum)


@pytest.mark.parametrize(
    ("state", "check", "headline"),
    [
        ("ready", "done", "v2 passed its check"),
        ("rejected", "done", "v2 cannot play"),
        ("checking", "failed", "v2 has not been checked"),
        ("checking", "running", "v2 is being checked"),
    ],
)
def test_the_headline_of_a_report_without_a_level(state, check, headline):
    assert ReportCard(submission(2, state, check)).headline == headline


@pytest.mark.parametrize(
    ("active", "failures", "shown"), [(3, [], True), (3, ["error"], False), (1, [], False)]
)
def test_a_report_names_its_replacement_unless_an_error_does(active, failures, shown):
    card = ReportCard(submission(2), submission(active), failures=failures)
    assert card.shows_replacement is shown


@pytest.mark.parametrize(
    ("state", "active", "note"),
    [
        ("rejected", None, "None of your submissions has passed its check yet."),
        ("rejected", submission(1), "v1 is still your active submission."),
        ("checking", submission(1), "v1 stays active until the new submission passes its check."),
        ("checking", None, ""),
    ],
)
def test_the_newest_submission_says_which_one_plays(state, active, note):
    assert NewestCard(submission(2, state), active).active_note == note


@pytest.mark.parametrize(("check", "expected"), [("running", True), ("queued", False)])
def test_the_steps_are_shown_while_the_check_runs(check, expected):
    assert NewestCard(submission(2, "checking", check), None).is_being_checked is expected


@pytest.mark.parametrize(
    ("found", "live", "headline"),
    [
        (level(None), False, "You beat every opponent"),
        (level(is_final=False), True, "Measuring the level of v2"),
        (level(is_minimum=True), False, "Submission v2"),
    ],
)
def test_the_headline_without_an_opponent_to_beat(found, live, headline):
    card = ActiveCard(submission(), Stub(level=found, live=live))
    assert (card.next_to_beat, card.headline) == ("", headline)


@pytest.mark.parametrize(("is_deferred", "pulses"), [(False, True), (True, False)])
def test_the_next_opponent_pulses_while_the_trial_runs(is_deferred, pulses):
    match = {"opponent": "hunter", "state": "waiting"}
    report = {"ladder": [{"opponent": "hunter", "label": "Hunter"}], "matches": [match]}
    trial, row = Stub(is_over=False, report=report), Stub(match=match, is_played=False)
    [step] = TrialProgress(trial, None, [row], is_deferred).ladder
    assert (step.record.verdict, step.is_being_played) == ("not played", pulses)


@pytest.mark.parametrize(
    ("played", "is_late", "ending"),
    [
        (3, False, "with your submission v3."),
        (None, True, "without your team, because none of your submissions was on time."),
        (None, False, "none of your submissions was ready when the tournament started."),
    ],
)
def test_a_started_tournament_says_which_submission_played(played, is_late, ending):
    deadline = Stub(tournament=Stub(has_ended=True, has_qualification=False), played=played)
    text = ClosedDeadline(deadline, None, is_late).participation
    assert text.startswith("was played ")
    assert text.endswith(ending)
    deadline.tournament.has_qualification = True
    assert ("qualify" in ClosedDeadline(deadline, None, is_late).participation) == (not played)


@pytest.mark.parametrize(
    ("state", "is_awaited", "text"),
    [
        ("starting", True, "will start as soon as this check has finished."),
        ("starting", False, "is about to start; v1 will play."),
        ("draft", True, ""),
    ],
)
def test_a_starting_tournament_says_what_it_waits_for(state, is_awaited, text):
    newest = submission()
    entrant = Stub(is_awaited=is_awaited, other=newest, status_text="v1 will play")
    deadline = Stub(tournament=Stub(state=state), entrant=entrant)
    assert ClosedDeadline(deadline, newest, is_late=False).imminent_start == text


@pytest.mark.parametrize(("state", "expected"), [("checking", True), ("ready", False)])
def test_a_late_submission_may_still_have_to_pass_its_check(state, expected):
    assert DeadlinesCard([], submission(2, state)).awaits_check is expected


@pytest.mark.parametrize(("added_by", "submitter"), [("kim", "kim (staff)"), (None, "")])
def test_the_submitter_of_code_without_an_uploader(added_by, submitter):
    agent = submission(uploaded_by=None, added_by=added_by)
    assert SubmissionRow(agent, False, False, False).submitter == submitter


@pytest.mark.parametrize(
    ("user_id", "teams_are_open", "buttons"),
    [
        (1, True, [(True, False), (False, True)]),
        (2, True, [(False, False), (True, False)]),
        (1, False, [(False, False), (False, False)]),
    ],
)
def test_members_can_leave_and_the_lead_can_remove_them(user_id, teams_are_open, buttons):
    members = [Stub(user_id=1, is_lead=True), Stub(user_id=2, is_lead=False)]
    rows = teammate_rows(members, user_id, teams_are_open=teams_are_open)
    assert [(row.may_leave, row.may_remove) for row in rows] == buttons


@pytest.mark.parametrize(
    ("invitee", "user", "expected"),
    [("ada", "bob", True), ("ada", "ada", False), ("ada", None, False), (None, "bob", False)],
)
def test_an_invitation_to_an_account_is_only_for_that_account(invitee, user, expected):
    offer = Offer(Stub(), "", "", print, Stub(invitee=invitee))
    assert offer.is_for_someone_else(user) is expected
