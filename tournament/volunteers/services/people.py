"""Who gives computing time: admission, names in the public table, passwords for BOINC."""

from __future__ import annotations

from typing import Any

from django.db import transaction
from django.utils import timezone

from tournament.core.database.transactions import atomically
from tournament.domain.accounts.models import User
from tournament.domain.courses.models import FIRST, AnyCourse, key_of
from tournament.volunteers.account_keys import new_nonce
from tournament.volunteers.events import record
from tournament.volunteers.models import Volunteer, Workunit
from tournament.volunteers.selectors import admitted_to, foreign_batches

from .abandon import give_up_results, hold_hosts
from .conflicts import keep_from


def volunteer_of(*, user: User) -> Volunteer:
    """This person as a volunteer; admitted from the start who signed up with an invitation code."""
    volunteer, is_new = Volunteer.objects.get_or_create(
        user=user, defaults={"nonce": new_nonce(), **_welcome(user)}
    )
    if is_new and volunteer.admitted:
        volunteer.courses.set(
            user.enrolments.filter(has_left=False).values_list("course", flat=True)
        )
    return volunteer


def admit(*, user: User, actor: User, course: AnyCourse = FIRST) -> None:
    """Lets the hosts of this person get work of the course; once is enough."""
    with transaction.atomic():
        volunteer = _locked(user)
        if not (volunteer.admitted and volunteer.courses.filter(pk=key_of(course)).exists()):
            volunteer.courses.add(key_of(course))
            _save(volunteer, admitted=True, admitted_by=actor, admitted_at=timezone.now())
            record(action="admit", sentence=f"Approved {user}.", actor=actor, user=user)


def unadmit(*, user: User, actor: User, course: AnyCourse = FIRST) -> None:
    """The hosts of this person get no work of the course any more, nothing of them counts there
    from now on, and what they are computing goes to others."""

    def change() -> None:
        hold_hosts(user=user)
        volunteer = _locked(user)
        if volunteer.admitted:
            volunteer.courses.remove(key_of(course))
            if not volunteer.courses.exists():
                _save(volunteer, admitted=False, admitted_by=None, admitted_at=None)
            if not volunteer.is_admitted:
                give_up_results(user=user)
            elif not Volunteer.objects.filter(admitted_to(course), user=user).exists():
                had = Workunit.objects.filter(results__user=user)
                keep_from(user, had.exclude(batch__in=foreign_batches(course)))
            sentence = f"Revoked approval for {user}."
            record(action="unadmit", sentence=sentence, actor=actor, user=user)

    atomically(change)


def show_name(*, user: User, shows_name: bool) -> None:
    """Whether the public table of volunteers has this person's user name."""
    _save(volunteer_of(user=user), shows_name=shows_name)


def reset_password(*, user: User) -> None:
    """Makes a new password for attaching by e-mail; computers that are attached stay so."""
    _save(volunteer_of(user=user), nonce=new_nonce())


def _welcome(user: User) -> dict[str, Any]:
    return {"admitted": True, "admitted_at": timezone.now()} if user.invited else {}


def _locked(user: User) -> Volunteer:
    volunteer_of(user=user)
    return Volunteer.objects.select_for_update().get(user=user)


def _save(volunteer: Volunteer, **fields: Any) -> None:
    for name, value in fields.items():
        setattr(volunteer, name, value)
    volunteer.save(update_fields=list(fields))
