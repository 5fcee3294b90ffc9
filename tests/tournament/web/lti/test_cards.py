"""The text of the pages that send grades to a learning platform."""

from decimal import Decimal
from types import SimpleNamespace

import pytest
from django.utils import timezone

from tournament.classroom.lti.models import Transfer
from tournament.classroom.lti.status import Progress
from tournament.web.lti.send_preview import Destination, SendPreview
from tournament.web.lti.transfer_card import TransferCard


def test_a_different_maximum_is_explained():
    destination = Destination(SimpleNamespace(maximum=Decimal(100)), Decimal("7.5"))
    assert destination.scale == "out of 100 instead of 7.50, so they are scaled"


@pytest.mark.parametrize(
    ("count", "label"),
    [(1, ""), (50, "Send all 50"), (51, "Send all 51, of which the first 50 are listed")],
)
def test_several_risky_grades_can_be_ticked_at_once(count, label):
    rows = [SimpleNamespace(person=SimpleNamespace(pk=pk)) for pk in range(count)]
    assert SendPreview(SimpleNamespace(risky=rows)).risky.label == label


@pytest.mark.parametrize(
    ("state", "warnings"),
    [
        ("failed", ["An error on this site interrupted the sending. Send the grades again."]),
        ("queued", ["No answer. The site keeps trying for a day."]),
        ("done", []),
    ],
)
def test_a_failing_transfer_says_what_happens_next(state, warnings):
    transfer = Transfer(state=state, failing_since=timezone.now(), error="No answer.")
    assert TransferCard(Progress([transfer], "Moodle", 0, [])).warnings == warnings
