"""Helpers that create uploads from real archives and complete their checks with given reports."""

from __future__ import annotations

import io
import zipfile
from typing import Any

from django.core.files.uploadedfile import SimpleUploadedFile

from pacman_engine.trials.plan import next_match
from tournament.core.background import work
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Check, Team, Trial
from tournament.pipeline.submissions import checks
from tournament.pipeline.submissions.uploads import upload

SOURCE = b"""\
import random
from captureAgents import CaptureAgent

def createTeam(firstIndex, secondIndex, isRed):
    return [Wanderer(firstIndex), Wanderer(secondIndex)]

class Wanderer(CaptureAgent):
    def chooseAction(self, gameState):
        return random.choice(gameState.getLegalActions(self.index))
"""
READY: dict[str, Any] = {"verdict": "ready", "steps": [], "fault": None, "stdout": "", "stderr": ""}


def zipped(files: dict[str, bytes]) -> bytes:
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as archive:
        for name, data in files.items():
            archive.writestr(name, data)
    return buffer.getvalue()


def upload_form(data: bytes = SOURCE, name: str = "myTeam.py", **more: Any) -> dict[str, Any]:
    """Return the POST data of the upload form."""
    return {"file": SimpleUploadedFile(name, data), "consent": "on", **more}


def upload_agent(team: Team, user: User, data: bytes = SOURCE) -> Agent:
    """Upload a submission and return it, with its check still queued."""
    return upload(team=team, user=user, filename="myTeam.py", data=data)


def complete_check(agent: Agent, report: dict[str, Any]) -> Agent:
    """Finish the submission's check with `report`, and return the submission."""
    check = work.claim(Check, agent.check_row.pk)
    assert check is not None
    work.finish(check, report=report)
    checks.apply_verdict(agent=agent, verdict=report["verdict"])
    return agent


def ready_agent(team: Team, user: User) -> Agent:
    """Upload a submission, mark its check as passed, and return the submission."""
    return complete_check(upload_agent(team, user), READY)


def store_trial(agent: Agent, report: dict[str, Any]) -> Agent:
    """Store a trial as a worker would leave it, and return the submission."""
    state = "queued" if next_match(report) else "done"
    Trial.objects.create(agent=agent, report=report, level=report.get("level"), state=state)
    return agent
