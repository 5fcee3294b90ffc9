"""Helpers that enter, release and send grades."""

from decimal import Decimal

from django.db.models import Q
from django.utils import timezone

from tests.tournament.classroom.grades.publishing import release
from tests.tournament.classroom.lti.fake_platform import ACTIVITY
from tests.tournament.classroom.lti.steps import path_of, submit, submit_anyway
from tournament.classroom.grades import override_services
from tournament.classroom.grades.manual import services as manual
from tournament.classroom.lti import transfers
from tournament.classroom.lti.models import Transfer
from tournament.core.background import work_queue
from tournament.domain.courses.models import Enrolment

CREATED = ACTIVITY + 1
"""The platform's number for the first column that the site creates."""
GRADEBOOK, TOTAL = "/instructor/gradebook/", "/instructor/gradebook/send/"


class Book:
    """The instructor's side: columns, releases and the background worker."""

    def __init__(self, staff, course, ada, clock):
        self.staff, self.course, self.ada, self.clock = staff, course, ada, clock

    def add(self, name="Report", *, is_released=True, **marks):
        column = manual.create(course=self.course, name=name, maximum=Decimal(20), actor=self.ada)
        self.enter(column, is_released=is_released, **marks)
        return column

    def enter(self, column, *, is_released=True, **marks):
        for login, value in marks.items():
            person = student(login, course=self.course)
            seen = override_services.version_of(override_services.override_of(column, person))
            cell = {"grading": column, "person": person, "seen": seen, "actor": self.ada}
            if isinstance(value, int) and value > 20:
                extra = {"kind": "set", "comment": "Bonus", "is_extra_credit": True}
                cell["target"] = cell.pop("person")
                override_services.save(**cell, **extra, value=Decimal(value))
            else:
                override_services.enter(**cell, text=str(value))
        self.clock.shift(2)
        if is_released:
            release(column, self.ada)

    def preview(self, column, query=None):
        return self.staff.get(f"/gradings/{column.pk}/send/" if column else TOTAL, query)

    def send(self, column, query=None, **fields):
        """Confirm the preview, and return the outcome's page after the worker has finished."""
        return self.finish(submit(self.preview(column, query), **fields))

    def send_anyway(self, column, **fields):
        return self.finish(submit_anyway(self.preview(column), **fields))

    def finish(self, page):
        for _ in range(100):
            waiting = Transfer.objects.exclude(state="done").order_by("retry_at")
            if not (transfer := waiting.first()):
                return self.staff.get(path_of(page))
            self.run(transfer)
        raise AssertionError(f"the transfer does not end: {transfer.error}")

    def run(self, transfer=None):
        transfer = transfer or Transfer.objects.get()
        self.clock.move_to(max(timezone.now(), transfer.retry_at or timezone.now()))
        work_queue.run(transfers.KIND, transfer.pk)

    def status(self):
        return self.staff.get(GRADEBOOK).text

    def weigh(self, weights):
        fields = {f"weight_{column.pk}": weight for column, weight in weights.items()}
        seen = self.staff.get(GRADEBOOK).context["seen"]
        assert self.staff.post(f"{GRADEBOOK}weights/", {"seen": seen, **fields}).status_code == 302


def student(login, **filters):
    """Canvas sends no logins, but the address has it too."""
    return Enrolment.objects.get(Q(login=login) | Q(email=f"{login}@uni.example"), **filters)


def reasons(page):
    """Return the reason for each grade that is not in the platform, by login."""
    return {
        person.login or person.email.partition("@")[0]: gap.reason
        for person, gap in page.context["gaps"]
    }
