"""Moving a student, and adding one back, from the list of people."""

import lxml.html
import pytest

from tests.tournament.web.season.league import DAYS, League
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.classroom.teams import assignment
from tournament.domain.agents.enrolled_people import team_of
from tournament.domain.courses.enrolment import appoint
from tournament.domain.courses.models import Course, Enrolment

PEOPLE = "/instructor/people/"
LEFT = f"{PEOPLE}?show=left"


@pytest.fixture
def staff(client_of, ada, settings):
    settings.SESSION_COOKIE_AGE = 10**8
    return client_of(ada)


@pytest.fixture
def ann(course, make_user, bobs_team):
    assignment.move(course=course, user=(user := make_user("ann")), to=bobs_team)
    return user.enrolments.get()


def remove(staff, person):
    staff.post(f"{person.get_absolute_url()}remove/")
    person.refresh_from_db()
    assert (person.has_left, team_of(person)) == (True, None)


def offers(client, url):
    return lxml.html.fromstring(client.get(url).text).xpath("//button[@form='rejoin']")


def press(client, url):
    [button] = offers(client, url)
    page = client.post(button.get("formaction"), {"team": button.get("value")}, follow=True)
    return " ".join(button.text_content().split()), page


def test_a_student_is_moved_in_the_list_which_keeps_its_search(staff, ann, eves_team):
    page = lxml.html.fromstring(staff.get(f"{PEOPLE}?q=ann").text)
    [link] = page.xpath(f"//*[@id='person-{ann.pk}']//a[text()='Change']/@href")
    form = form_with(staff.get(link), "team") | {"team": eves_team.pk}
    assert staff.post(f"{ann.get_absolute_url()}team/", form)["Location"].startswith(
        f"{PEOPLE}?q=ann"
    )
    assert team_of(ann) == eves_team


@pytest.mark.database
@pytest.mark.parametrize("where", ["list", "page"])
def test_a_returning_student_gets_the_team_that_they_left(staff, ann, course, eves_team, where):
    assignment.move(course=course, user=ann.user, to=eves_team)
    remove(staff, ann)
    label, _ = press(staff, LEFT if where == "list" else ann.get_absolute_url())
    assert label == "Add ann back to Early Birds"
    assert (Enrolment.objects.get(pk=ann.pk).has_left, team_of(ann)) == (False, eves_team)
    assert offers(staff, PEOPLE) == []


def test_a_student_who_left_before_the_upgrade_gets_their_team_and_records_back(
    clock, rivals, staff, ann, client_of
):
    league = League(clock, staff)
    league.play(DAYS[0])
    league.release()
    remove(staff, ann)
    Enrolment.objects.update(last_team=None)
    league.play(DAYS[1])
    assert press(staff, LEFT)[0].endswith("Night Owls")
    assert "100.00" in client_of(ann.user).get("/my-team/grades/").text
    league.play(DAYS[2])
    league.release()
    assert str(ann.grades.get().value) == "66.67"


def test_a_student_who_is_added_as_a_user_is_offered_their_team(staff, ann, bobs_team):
    remove(staff, ann)
    url = staff.post(f"{PEOPLE}promote/", {"name": "ann"})["Location"]
    assert len(offers(staff, PEOPLE)) == 1
    press(staff, url)
    assert team_of(ann) == bobs_team


def test_a_full_team_refuses_and_nothing_changes(staff, ann):
    remove(staff, ann)
    Course.objects.update(max_team_size=1)
    assert "the limit is 1" in press(staff, LEFT)[1].text
    assert Enrolment.objects.get(pk=ann.pk).has_left


def test_an_assistant_cannot_add_a_student_back(staff, ann, course, client_of, vic):
    remove(staff, ann)
    appoint(course=course, user=vic, role="assistant")
    [button] = offers(staff, LEFT)
    assert offers(client_of(vic), LEFT) == []
    assert client_of(vic).post(button.get("formaction")).status_code == 403
    assert Enrolment.objects.get(pk=ann.pk).has_left
