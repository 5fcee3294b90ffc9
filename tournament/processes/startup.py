"""Registration of all background work, emails and signal handlers when Django starts.

Each registration links a model to the function that processes its rows. A model's own app cannot do
this, because the site's layering rules forbid that app to import the function.
"""

from __future__ import annotations

from typing import Any

from django.apps import apps
from django.conf import settings
from django.db import connection
from django.db.backends.signals import connection_created
from django.db.models.signals import post_migrate, post_save, pre_migrate

from tournament.classroom import address_confirmation, password_reset
from tournament.classroom.courses import invitations as course_invitations
from tournament.classroom.grades import calculated
from tournament.classroom.grades.models import Recalculation
from tournament.classroom.lti import sender, transfers
from tournament.classroom.lti.models import Transfer
from tournament.classroom.similarity import background as similarity
from tournament.classroom.similarity.models import SimilarityCheck
from tournament.classroom.teams import invitations as team_invitations
from tournament.core.background import mail, work_queue
from tournament.core.database import folding, json_columns
from tournament.domain.accounts.models import ConfirmationMail, PasswordResetMail
from tournament.domain.agents.models import Check, TeamInvitationMail, Trial
from tournament.domain.courses import enrolment
from tournament.domain.courses.models import FIRST, Course, InvitationMail
from tournament.domain.games.models import Recheck
from tournament.domain.tournaments.models import TimeoutSearch
from tournament.domain.tournaments.visibility import public_jobs
from tournament.pipeline import timeout_searches
from tournament.pipeline.submissions import checks, rechecks, trials
from tournament.processes.backup import guard
from tournament.results.notices import mail as notifications
from tournament.results.notices import staff_messages
from tournament.results.notices.models import NoticeMail, StaffMessageMail
from tournament.results.ratings import queue, recompute
from tournament.results.ratings.models import Refresh
from tournament.results.replays import gif_rendering as gifs
from tournament.results.replays.models import Gif
from tournament.results.statistics import recount
from tournament.results.statistics.models import Recount
from tournament.results.totals import store_missing_totals


def register_work() -> None:
    """Register each kind of background work. Status reports list the kinds in this order."""
    mail.register(
        password_reset.KIND,
        PasswordResetMail,
        password_reset.compose,
        label="password reset emails",
    )
    mail.register(
        address_confirmation.KIND,
        ConfirmationMail,
        address_confirmation.compose,
        label="address confirmation emails",
    )
    mail.register(
        course_invitations.KIND,
        InvitationMail,
        course_invitations.compose,
        label="course invitation emails",
    )
    work_queue.register(
        checks.KIND, Check, checks.run_check, label="submission checks", is_long_running=True
    )
    work_queue.register(
        rechecks.KIND,
        Recheck,
        rechecks.run_recheck,
        label="checks with other game settings",
        due=rechecks.startable_rechecks,
        is_long_running=True,
    )
    work_queue.register(
        trials.KIND, Trial, None, label="trial matches", due=trials.startable_trials
    )
    mail.register(
        team_invitations.KIND,
        TeamInvitationMail,
        team_invitations.compose,
        label="team invitation emails",
    )
    work_queue.register(queue.KIND, Refresh, recompute.refresh)
    work_queue.register(calculated.KIND, Recalculation, calculated.run, label="grade calculations")
    work_queue.register(
        transfers.KIND,
        Transfer,
        sender.run,
        label="grade transfers to learning platforms",
        due=sender.due,
    )
    work_queue.register(
        similarity.KIND,
        SimilarityCheck,
        similarity.run,
        label="comparisons with reference solutions",
        is_long_running=True,
    )
    work_queue.register(recount.KIND, Recount, recount.run, is_long_running=True)
    work_queue.register(gifs.KIND, Gif, gifs.run_gif, label="GIFs", due=gifs.due)
    work_queue.register(
        timeout_searches.KIND,
        TimeoutSearch,
        timeout_searches.run_search,
        label="searches for the lines of timeouts",
        due=timeout_searches.startable_searches,
        is_long_running=True,
    )
    mail.register(
        notifications.KIND,
        NoticeMail,
        notifications.compose,
        label="notification emails",
        only=public_jobs("notice__"),  # An email about hidden results waits until they are public.
    )
    mail.register(
        staff_messages.KIND, StaffMessageMail, staff_messages.compose, label="emails from the staff"
    )


def connect_signals() -> None:
    """Connect the signal handlers. This app has no models, so other apps send migration signals."""
    pre_migrate.connect(json_columns.convert_to_text, sender=apps.get_app_config("courses"))
    connection_created.connect(guard.admit)
    connection_created.connect(folding.add_sqlite_function)
    post_migrate.connect(_restore_first_course, sender=apps.get_app_config("courses"))
    post_migrate.connect(_store_missing_totals, sender=apps.get_app_config("standings"))
    post_save.connect(enrolment.enrol_in_only_course, sender=settings.AUTH_USER_MODEL)


def _restore_first_course(*, plan: Any = None, **_: Any) -> None:
    """Recreate the default course after `manage.py flush`. `plan` is set only by `migrate`."""
    if plan is None:
        Course.objects.get_or_create(pk=FIRST, defaults={"name": "Pacman", "slug": "first"})


def _store_missing_totals(*, plan: Any = None, **_: Any) -> None:
    """Store missing tournament totals and queue missing ratings after every complete `migrate`.

    A migration cannot do this, because the code that computes totals needs the current models. A
    migration that changes the stored totals deletes their rows, and this handler recreates them.
    """
    from django.db.migrations.executor import MigrationExecutor

    if plan is None:  # The signal came from `flush`, so there are no tournaments.
        return
    executor = MigrationExecutor(connection)
    if not executor.migration_plan(executor.loader.graph.leaf_nodes()):
        store_missing_totals()
        queue.enqueue_missing()
