"""A student hears once of each change that somebody else makes to their team."""

import pytest

from tests.tournament.classroom.rosters.import_helpers import import_roster
from tournament.classroom.courses import members
from tournament.classroom.people.merge_plan import TEAM, Side, plan_merge
from tournament.classroom.people.merging import merge
from tournament.classroom.teams import assignment, membership
from tournament.domain.agents.models import Membership
from tournament.domain.courses.models import Enrolment
from tournament.results.notices.models import Notice, NoticeMail

pytestmark = pytest.mark.database


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


@pytest.fixture
def ann(make_user, bobs_team, eves_team):
    """A student in the Night Owls."""
    user = make_user("ann")
    Membership.objects.create(team=bobs_team, user=user)
    return user.enrolments.get()


def entry_of(name):
    return Enrolment.objects.get(email=f"{name}@uni.example")


def told(user):
    """Return the teams that each of the user's notifications names, oldest first."""
    notices = Notice.objects.filter(user=user).order_by("pk")
    return [[part.text for part in one.stored_parts() if part.subjects] for one in notices]


def test_a_move_is_reported_once_and_only_to_the_student(staff, ann, bobs_team, eves_team):
    ann.user.mails_notices = True
    ann.user.save()
    for _ in range(2):
        staff.post(f"{ann.get_absolute_url()}team/", {"team": eves_team.pk})
    assert told(ann.user) == [[bobs_team.name, eves_team.name]]
    assert (Notice.objects.count(), NoticeMail.objects.count()) == (1, 1)


def test_each_further_move_is_reported(staff, ann, bobs_team):
    for fields in ({"name": "Solo"}, {"team": ""}, {"team": ""}, {"team": bobs_team.pk}):
        staff.post(f"{ann.get_absolute_url()}team/", fields)
    assert told(ann.user) == [[bobs_team.name, "Solo"], ["Solo"], [bobs_team.name]]


def test_a_refused_move_is_not_reported(staff, course, ann, eves_team):
    course.max_team_size = 1
    course.save()
    staff.post(f"{ann.get_absolute_url()}team/", {"team": eves_team.pk})
    assert told(ann.user) == []


def test_a_merge_of_teams_is_reported_to_those_who_move(ann, bob, eve, bobs_team, eves_team):
    assignment.merge(team=bobs_team, into=eves_team)
    assert told(ann.user) == told(bob) == [[bobs_team.name, eves_team.name]]
    assert told(eve) == []


def test_a_random_team_is_reported(course, make_user):
    user = make_user("ann")
    [team] = assignment.assign_randomly(course=course, size=2)
    assert told(user) == [[team.name]]


@pytest.mark.parametrize("by", ["ada", "bob"])
def test_a_removal_by_staff_or_the_lead_is_reported(by, request, ann, bob, bobs_team):
    assignment.make_lead(member=bob.memberships.get())
    membership.remove(member=ann.user.memberships.get(), by=request.getfixturevalue(by))
    assert told(ann.user) == [[bobs_team.name]]


def test_students_are_not_told_what_they_did_themselves(staff, course, ann, bob, make_user):
    membership.leave(user=ann.user, course=course)
    membership.remove(member=bob.memberships.get(), by=bob)
    import_roster(staff, "Name,Email,Team\nCy Chen,cy@uni.example,Larks")
    members.claim_roster_entry(entry=entry_of("cy"), user=make_user("chen"))
    assert not Notice.objects.exists()


def test_a_roster_reports_the_teams_that_it_changes(staff, make_user):
    roster = "Name,Email,Team\nCy Chen,cy@uni.example,{}\nDi Diaz,di@uni.example,Larks"
    import_roster(staff, roster.format("Larks"))
    cy, di = make_user("chen"), make_user("diaz")
    for user, name in ((cy, "cy"), (di, "di")):
        members.claim_roster_entry(entry=entry_of(name), user=user)
    for _ in range(2):
        import_roster(staff, roster.format("Hares"))
    assert (told(cy), told(di)) == ([["Larks", "Hares"]], [])
    import_roster(staff, "Name,Email,Team\nCy Chen,cy@uni.example,Hares", remove="on")
    assert (di.enrolments.get().has_left, told(di)) == (True, [])


def test_an_account_that_staff_link_to_a_roster_entry_hears_of_its_team(staff, make_user):
    import_roster(staff, "Name,Email,Team\nCy Chen,cy@uni.example,Larks")
    entry, user = entry_of("cy"), make_user("chen")
    staff.post(f"{entry.get_absolute_url()}account/", {"account": "chen"})
    assert told(user) == [["Larks"]]


def test_a_student_who_leaves_the_course_hears_only_of_their_return(ada, ann, bobs_team):
    members.remove(person=ann, by=ada)
    assert told(ann.user) == []
    members.add_back(person=ann, team=bobs_team, by=ada)
    assert told(ann.user) == [[bobs_team.name]]


@pytest.mark.parametrize("side", list(Side))
def test_a_merge_of_accounts_sends_only_its_own_notification(side, ada, ann, eve):
    pair = {"kept": ann, "duplicate": eve.enrolments.get()}
    merge(**pair, answers={TEAM: side}, seen=plan_merge(*pair.values()).digest, actor=ada)
    assert (ann.user.notices.count(), eve.notices.count()) == (1, 1)
