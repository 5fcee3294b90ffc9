"""The PyMW interface that brings jobs to hosts, and to this server what is not for hosts.

Which hosts computed what counts.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Sequence
from pathlib import Path

from django.conf import settings

from pymw_bridge.boinc import rows
from pymw_bridge.boinc.functions.image import function_image
from pymw_bridge.boinc.tasks.project import Resources
from pymw_bridge.boinc.tasks.terms import Terms
from pymw_bridge.boinc.transfer.uploads import discard
from pymw_bridge.interfaces.boinc import BoincInterface
from pymw_bridge.task import Task
from tournament.core.files import images
from tournament.domain.accounts.models import User
from tournament.pipeline.dispatch.validate import Validator
from tournament.volunteers import project
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.models import Host, Result, Workunit
from tournament.volunteers.project import APP_NAME
from tournament.volunteers.selectors import admitted
from tournament.volunteers.services.hosts import after_distrust
from tournament.volunteers.services.workunits import cancel_unwanted
from tournament.volunteers.states import ValidateState

from .terms import terms_of
from .validator import MatchJudge

ENTRIES = ("pacman_engine.job:play_job",)
VOLUNTEER_INTERFACES = ("boinc", "fallback")


def volunteer_interface(name: str, *, workers: int, checker: Validator) -> BoincInterface:
    """The interface of a site with volunteers: `workers` processes compute on this server.

    What may be computed here only, or what no published program plays, goes straight to them. With
    "fallback" they also take jobs that no host takes for VOLUNTEER_PATIENCE seconds; with "boinc"
    only those that hosts have failed, or missed, too often.
    """
    cancel_unwanted()
    patience = float(settings.VOLUNTEER_PATIENCE) if name == "fallback" else math.inf
    here = resources(MatchJudge(checker))
    return BoincInterface(workers, project=here, terms=_terms, patience=patience)


def _terms(tasks: Sequence[Task]) -> list[Terms | None]:
    """Those of the jobs; what no published program plays is for this server only."""
    playable = project.playable_apps()
    return [one if one and one.app_name in playable else None for one in terms_of(tasks)]


def resources(judge: MatchJudge) -> Resources:
    """This site as a project whose validator is `judge`."""
    return Resources(
        store=DjangoStore(),
        settings=project.project_settings(),
        uploads=project.uploads_folder(),
        locate=project.locate,
        stage=project.stage,
        function_image=lambda: function_image(images.store()),
        judge=judge,
        app_name=APP_NAME,
        entries=ENTRIES,
        on_distrust=_on_distrust,
        admitted=_admitted,
        delete=_delete,
    )


def _on_distrust(host: int, reason: str, unconfirmed: list[rows.Workunit]) -> None:
    after_distrust(host=Host.objects.get(pk=host), reason=reason, unconfirmed=unconfirmed)


def _admitted(owners: Collection[int]) -> set[int]:
    people = User.objects.filter(admitted(), pk__in=owners)
    return set(people.values_list("pk", flat=True))


def _delete(file: rows.InputFile | Path) -> None:
    """Outputs have been assimilated; input files are the site's own, kept by their content."""
    if isinstance(file, Path):
        discard(file)


def computed_by(task_key: str) -> list[int]:
    """The numbers of the hosts that agree on the canonical result of a task; empty if no host
    computed it but the server's own master."""
    workunit = Workunit.objects.filter(key=task_key).exclude(canonical=0).order_by("-pk").first()
    if workunit is None:
        return []
    valid = Result.objects.filter(workunit=workunit, validate_state=ValidateState.VALID)
    return sorted(valid.values_list("host", flat=True))
