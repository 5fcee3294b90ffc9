"""The documents with which the *Play* page lists and opens a team's submissions.

`static/js/play/submissions.js` reads them.
"""

from __future__ import annotations

import base64
from typing import Any

from django.urls import reverse

from pacman_engine.teams.diagnosis.fault_messages import readable_fault
from pacman_engine.teams.upload.canonical_zip import parse_archive
from tournament.core.files import store
from tournament.domain.agents.active_version import by_priority
from tournament.domain.agents.models import Agent, Check
from tournament.domain.agents.states import AgentState
from tournament.web.agents.check_progress import fault_of


def describe_submission(agent: Agent) -> dict[str, Any]:
    return {
        "id": agent.pk,
        "version": agent.version,
        "team": agent.team_id,
        "title": str(agent),
        "note": agent.note,
        "state": agent.state,
        "author": str(agent.uploaded_by or ""),
        "at": int(agent.uploaded_at.timestamp() * 1000),
        "source": f"{reverse('play:version', args=[agent.pk])}?data",
    }


def team_submissions(team: int | None) -> dict[str, Any]:
    """List a team's submissions and mark the active one. The list is empty if `team` is None."""
    agents = Agent.objects.filter(team=team).select_related("team", "uploaded_by")
    found = list(by_priority(agents)) if team else []
    active = next((agent for agent in found if agent.state == AgentState.READY), None)
    listed = [{**describe_submission(agent), "isActive": agent == active} for agent in found]
    return {"id": team, "submissions": listed}


def check_fault(agent: Agent) -> dict[str, Any] | None:
    check = Check.objects.filter(agent=agent).first()
    return readable_fault(fault_of(check)) if check else None


def submission_files(agent: Agent) -> dict[str, Any]:
    """Return the path of a submission's main file, and each file's path and Base64 contents."""
    archive = parse_archive(store.get(agent.sha256))
    files = [[path, base64.b64encode(data).decode()] for path, data in archive.files.items()]
    return {"main": archive.main, "files": files}
