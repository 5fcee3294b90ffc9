"""Teams: founding, leaving, removing. Everybody is in one team of a course at most."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import timedelta

from django.db import IntegrityError, transaction
from django.utils import timezone

from tournament.core.errors import Refusal
from tournament.domain.accounts.models import User
from tournament.domain.accounts.names import clean_title, free_slug, same_name_key
from tournament.domain.agents.models import MAX_TEAM_NAME, Invitation, Membership, Team
from tournament.domain.agents.selectors import lock_team
from tournament.domain.courses import enrolment
from tournament.domain.courses.models import FIRST, AnyCourse, Course
from tournament.domain.permissions import Resource, allowed
from tournament.volunteers.services.abandon import hold_hosts
from tournament.volunteers.services.conflicts import keep_from_own_jobs

MAX_MEMBERS = 5
WAY_BACK = timedelta(days=365)
"""So long a team that nobody is in any more is kept for who left it last."""
ALREADY = "You are already in a team. Leave your team before you create or join another one."
TAKEN = "A team with this name already exists. Choose another name."
BY_STAFF = "In this course, the staff assign the teams. Ask your instructor."


@transaction.atomic
def found_team(*, user: User, name: str, course: AnyCourse = FIRST) -> Team:
    """Makes a team with `user` as its lead; raises Refusal, or ValidationError for a bad name."""
    name = clean_title(name, longest=MAX_TEAM_NAME)
    course = lock_for_students(course)
    _let_in(user, course)
    (team,) = new_teams(course, [name])
    Membership.objects.create(team=team, user=user, is_lead=True)
    return team


def new_teams(course: Course, names: Sequence[str], *, is_baseline: bool = False) -> list[Team]:
    """Empty teams of a locked course, in the order of their clean names. Raises Refusal."""
    taken = set(Team.objects.order_by().values_list("slug", flat=True))
    slugs = [free_slug(name, taken, "team") for name in names]
    try:
        Team.objects.bulk_create(
            Team(
                course=course,
                name=name,
                name_key=same_name_key(name),
                slug=slug,
                is_baseline=is_baseline,
            )
            for name, slug in zip(names, slugs, strict=True)
        )
    except IntegrityError as error:
        raise Refusal(TAKEN) from error
    made = Team.objects.in_bulk(slugs, field_name="slug")
    return [made[slug] for slug in slugs]


@transaction.atomic
def rename(*, team: Team, name: str) -> None:
    """Its address stays. Raises Refusal."""
    others = enrolment.lock(team.course_id).teams.exclude(pk=team.pk)
    if others.filter(name_key=same_name_key(name)).exists():
        raise Refusal(TAKEN)
    row = lock_team(team.pk)
    row.name, row.former_key = name, row.former_key or row.name_key
    row.save()


def join(*, team: Team, user: User) -> Membership:
    """Puts `user` into the team, whose row is locked from then on. Raises Refusal."""
    course = lock_for_students(team.course_id)
    hold_hosts(user=user)
    keep_from_own_jobs(user=user, team=team)
    team = lock_team(team.pk)
    _let_in(user, course)
    if team.memberships.count() >= MAX_MEMBERS:
        raise Refusal(f"{team} is full. A team can have up to {MAX_MEMBERS} members.")
    first = not team.memberships.exists()
    return Membership.objects.create(team=team, user=user, is_lead=first)


@transaction.atomic
def leave(*, user: User, course: AnyCourse = FIRST) -> Team:
    """Takes `user` out of their team; its uploads and results stay. Raises Refusal.

    Who leaves as the last member is invited to come back.
    """
    membership = Membership.objects.filter(user=user, course=lock_for_students(course)).first()
    if membership is None:
        raise Refusal("You are not in a team.")
    team = lock_team(membership.team_id)
    User.objects.select_for_update().get(pk=user.pk)
    _take_out(membership)
    if not team.memberships.exists():
        until = timezone.now() + WAY_BACK
        Invitation.objects.create(team=team, invitee=user, invited_by=user, expires_at=until)
    return team


@transaction.atomic
def remove(*, member: Membership, by: User) -> None:
    """Takes somebody else out; the team's lead and staff may. Raises Refusal."""
    is_staff = allowed(by, Resource.TEAMS, member.team)
    (enrolment.lock if is_staff else lock_for_students)(member.course_id)
    lock_team(member.team_id)
    leads = Membership.objects.filter(team_id=member.team_id, user=by, is_lead=True).exists()
    if not (leads or is_staff):
        raise Refusal("Only the team lead can remove members.")
    _take_out(member)


def lock_for_students(course: AnyCourse) -> Course:
    """Locks a course whose students choose their teams; raises Refusal for any other."""
    row = enrolment.lock(course)
    if not row.students_choose_teams:
        raise Refusal(BY_STAFF)
    return row


def name_leads(teams: Collection[int]) -> None:
    """In those of these teams that have no lead, whoever came first becomes it."""
    members = Membership.objects.filter(team__in=teams, user__is_placeholder=False)
    first = dict(members.order_by("is_lead", "-joined_at", "-pk").values_list("team", "pk"))
    Membership.objects.filter(pk__in=first.values(), is_lead=False).update(is_lead=True)


def _let_in(user: User, course: Course) -> None:
    User.objects.select_for_update().get(pk=user.pk)
    if Membership.objects.filter(user=user, course=course).exists():
        raise Refusal(ALREADY)
    enrolment.enrol(course=course, user=user)


def _take_out(member: Membership) -> None:
    member.delete()
    name_leads([member.team_id])
