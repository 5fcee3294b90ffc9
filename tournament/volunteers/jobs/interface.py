"""The PyMW interface that sends jobs to volunteer hosts and plays the rest on this server."""

from __future__ import annotations

import math
from collections.abc import Collection, Sequence
from pathlib import Path

from django.conf import settings

from pymw_bridge.boinc import rows
from pymw_bridge.boinc.functions.image import function_image
from pymw_bridge.boinc.tasks.project_resources import Resources
from pymw_bridge.boinc.tasks.scheduling_terms import Terms
from pymw_bridge.boinc.transfer.uploads import discard
from pymw_bridge.interfaces.boinc import BoincInterface
from pymw_bridge.task import Task
from tournament.core.files import runtime_images
from tournament.domain.accounts.models import User
from tournament.pipeline.dispatch.validation import Validator
from tournament.volunteers import project
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.models import Host, Result, Workunit
from tournament.volunteers.project import APP_NAME
from tournament.volunteers.selectors import admitted
from tournament.volunteers.services.hosts import after_distrust
from tournament.volunteers.services.workunits import cancel_orphaned_workunits
from tournament.volunteers.states import ValidateState

from .validator import MatchJudge
from .withheld_work import withheld_workunits
from .workunit_terms import terms_of

ENTRIES = ("pacman_engine.job:play_job",)
VOLUNTEER_INTERFACES = ("boinc", "fallback")


def volunteer_interface(name: str, *, workers: int, checker: Validator) -> BoincInterface:
    """Create the interface that shares jobs between volunteers and `workers` local processes.

    `checker` validates the hosts' outputs. The local processes take these jobs:

    - Jobs that must stay on this server.
    - Jobs that no published version of the volunteer app can play.
    - Jobs that only students' computers could take, if those may not have them.
    - Jobs on which hosts have failed or timed out too often.
    - Jobs that no host accepts within `VOLUNTEER_PATIENCE` seconds. This applies if `name` is
      "fallback", but not if it is "boinc".
    """
    cancel_orphaned_workunits()
    timeout = float(settings.VOLUNTEER_PATIENCE) if name == "fallback" else math.inf
    site_resources = resources(MatchJudge(checker))
    return BoincInterface(workers, project=site_resources, terms=_terms, patience=timeout)


def _terms(tasks: Sequence[Task]) -> list[Terms | None]:
    """Return each task's BOINC workunit `Terms`, or None if the task must stay on this server."""
    playable = project.playable_apps()
    return [terms if terms and terms.app_name in playable else None for terms in terms_of(tasks)]


def resources(judge: MatchJudge) -> Resources:
    return Resources(
        store=DjangoStore(),
        settings=project.project_settings(),
        uploads=project.uploads_folder(),
        locate=project.locate,
        stage=project.stage,
        function_image=lambda: function_image(runtime_images.store()),
        judge=judge,
        app_name=APP_NAME,
        entries=ENTRIES,
        on_distrust=_on_distrust,
        admitted=_admitted,
        delete=_delete,
        withheld=withheld_workunits,
    )


def _on_distrust(host: int, reason: str, unconfirmed: list[rows.Workunit]) -> None:
    after_distrust(host=Host.objects.get(pk=host), reason=reason, unconfirmed=unconfirmed)


def _admitted(owners: Collection[int]) -> set[int]:
    people = User.objects.filter(admitted(), pk__in=owners)
    return set(people.values_list("pk", flat=True))


def _delete(file: rows.InputFile | Path) -> None:
    """Delete an output file whose result has been stored.

    Input files belong to the site's file store, so they stay until pruning deletes them.
    """
    if isinstance(file, Path):
        discard(file)


def computed_by(task_key: str) -> list[int]:
    """Return the IDs of the hosts that agree on a task's result, or [] if the master ran it."""
    workunit = Workunit.objects.filter(key=task_key).exclude(canonical=0).order_by("-pk").first()
    if workunit is None:
        return []
    valid = Result.objects.filter(workunit=workunit, validate_state=ValidateState.VALID)
    return sorted(valid.values_list("host", flat=True))
