"""The text of the pages that send grades to a learning platform."""

from decimal import Decimal
from types import SimpleNamespace

import pytest
from django.utils import timezone

from tournament.classroom.lti.models import Transfer
from tournament.classroom.lti.transfers import Progress
from tournament.web.lti.send_preview import SendPreview
from tournament.web.lti.transfer_card import TransferCard


def card_of(**fields):
    return TransferCard(Progress(Transfer(**fields), "Moodle", 0, 1, is_outdated=False), "/send/")


def test_a_different_maximum_is_explained():
    plan = SimpleNamespace(maximum=Decimal(100), grades=SimpleNamespace(most=Decimal("7.5")))
    assert SendPreview(plan).scale == "out of 100 instead of 7.50, so they are scaled"


@pytest.mark.parametrize(
    ("count", "label"),
    [(1, ""), (50, "Send all 50"), (51, "Send all 51, of which the first 50 are listed")],
)
def test_several_risky_grades_can_be_ticked_at_once(count, label):
    assert SendPreview(SimpleNamespace(risky=[object()] * count)).tick_all_label == label


@pytest.mark.parametrize(
    ("state", "warnings"),
    [
        ("failed", ["An error on this site interrupted the sending. Send the grades again."]),
        ("queued", ["No answer. The site keeps trying for a day."]),
        ("done", []),
    ],
)
def test_a_failing_transfer_says_what_happens_next(state, warnings):
    card = card_of(state=state, failing_since=timezone.now(), error="No answer.")
    assert card.warnings == warnings


def test_sending_again_still_counts_missing_grades_as_zero():
    assert card_of(missing_as_zero=True).resend_url == "/send/?missing=zero"
