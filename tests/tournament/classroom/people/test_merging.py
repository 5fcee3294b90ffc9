"""Tests for merging two accounts of one student."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import transaction
from django.utils import timezone

from tests.tournament.classroom.rosters.import_helpers import import_roster, review, roster_entry
from tournament.classroom.courses.members import claim_roster_entry
from tournament.classroom.grades.calculation import calculate_grades
from tournament.classroom.grades.models import Grade, Override
from tournament.classroom.privacy.deletion import delete_person
from tournament.classroom.teams import assignment
from tournament.core.database.locks import lock_rows
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, CourseEvent, MergedAccount, Team
from tournament.domain.courses.enrolment import appoint, exclusion_reason, lock
from tournament.domain.courses.models import FIRST, Course, Enrolment
from tournament.domain.tournaments.models import AuditEvent
from tournament.pipeline.planning import accommodations

ROSTER = "Name,Email,Student ID\nRobert Alt,robert@uni.example,0012345\n"
MOVED = """
    agents.Agent.uploaded_by agents.Choice.chosen_by agents.Invitation.invited_by
    agents.Invitation.invitee agents.Membership.user agents.MergedAccount.person
    grades.Grade.person grades.Override.person grades.OverrideEvent.person notices.Notice.user
    notices.StaffMessageMail.enrolment tournaments.Accommodation.person tournaments.Participant.user
    grades.OverrideMember.person
"""
DELETED = "courses.InvitationMail.enrolment grades.CalculatedGrade.person lti.SentGrade.person"
OF_THE_ACCOUNT = """
    accounts.Identity.user accounts.PasswordResetMail.user accounts.User_groups.user
    accounts.User_user_permissions.user agents.MergedAccount.user courses.Enrolment.user
    volunteers.Device.user volunteers.Host.user volunteers.ProjectEvent.user volunteers.Result.user
    volunteers.Volunteer.user courses.DeletedCourse_instructors.user accounts.AccessToken.user
    accounts.ConfirmationMail.user agents.PendingDeletion.user
"""
AUTHORS_OF_ACTIONS = """
    agents.Agent.added_by agents.CourseEvent.actor courses.Enrolment.invited_by
    grades.Override.actor layouts.CourseLayout.added_by tournaments.AuditEvent.actor
    similarity.ReferenceSource.added_by
    notices.Announcement.author notices.StaffMessage.sender courses.DeletedCourse.actor
    tournaments.Tournament.created_by volunteers.ProjectEvent.actor volunteers.Volunteer.admitted_by
"""


def person_of(user):
    return user if isinstance(user, Enrolment) else user.enrolments.get(course=FIRST)


def url_of(kept, duplicate):
    return f"/people/{person_of(kept).pk}/merge/{person_of(duplicate).pk}/"


def merge(staff, kept, duplicate, answer=None):
    """Preview a merge and confirm it, giving the same answer to every question."""
    url = url_of(kept, duplicate)
    plan = staff.get(url).context["plan"]
    answers = {item.key: answer for item in plan.questions if answer}
    return staff.post(url, {"seen": plan.digest, **answers})


def publish(grading):
    with transaction.atomic():
        lock_rows(lock(FIRST).tournaments.all())
        Grade.objects.bulk_create(calculate_grades(grading))
        grading.published_at = timezone.now()
        grading.save(update_fields=["published_at"])


def override(grading, user, value):
    with transaction.atomic():
        lock(FIRST)
        grading.overrides.create(person=person_of(user), kind="set", value=value, comment="Ill")


def values(grades):
    return {one.person.user.username: one.value for one in grades}


def records():
    """Return the rows that a merge can change."""
    labels = {name.rpartition(".")[0] for name in MOVED.split()} | {"courses.Enrolment"}
    return {
        label: list(User._meta.apps.get_model(label).objects.order_by("pk").values())
        for label in labels
    }


def exported(staff, grading, address):
    """Return a Moodle gradebook with one row, after the site has filled it in."""
    url = f"/gradings/{grading.pk}/fill/"
    export = SimpleUploadedFile("a", f"Email address,Contest (Real)\n{address},-\n".encode())
    form = staff.post(url, {"file": export}).context["form"].data.dict() | {"most": 100}
    page = staff.post(url, form).context
    form |= {"download": page["seal"], "confirm": [one.key for one in page["obstacles"]]}
    return staff.post(url, form).getvalue().decode()


def test_merging_considers_every_foreign_key_to_a_person():
    """If this fails, handle the new foreign key in `merging.py` if necessary, and list it above."""
    found = {
        f"{one.related_model._meta.label}.{one.field.name}"
        for model in (User, Enrolment)
        for one in model._meta.get_fields(include_hidden=True)
        if one.auto_created and not one.concrete and not one.many_to_many
    }
    assert found == set(f"{MOVED} {DELETED} {OF_THE_ACCOUNT} {AUTHORS_OF_ACTIONS}".split())


def test_linking_the_account_that_played_replaces_an_unused_account(grading, staff, bob, vic):
    import_roster(staff, ROSTER)
    claim_roster_entry(entry=roster_entry("robert"), user=vic)
    staff.post(f"/people/{roster_entry('robert').pk}/account/", {"account": "bob"})
    assert roster_entry("robert").user == bob
    assert "robert@uni.example,100" in exported(staff, grading, "robert@uni.example")


def test_linking_shows_a_preview_if_the_linked_account_has_been_used(grading, staff, bob, eve):
    import_roster(staff, ROSTER)
    claim_roster_entry(entry=roster_entry("robert"), user=eve)
    before = records()
    page = staff.post(f"/people/{roster_entry('robert').pk}/account/", {"account": "bob"})
    assert (page.url, records()) == (url_of(bob, eve), before)


@pytest.mark.database
def test_everything_in_the_course_moves_to_the_kept_account(
    grading, staff, course, bobs_team, ada, bob, vic, finish_work, mailoutbox
):
    bobs_team.memberships.update(is_lead=True)
    bobs_team.agents.update(uploaded_by=bob)
    publish(grading)
    override(grading, bob, 95)
    accommodations.grant(holder=person_of(bob), hours=48, reason="", actor=ada)
    notices = set(bob.notices.all())
    assert (
        url_of(vic, bob) in staff.get(f"/people/{person_of(vic).pk}/merge/?q=bob", follow=True).text
    )
    assert merge(staff, vic, bob).status_code == 302
    finish_work()
    assert values(grading.grades.all()) == values(grading.calculated.all())
    assert values(grading.grades.all()) == {"vic": 100, "eve": 10}
    assert values(Override.objects.all()) == {"vic": 95}
    assert list(bobs_team.memberships.values_list("user", "is_lead")) == [(vic.pk, True)]
    assert Agent.objects.get(team=bobs_team).uploaded_by == vic
    assert notices
    assert notices < set(vic.notices.all())
    assert bob.notices.count() == course.events.filter(sentence__contains="bob").count() == 1
    assert person_of(vic).accommodations.get().hours == 48
    assert sorted(mail.to[0] for mail in mailoutbox) == [bob.email, vic.email]
    assert "vic" in exclusion_reason(course, bob)
    assert "bob@uni.example,95" in exported(staff, grading, bob.email)


@pytest.mark.parametrize(
    ("answer", "team", "value"), [("kept", "Early Birds", 10), ("duplicate", "Night Owls", 100)]
)
def test_conflicts_must_be_answered_first(grading, staff, bob, eve, answer, team, value):
    publish(grading)
    override(grading, bob, 100)
    override(grading, eve, 10)
    before = records()
    page = merge(staff, eve, bob)
    assert (page.status_code, len(page.context["form"].errors), records()) == (422, 4, before)
    merge(staff, eve, bob, answer)
    assert eve.teams.get().name == eve.participations.get().team.name == team
    assert values(grading.grades.all()) == {"eve": value, "vic": 0}
    assert values(Override.objects.all()) == {"eve": value}
    assert not bob.teams.exists()
    assert not bob.participations.exists()


def test_two_accounts_in_one_team_become_one_member(staff, course, bobs_team, bob, vic):
    assignment.move(course=course, user=vic, to=bobs_team)
    merge(staff, vic, bob)
    assert list(bobs_team.memberships.values_list("user", "is_lead")) == [(vic.pk, True)]


def test_an_outdated_preview_merges_nothing(grading, staff, bob, vic):
    seen = staff.get(url_of(vic, bob)).context["plan"].digest
    publish(grading)
    before = records()
    staff.post(url_of(vic, bob), {"seen": seen})
    assert records() == before


def test_a_merge_leaves_the_accounts_and_other_courses_alone(
    staff, bobs_team, bob, vic, robotics, client_of
):
    appoint(course=robotics, user=bob, role="instructor")
    assignment.move(course=robotics, user=bob, to="Secret Robots")
    elsewhere = list(robotics.enrolments.values())
    accounts = list(User.objects.values())
    assert "Robot" not in str(staff.get(url_of(vic, bob)).context["plan"].items)
    merge(staff, vic, bob)
    assert list(vic.teams.all()) == [bobs_team]
    assert list(bob.teams.all()) == [Team.objects.get(course=robotics)]
    assert list(robotics.enrolments.values()) == elsewhere
    assert list(User.objects.values()) == accounts
    assert staff.get(url_of(vic, bob.enrolments.get(course=robotics))).status_code == 404


def test_staff_and_merged_accounts_cannot_be_merged(staff, ada, bob, eve, vic):
    merge(staff, vic, bob)
    before = records()
    for kept, duplicate in ((vic, ada), (ada, vic), (vic, vic), (eve, bob), (bob, eve)):
        page = staff.post(url_of(kept, duplicate), {"seen": "x"})
        assert page.url == person_of(kept).get_absolute_url()
    assert records() == before


def test_an_archived_course_refuses_a_merge(staff, bob, vic):
    seen = staff.get(url_of(vic, bob)).context["plan"].digest
    Course.objects.update(archived_at=timezone.now())
    assert staff.post(url_of(vic, bob), {"seen": seen}).status_code == 403


@pytest.mark.parametrize("lines", [(0, 1), (1, 0), (0,), (1,)])
def test_a_roster_import_does_not_undo_a_merge(staff, bob, lines):
    heading = "Name,Email,Team\n"
    rows = ["Robert Alt,robert@uni.example,Foxes\n", "Robert Alt,r.alt@uni.example,Hares\n"]
    import_roster(staff, heading + "".join(rows))
    claim_roster_entry(entry=roster_entry("robert"), user=bob)
    merge(staff, bob, roster_entry("r.alt"), "kept")
    assert not User.objects.filter(is_placeholder=True).exists()
    before = records()
    plan = review(staff, heading + "".join(rows[at] for at in lines)).context["plan"]
    assert (plan.new, plan.changed, plan.missing) == ([], [], [])
    import_roster(staff, heading + "".join(rows[at] for at in lines))
    assert records() == before


def test_a_roster_with_the_address_of_the_duplicate_describes_the_kept_account(staff, bob, vic):
    merge(staff, vic, bob)
    import_roster(staff, "Name,Email\nRobert Alt,bob@uni.example\n")
    assert roster_entry("bob").user == vic
    assert person_of(bob).has_left


def test_deleting_the_accounts_erases_the_traces_of_their_merge(grading, staff, bob, vic):
    merge(staff, vic, bob)
    delete_person(user=bob)
    assert MergedAccount.objects.get().user is None
    assert vic.participations.get().team.name == "Night Owls"
    delete_person(user=vic)
    log = str([*CourseEvent.objects.all(), *AuditEvent.objects.filter(action="participants")])
    assert ("bob" in log, "vic" in log, MergedAccount.objects.count()) == (False, False, 0)
