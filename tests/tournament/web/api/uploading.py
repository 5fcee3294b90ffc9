"""Helpers for tests that submit code through the REST API."""

from django.core.files.uploadedfile import SimpleUploadedFile

from tests.tournament.pipeline.submissions.upload_factories import READY, SOURCE, complete_check
from tests.tournament.web.api.clients import API
from tournament.domain.agents.models import Agent
from tournament.domain.courses.models import FIRST, Course

OTHER_SOURCE = SOURCE + b"# changed\n"


def course_path(rest):
    return f"{API}/courses/{Course.objects.get(pk=FIRST).slug}/{rest}"


def submit(client, data=SOURCE, name="myTeam.py", key=None, **fields):
    body = {"file": SimpleUploadedFile(name, data), **fields}
    headers = {"Idempotency-Key": key} if key else {}
    return client.post(course_path("submissions"), body, headers=headers)


def checked(response, report=READY):
    """Finish the check of a newly created submission with `report`, and return the submission."""
    assert response.status_code == 201, response.content
    return complete_check(Agent.objects.get(pk=response.json()["id"]), report)
