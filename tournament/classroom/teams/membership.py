"""Creating, renaming, joining and leaving teams. A user is in at most one team per course."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import timedelta

from django.db import IntegrityError, transaction
from django.db.models import Q, QuerySet
from django.utils import timezone

from tournament.core.errors import Refusal
from tournament.core.plurals import counted
from tournament.core.sentences import mention
from tournament.domain.accounts.models import User
from tournament.domain.accounts.names import clean_title, same_name_key, unique_slug
from tournament.domain.agents.models import MAX_TEAM_NAME, Invitation, Membership, Team
from tournament.domain.agents.selectors import lock_team
from tournament.domain.agents.states import InvitationState
from tournament.domain.courses import activity, enrolment
from tournament.domain.courses.models import AnyCourse, Course, new_join_token
from tournament.domain.permissions import Resource, allowed
from tournament.domain.tournaments.deadlines import format_moment
from tournament.volunteers.services.abandoned_results import lock_hosts
from tournament.volunteers.services.conflicts_of_interest import exclude_from_team_jobs

from . import stored_names
from .move_notices import Move, notify_moved

REJOIN_PERIOD = timedelta(days=365)
"""The period during which the last member to leave a team can rejoin it."""
ALREADY_IN_TEAM = (
    "You are already in a team. Leave your team before you create or join another one."
)
NAME_TAKEN = "A team with this name already exists. Choose another name."
ASSIGNED_BY_STAFF = "In this course, the staff assign the teams. Ask your instructor."
TEAMS_LOCKED = "Teams have been locked since {}. Ask your instructor if you need a change."


@transaction.atomic
def create_team(*, user: User, name: str, course: AnyCourse) -> Team:
    """Create a team with a join link and with `user` as its lead.

    Raises ValidationError if the name is invalid. Raises Refusal if the name is taken, the user is
    already in a team, or students cannot change teams.
    """
    name = clean_title(name, max_length=MAX_TEAM_NAME)
    course = lock_for_students(course)
    _check_and_enrol(user, course)
    (team,) = create_empty_teams(course, [name])
    team.join_token = new_join_token()
    team.save(update_fields=["join_token"])
    Membership.objects.create(team=team, user=user, is_lead=True)
    return team


def create_empty_teams(
    course: Course,
    names: Sequence[str],
    *,
    is_baseline: bool = False,
    private_names: Mapping[str, str] | None = None,
) -> list[Team]:
    """Create an empty team for each name, and return the teams in the same order.

    The names must already be validated, and the caller must hold the lock on the course. Raises
    Refusal if a name is taken. `private_names` maps neutral names to the names they stand for.
    """
    taken, private = taken_slugs(Team.objects.all()), private_names or {}
    slugs = [unique_slug(name, taken, "team") for name in names]
    rows = list(zip(names, slugs, strict=True))
    if private:  # IDs are public, so they must not follow the order of people's names.
        rows.sort()
    try:
        Team.objects.bulk_create(
            Team(
                course=course,
                name=name,
                name_key=same_name_key(name),
                slug=slug,
                is_baseline=is_baseline,
                private_name=private.get(name, ""),
                former_key=same_name_key(private.get(name, "")),
            )
            for name, slug in rows
        )
    except IntegrityError as error:
        raise Refusal(NAME_TAKEN) from error
    made = Team.objects.in_bulk(slugs, field_name="slug")
    return [made[slug] for slug in slugs]


def taken_slugs(teams: QuerySet[Team]) -> set[str]:
    rows = teams.order_by().values_list("slug", "former_slugs")
    return {one for slug, former in rows for one in (slug, *(former or ()))}


@transaction.atomic
def rename(*, team: Team, name: str, by: User | None = None) -> None:
    """Rename the team wherever it is shown, including its URL, and update `team` itself.

    The team's GIFs are withdrawn at once, and rendered again in the background.
    Raises Refusal for a taken name or an archived course.
    """
    others = enrolment.lock(team.course_id).teams.exclude(pk=team.pk)
    if others.filter(name_key=same_name_key(name)).exists():
        raise Refusal(NAME_TAKEN)
    old_names = store_names({team: name}, {})
    # The earlier name may be a person's, and could not be erased from the log.
    activity.log(team.course, by, "Renamed a team to " + mention(team) + ".")
    stored_names.rename_in_notices(old_names)


def store_names(names: Mapping[Team, str], private_names: Mapping[Team, str]) -> dict[Team, str]:
    """Do all of `rename` for several teams, except for notifications. Return the old names.

    The caller must hold the course locks, and the names must be free. A team that is missing from
    `private_names` keeps its private name.
    """
    stored_names.rename_in_jobs(names)
    stored_names.redraw(list(names))
    taken, old_names = taken_slugs(Team.objects.all()) if names else set(), {}
    for team in sorted(names, key=lambda one: one.pk):
        lock_team(team.pk)
        team.refresh_from_db()
        old_names[team], own = team.name, [*(team.former_slugs or ()), team.slug]
        team.slug = unique_slug(names[team], taken.difference(own), "team")
        taken.add(team.slug)
        team.former_slugs = [one for one in own if one != team.slug]
        team.name, team.former_key = names[team], team.former_key or team.name_key
        team.private_name = private_names.get(team, team.private_name)
        team.is_name_confirmed = True  # Students cannot rename teams.
        team.save()
    return old_names


def join(*, team: Team, user: User) -> Membership:
    """Add `user` to the team. The team's row stays locked until the transaction ends.

    Raises Refusal if the team is full, the user has a team, or students cannot change teams.
    """
    course = lock_for_students(team.course_id)
    lock_hosts(user=user)
    exclude_from_team_jobs(user=user, team=team)
    team = lock_team(team.pk)
    _check_and_enrol(user, course)
    if team.memberships.count() >= course.max_team_size:
        raise Refusal(f"{team} is full. {size_limit_text(course)}")
    require_members([team])
    first = not team.memberships.exists()
    return Membership.objects.create(team=team, user=user, is_lead=first)


def join_obstacle(team: Team, user: User | None) -> str:
    """Return the reason why `join` would fail now, or "". Pass None for an anonymous visitor."""
    course = team.course
    if course.archived_at:
        return enrolment.ARCHIVED.format(course)
    if reason := closed_reason(course):
        return reason
    if team.memberships.count() >= course.max_team_size:
        return f"{team} is full. {size_limit_text(course)}"
    if user and Membership.objects.filter(user=user, course=course).exists():
        return ALREADY_IN_TEAM
    return enrolment.exclusion_reason(course, user) if user else ""


@transaction.atomic
def leave(*, user: User, course: AnyCourse) -> Team:
    """Remove `user` from their team, and return the team.

    The team's submissions and results are kept. If the team is left empty, `user` gets an
    invitation to it, so that they can rejoin within `REJOIN_PERIOD`.

    Raises Refusal if the user is not in a team, or if students cannot change teams.
    """
    membership = Membership.objects.filter(user=user, course=lock_for_students(course)).first()
    if membership is None:
        raise Refusal("You are not in a team.")
    team = lock_team(membership.team_id)
    User.objects.select_for_update().get(pk=user.pk)
    _delete_membership(membership)
    if not team.memberships.exists():
        until = timezone.now() + REJOIN_PERIOD
        Invitation.objects.create(team=team, invitee=user, invited_by=user, expires_at=until)
    return team


@transaction.atomic
def remove(*, member: Membership, by: User) -> None:
    """Remove a member from a team. Raises Refusal unless `by` is the team lead or staff."""
    is_staff = allowed(by, Resource.TEAMS, member.team)
    course = (enrolment.lock if is_staff else lock_for_students)(member.course_id)
    lock_team(member.team_id)
    leads = Membership.objects.filter(team_id=member.team_id, user=by, is_lead=True).exists()
    if not (leads or is_staff):
        raise Refusal("Only the team lead can remove members.")
    name = activity.name_in(course, member.user)
    activity.log(course, by, "Removed " + name + " from " + mention(member.team) + ".")
    _delete_membership(member)
    revoke_known_invitations(teams=[member.team_id], users=[member.user_id])
    if member.user_id != by.pk:
        notify_moved(member.course_id, [Move(member.user, member.team, None)])


def revoke_known_invitations(*, teams: Collection[int], users: Collection[int]) -> None:
    """Revoke the open invitations with which `users` could return to the teams they were in.

    These include all invitations by email, because every member can copy their links.
    """
    known = Q(invitee=None) | Q(invitee__in=users)
    _open_invitations(teams).filter(known).update(
        state=InvitationState.REVOKED, answered_at=timezone.now()
    )


def lock_for_students(course: AnyCourse) -> Course:
    """Lock and return the course. Raises Refusal unless its students may choose their own teams."""
    row = enrolment.lock(course)
    if reason := closed_reason(row):
        raise Refusal(reason)
    return row


def closed_reason(course: Course) -> str:
    """Return the reason why only staff can change the course's teams, or "" if students can."""
    if not course.students_choose_teams:
        return ASSIGNED_BY_STAFF
    if course.teams_lock_at and course.teams_are_locked:
        return TEAMS_LOCKED.format(format_moment(course.teams_lock_at, course.zone))
    return ""


def size_limit_text(course: Course) -> str:
    return f"A team can have up to {counted(course.max_team_size, 'member')}."


def require_members(teams: Iterable[Team]) -> None:
    """Clear `plays_without_members` on teams that gain members. The caller must lock the teams."""
    keys = [team.pk for team in teams if team.plays_without_members]
    Team.objects.filter(pk__in=keys).update(plays_without_members=False, retired=False)


def assign_missing_leads(teams: Collection[int]) -> None:
    """Make the longest-standing member the lead in each of these teams that has no lead."""
    members = Membership.objects.filter(team__in=teams, user__is_active=True)
    first = dict(members.order_by("is_lead", "-joined_at", "-pk").values_list("team", "pk"))
    Membership.objects.filter(pk__in=first.values(), is_lead=False).update(is_lead=True)


def renew_join_links(teams: Collection[int]) -> None:
    """Replace the join links of teams that have lost a member, who must not use them to return.

    The link of an empty team is turned off, so that nobody can take over the team's code.
    """
    linked = list(Team.objects.filter(pk__in=teams).exclude(join_token=""))
    populated = set(Membership.objects.filter(team__in=linked).values_list("team", flat=True))
    for team in linked:
        team.join_token = new_join_token() if team.pk in populated else ""
    Team.objects.bulk_update(linked, ["join_token"], batch_size=100)


def close_invitations(team: Team, user: User) -> None:
    """Mark the team's open invitations to `user`, who has joined in another way, as accepted."""
    _open_invitations([team.pk]).filter(invitee=user).update(
        state=InvitationState.ACCEPTED, answered_at=timezone.now()
    )


def _open_invitations(teams: Collection[int]) -> QuerySet[Invitation]:
    return Invitation.objects.filter(team__in=teams, state=InvitationState.OPEN)


def _check_and_enrol(user: User, course: Course) -> None:
    User.objects.select_for_update().get(pk=user.pk)
    if Membership.objects.filter(user=user, course=course).exists():
        raise Refusal(ALREADY_IN_TEAM)
    enrolment.enrol(course=course, user=user)


def _delete_membership(member: Membership) -> None:
    member.delete()
    assign_missing_leads([member.team_id])
    renew_join_links([member.team_id])
