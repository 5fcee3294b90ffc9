"""The background task that checks an uploaded submission and then accepts or rejects it."""

from __future__ import annotations

import hashlib
import json
import logging
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from django.conf import settings
from django.db import transaction
from django.utils import timezone

from pacman_engine.check.layout_selection import layouts_to_try
from pacman_engine.check.report import Report
from pacman_engine.errands import report_at
from pacman_engine.layout import Layout
from pacman_engine.match.fault_text import describe_fault
from pacman_engine.match.game import DEFAULT_GAME, Game
from pacman_engine.teams.diagnosis.fault_messages import readable_message
from pacman_engine.teams.diagnosis.native_only import imports, may_use
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.upload.archive import TeamArchive, read_archive
from tournament import __version__
from tournament.core import lab_workers, native_packages
from tournament.core.background import work, work_queue
from tournament.core.digests import repr_digest
from tournament.core.errors import Refusal
from tournament.core.failures import blame
from tournament.core.failures.causes import cause_of
from tournament.core.files import store
from tournament.core.plurals import listed
from tournament.core.sandbox_backends import (
    backend_status,
    image_for_team,
    missing_numpy,
    offers_native,
    request_numpy,
)
from tournament.core.sanitize import plain_document
from tournament.domain.agents.models import Agent, Check
from tournament.domain.agents.states import AGENT_TRANSITIONS, AgentState
from tournament.domain.games.models import Recheck
from tournament.domain.games.selectors import check_layouts, game_of, load_game
from tournament.domain.tournaments.conditions import Conditions, name_for_students, open_tournaments
from tournament.domain.tournaments.entrants import may_take_part
from tournament.results.ratings import queue as rating_queue

from . import trials

KIND = "checks"
HAD_NUMPY = "had_numpy"
"""Key in the check's report.

Its value is true if the submission imports numpy and numpy was available.
"""
WITHOUT_NUMPY = "without_numpy"
"""Key in the check's report.

Its value is true if the submission does not use numpy, even where numpy is available. It says
nothing about the course's library, which can change.
"""
PACKAGES = "native_packages"
"""Key in a native check's report. Its value lists the installed packages that the code imports."""
PACKAGES_FOLDER = "native_packages_digest"
WAITS_FOR_NUMPY = "waits_for_numpy"
"""Key in the check's report.

Its value is the current step of the numpy runtime image build that the check is waiting for.
"""
CONDITIONS = "conditions"
"""Key in the check's report. Its value is the result of `conditions_digest` when the check ran."""
LAYOUTS = "layouts_digest"
GAME = "game"
"""Key in the check's report. Its value is the document of the game that the check played."""
MAX_OTHER_CONDITIONS = 3
"""The most further checks that an upload waits for. A tournament's start queues any others."""
VERDICTS = {"ready": AgentState.READY, "rejected": AgentState.REJECTED}

log = logging.getLogger(__name__)


def queue(check: Check) -> None:
    transaction.on_commit(lambda: work_queue.wake(KIND, check.pk))


def run_check(check: Check, *, gif: bool = True) -> None:
    """Run a submission's check in a background worker, saving the report after each step.

    The student's code runs only in child processes. Raise `work.LeaseLost` if another worker has
    taken over the check. Server errors propagate, and the check is then retried.

    The verdict is for the course's game. Code that passes is also checked for the open tournaments
    that differ from it. Pass `gif=False` to skip the GIF of the check's match.
    """
    agent = check.agent
    inputs = CheckInputs.of(agent)
    if step := inputs.numpy_step():
        work.postpone(check, report={**check.report, WAITS_FOR_NUMPY: step})
        return
    notes = inputs.notes(check.report.get("warnings", []))
    result = inputs.run(lambda report: _save_progress(check, storable_report(report, notes)))
    others = _check_for_tournaments(inputs, result)
    if game_of(agent.team.course_id).document() != notes[GAME]:
        # The change of game has not queued a re-check, because there was no verdict yet.
        work.postpone(check, report={"main": inputs.archive.main, "warnings": notes["warnings"]})
        work_queue.wake(KIND, check.pk)
        return
    gif_sha256 = store_gif(result.get("replay"), check) if gif else ""
    with transaction.atomic():
        work.finish(check, report=storable_report(result, notes), gif_sha256=gif_sha256)
        Recheck.objects.bulk_create(others)
        conclude(agent, result)


def _check_for_tournaments(inputs: CheckInputs, result: Report) -> list[Recheck]:
    """Check accepted code where the team can still play. Add a warning to `result` if it fails.

    Code that staff have provided is left to the start, because no student reads its report.
    """
    agent = inputs.agent
    if fault_in(result) or not agent.uploaded_by_id or agent.is_imported or agent.team.is_baseline:
        return []
    game = game_of(agent.team.course_id)
    passed = Conditions.of(result.get("backend", inputs.backend), inputs.game.document())
    names: dict[str, tuple[Conditions, list[str]]] = {}
    for one in open_tournaments(game.course_id):
        own = Conditions.of_tournament(one, game.library)
        is_eligible = own.backend == "native" or not result.get("native_only")
        if own != passed and is_eligible and may_take_part(one, agent.team):
            names.setdefault(repr(own), (own, []))[1].append(name_for_students(one))
    rows = []
    for own, tournaments in list(names.values())[:MAX_OTHER_CONDITIONS]:
        other = CheckInputs.of(agent, own)
        if backend_status(own.backend).missing or other.numpy_step():
            continue
        try:
            fault = fault_in(other.run(lambda report: None))
        except Exception:  # One backend's trouble must not hold up uploads. The start tries again.
            log.exception("could not check %s with the %s backend", agent, own.backend)
            continue
        # The guide promises numpy, so staff must install it.
        lacks_numpy = fault and own.backend == "native" and "'numpy'" in fault["message"]
        fields = {"state": work.WorkState.DONE, "finished_at": timezone.now(), "fault": fault}
        rows.append(Recheck.under(own, agent.pk, is_from_upload=not lacks_numpy, **fields))
        if fault:
            warning = (
                f"This submission cannot play in {listed(tournaments)}, because it fails with the"
                f" settings used there. {fault_text(fault)}"
            )
            result["warnings"] = [warning, *result.get("warnings", [])]
    return rows


def fault_in(result: Report) -> dict[str, Any] | None:
    """Return the error that the checked submission would have in a tournament, if any."""
    fault = result.get("layout_fault") or result.get("fault")
    if not fault and result["verdict"] != "ready":
        fault = crash("The submission did not pass the check.")
    return plain_document(fault) if fault else None


def crash(message: str) -> dict[str, Any]:
    return {"kind": str(FaultKind.CRASH), "message": message, "traceback": []}


def fault_text(fault: Mapping[str, Any]) -> str:
    message = readable_message(fault["message"])
    return describe_fault({**fault, "message": message, "own_move": None})


def conclude(agent: Agent, result: Report) -> None:
    """Apply a check's verdict, and queue the trial matches. Call this in a transaction."""
    apply_verdict(
        agent=agent, verdict=result["verdict"], native_only=result.get("native_only", False)
    )
    if agent.state == AgentState.READY and settings.WHOLE_MATCHES:
        trials.queue(agent=agent)


@dataclass(frozen=True)
class CheckInputs:
    """A submission's code, with the game, the layouts and the backend of its check.

    With `falls_back`, code that needs a module which the sandbox lacks is checked natively.
    """

    agent: Agent
    archive: TeamArchive
    game: Game
    layouts: Sequence[Layout]
    backend: str
    falls_back: bool

    @classmethod
    def of(cls, agent: Agent, conditions: Conditions | None = None) -> CheckInputs:
        """Return the inputs for a tournament's `conditions`, or else for the course's game."""
        game = game_of(agent.team.course_id)
        own = conditions or game.conditions
        archive = read_archive(store.path(agent.sha256))
        played = load_game({"length": game.length, **own._asdict()})
        falls_back = conditions is None and offers_native()
        return cls(agent, archive, played, check_layouts(game), own.backend, falls_back)

    @cached_property
    def uses_numpy(self) -> bool:
        return self.backend == "wasm" and imports(self.archive, "numpy", self.game.library)

    def numpy_step(self) -> str:
        """Request the numpy image if needed. Return its build status, or "" if not waiting."""
        return request_numpy() if self.uses_numpy else ""

    def notes(self, warnings: list[str]) -> dict[str, Any]:
        """Return the fields of the report that are known before the check runs."""
        return {
            CONDITIONS: conditions_digest(self.game.document(), self.layouts),
            GAME: self.game.document(),
            LAYOUTS: layouts_digest(self.layouts),
            PACKAGES_FOLDER: native_packages.folder_digest(),
            "warnings": warnings,
            HAD_NUMPY: self.uses_numpy and not missing_numpy(),
            WITHOUT_NUMPY: not may_use(self.archive, "numpy"),
        }

    def run(self, on_step: Callable[[Report], None]) -> Report:
        with blame.site_errors(ignore=(work.LeaseLost, work.Preempted)):
            report = _run_engine_check(self, on_step)
            if report.get("plays_in") == ["native"]:
                report[PACKAGES] = native_packages.packages_of(self.archive, self.game.library)
            return report


def layouts_digest(layouts: Sequence[Layout]) -> str:
    return repr_digest([(one.name, one.text) for one in layouts_to_try(layouts)])


def conditions_digest(game: Mapping[str, Any], layouts: Sequence[Layout]) -> str:
    """Return a digest of the inputs of a check, other than the submission's code."""
    conditions = [__version__, settings.SANDBOX, missing_numpy(), [one.text for one in layouts]]
    return hashlib.sha256(json.dumps([*conditions, game], sort_keys=True).encode()).hexdigest()


def _run_engine_check(inputs: CheckInputs, on_step: Callable[[Report], None]) -> Report:
    """Run the engine's check on a free lab machine, or else locally, and return the report.

    A machine with older software rejects a custom `game` instead of playing by the wrong rules.
    """
    agent, archive, game, layouts = inputs.agent, inputs.archive, inputs.game, inputs.layouts
    image = image_for_team(archive, game.library) if inputs.backend == "wasm" else None
    if image is not None and not inputs.falls_back:
        files = [(str(store.path(agent.sha256)), agent.sha256)]
        if game.library:
            files.append((str(store.path(game.library.sha256)), f"{game.library.sha256}.zip"))
        with suppress(lab_workers.LabUnavailable):
            report: Report = lab_workers.run_in_lab(
                lab_workers.CHECK,
                agent.sha256,
                image.sha256,
                [[layout.name, layout.text] for layout in layouts],
                *([] if game == DEFAULT_GAME else [game.document()]),
                files=files,
                watch=lambda share: on_step(report_at(share)),
            )
            return report
    # Imported late, because every process loads this module but only workers need the game engine.
    from pacman_engine.check import check_agent

    return check_agent(
        archive,
        backend=inputs.backend,
        image=image,
        native=inputs.falls_back,
        layouts=layouts,
        on_step=on_step,
        **game.arguments(),
    )


def apply_verdict(*, agent: Agent, verdict: str, native_only: bool = False) -> None:
    state = VERDICTS[verdict]
    if state not in AGENT_TRANSITIONS[agent.state]:
        raise ValueError(f"an agent cannot go from {agent.state} to {state}")
    agent.state = state
    agent.native_only = native_only
    agent.save(update_fields=["state", "native_only"])
    if state == AgentState.READY:
        rating_queue.enqueue_for_version(agent)


def retry_check(*, agent: Agent) -> None:
    """Requeue a check that failed because of a server error. Raise Refusal for any other check."""
    with transaction.atomic():
        check = Check.objects.select_for_update().get(agent=agent)
        if not work.retry(check):
            raise Refusal(
                "A check can be run again only if it failed because of a server error."
                " To get a new check, submit your code again."
            )
        queue(check)


def regenerate_gif(check: Check) -> None:
    """Re-run a check to regenerate its lost GIF, leaving the verdict and the report unchanged."""
    inputs = replace(CheckInputs.of(check.agent), game=load_game(check.report.get(GAME, {})))
    replay = inputs.run(lambda report: None).get("replay")
    Check.objects.filter(pk=check.pk).update(gif_sha256=store_gif(replay, check))


def _save_progress(check: Check, report: dict[str, Any]) -> None:
    """Save the partial report and renew the lease, if this worker still owns the check."""
    work.renew_lease(check, report=report)


def storable_report(report: dict[str, Any], notes: dict[str, Any]) -> dict[str, Any]:
    """Return the check's report for storage, without the replay and with database-safe text.

    `notes` has the fields that were known before the check ran. Its warnings are listed first.
    """
    cleaned = plain_document({key: report[key] for key in report if key != "replay"})
    return {**notes, **cleaned, "warnings": [*notes["warnings"], *cleaned.get("warnings", [])]}


def store_gif(replay: dict[str, Any] | None, check: Check) -> str:
    """Store a GIF of the check's match and return its SHA-256, or "" if none can be rendered."""
    from pacman_engine.render import render_gif

    if not replay:
        return ""
    try:
        return store.put(render_gif(replay))
    except Exception as error:
        if cause_of(error):
            raise  # the check is retried as soon as there is space for its GIF
        # A rendering failure is a server error and must not change the verdict.
        log.exception("could not render the GIF for check %s", check.pk)
        return ""
