"""Tests that the activity log records changes to people, roles and teams."""

import pytest

from tests.tournament.page_forms import visit
from tests.tournament.web.api.clients import API, api_client
from tournament.classroom.privacy.deletion import delete_person
from tournament.domain.agents.models import CourseEvent
from tournament.domain.courses.enrolment import appoint

ROSTER = "name,email,role\nKim Lee,kim@uni.example,Student\nTom Ray,tom@uni.example,TA\n"


@pytest.fixture
def staff(ada, course, client_of):
    appoint(course=course, user=ada, role="owner")
    return client_of(ada)


def log():
    return " ".join(CourseEvent.objects.values_list("sentence", flat=True))


@pytest.mark.parametrize(
    ("path", "data", "facts"),
    [
        ("/people/{person}/role/", {"role": "assistant"}, ("bob", "assistant")),
        ("/people/{person}/remove/", {}, ("bob", "Removed")),
        ("/people/{person}/team/", {"name": "Larks"}, ("bob", "Night Owls", "Larks")),
        ("/people/{person}/delete/", {}, ("Deleted",)),
        ("/memberships/{member}/remove/", {}, ("bob", "Night Owls")),
        ("/memberships/{member}/lead/", {}, ("bob", "lead")),
        ("/teams/night-owls/rename/", {"name": "Hawks"}, ("Hawks",)),
        ("/teams/night-owls/merge/", {"into": "{other}"}, ("Night Owls", "Early Birds")),
        ("/instructor/people/promote/", {"name": "eve", "role": "assistant"}, ("eve",)),
        ("/instructor/course/archive/", {"archived": "1"}, ("Archived",)),
    ],
)
def test_a_change_is_logged_and_names_nobody_who_is_deleted(
    staff, ada, bob, bobs_team, eves_team, path, data, facts
):
    keys = {"person": bob.enrolments.get().pk, "member": bob.memberships.get().pk}
    data = {name: value.format(other=eves_team.pk) for name, value in data.items()}
    staff.post(path.format(**keys), data)
    assert (CourseEvent.objects.get().actor, [one for one in facts if one not in log()]) == (
        ada,
        [],
    )
    delete_person(user=bob)
    assert "bob" not in log()


def test_the_api_logs_changes_but_not_repeats(staff, ada, bob):
    api, person = api_client(ada), f"{API}/people/{bob.enrolments.get().pk}"
    for _ in range(2):
        api.put(f"{person}/role", {"role": "assistant"}, "application/json")
    for _ in range(2):
        api.delete(person)
    assert CourseEvent.objects.count() == 2


def test_an_import_logs_its_assistants_until_their_entry_is_deleted(staff, course):
    review = visit(staff, "/instructor/people/import/").press("Continue", text=ROSTER)
    ticked = review.tree.xpath("//input[@name='assistants']/@value")
    review = review.press("Update preview", assistants=ticked)
    review.press("^Import")
    assert ("Tom Ray" in log(), "Kim" in log()) == (True, False)
    staff.post(f"{course.enrolments.get(email='tom@uni.example').get_absolute_url()}remove/")
    assert ("Removed" in log(), "Tom Ray" in log()) == (True, False)
