"""Detection of problems that keep this server from playing a tournament, and automatic pausing."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django.db import transaction

from pacman_engine import ENGINE_VERSION
from pacman_engine.job.documents import SPEC_FORMAT
from pacman_engine.rules import RULES_VERSION
from pacman_engine.runtime.pinned import ImageMissing, RuntimeMissing, image_for
from pacman_engine.runtime.versions import is_supported
from tournament.core.files.runtime_images import MISSING_IMAGE_ADVICE
from tournament.core.native_packages import known_import_error
from tournament.core.sandbox_backends import disallowed_reason
from tournament.domain.agents.models import Check
from tournament.domain.agents.states import AgentState
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import Backend, Job, Tournament
from tournament.domain.tournaments.states import TournamentState
from tournament.domain.tournaments.transitions import move
from tournament.pipeline.submissions.checks import PACKAGES


def blocking_reason(spec: Mapping[str, Any]) -> str:
    """Return why this server cannot play jobs with this spec, or "" if no problem is known."""
    reason = _version_mismatch(spec) or disallowed_reason(spec["backend"])
    return reason or _missing_runtime(spec) or _missing_package(spec)


def is_reproducible(job: Job) -> bool:
    """Return True if this server can play the job again with exactly the same moves."""
    # The timing of other backends depends on the machine.
    return job.tournament.backend == Backend.WASM and not blocking_reason(job.spec)


def _version_mismatch(spec: Mapping[str, Any]) -> str:
    for key, current in (
        ("format", SPEC_FORMAT),  # first, as older formats may lack the other keys
        ("rules_version", RULES_VERSION),
        ("engine_version", ENGINE_VERSION),
    ):
        supported = key == "engine_version" and is_supported(spec[key], spec["backend"])
        if spec.get(key) != current and not supported:
            name = key.replace("_", " ")
            return (
                "This server cannot play the tournament's matches. The tournament started with"
                f" {name} {spec.get(key)}, but this server has {current}."
            )
    return ""


def _missing_runtime(spec: Mapping[str, Any]) -> str:
    try:
        image_for(spec["backend"], spec["engine_version"], spec["runtime"])
    except ImageMissing:
        return (
            f"The tournament's runtime image {spec['runtime']['image']} is missing. Tell the"
            f" site's operator: {MISSING_IMAGE_ADVICE}"
        )
    except RuntimeMissing as error:
        return str(error)
    return ""


def _missing_package(spec: Mapping[str, Any]) -> str:
    """Return an error message if a package that a team used in its check no longer imports."""
    if spec["backend"] != Backend.NATIVE:
        return ""
    for team in spec["teams"]:
        passed = Check.objects.filter(agent__sha256=team["sha256"], agent__state=AgentState.READY)
        report = passed.order_by("-pk").values_list("report", flat=True).first() or {}
        for package in report.get(PACKAGES, report.get("lacks", [])):  # 0.27.0 has only `lacks`.
            if error := known_import_error(package):
                return (
                    f"{team['name']} passed its check with the package {package}, which agents can"
                    f" no longer import ({error}). Tell the site's operator to run"
                    " `manage.py doctor`."
                )
    return ""


@transaction.atomic
def pause(tournament: int, reason: str) -> None:
    """Pause a running tournament automatically and record the reason in its activity log."""
    row = Tournament.objects.select_for_update().get(pk=tournament)
    if row.state == TournamentState.RUNNING:
        move(row, TournamentState.PAUSED)
        record(
            tournament=row, action=Action.AUTO_PAUSED, sentence=f"Paused automatically. {reason}"
        )
