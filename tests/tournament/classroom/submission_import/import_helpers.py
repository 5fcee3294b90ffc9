"""Helpers that build downloads and import them through the site's pages."""

from __future__ import annotations

import io
import zipfile
from pathlib import Path

from django.core.files.uploadedfile import SimpleUploadedFile

from tests.tournament.classroom.rosters import import_helpers as rosters
from tournament.domain.agents.models import Team

SAMPLES = Path(__file__).parents[3] / "data" / "submissions"
PAGE = "/instructor/import/"


def code(mark):
    return f"def createTeam(first, second, isRed):\n    return []  # {mark}\n"


def zipped(files):
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as archive:
        for name, text in files.items():
            archive.writestr(name, text)
    return buffer.getvalue()


def folders(marks):
    return zipped({f"{name}/myTeam.py": code(mark) for name, mark in marks.items()})


def canvas(*names, mark=""):
    files = (f"{name}_{4100 + n}_{9000 + n}_myTeam.py" for n, name in enumerate(names))
    return zipped({file: code(file + mark) for file in files})


def moodle(*names, mark=""):
    files = (f"{name}_{5200 + n}_assignsubmission_file/myTeam.py" for n, name in enumerate(names))
    return zipped({file: code(file + mark) for file in files})


def gradescope(*people, mark="", at="2026-10-05 21:03:11"):
    """Return a download with one submission by `people`, each a (name, student ID, email) tuple."""
    rows = "".join(f"  - :name: {a}\n    :sid: '{b}'\n    :email: {c}\n" for a, b, c in people)
    metadata = f"---\nsubmission_7:\n  :submitters:\n{rows}  :created_at: {at}.000000000 Z\n"
    return zipped(
        {
            "assignment_1_export/submission_metadata.yml": metadata,
            "assignment_1_export/submission_7/myTeam.py": code(mark),
        }
    )


def add_roster(client, *rows):
    """Import a roster. Each row has a given name, family name, email, student number and team."""
    text = "\n".join(["First name,Last name,Email,Student number,Team", *rows])
    assert rosters.import_roster(client, text).redirect_chain


class Review:
    """The review page of an uploaded download, which is bytes or the name of a sample."""

    def __init__(self, client, download):
        data = (SAMPLES / download).read_bytes() if isinstance(download, str) else download
        response = client.post(PAGE, {"file": SimpleUploadedFile("download.zip", data)})
        assert response.status_code == 302, response.context["form"].errors
        self.client, self.url = client, response.url
        self.page = client.get(self.url)

    @property
    def plan(self):
        return self.page.context["plan"]

    def answer(self, *values):
        """Answer the open questions in order. Each value is a choice, or the start of one."""
        for value in values:
            question = self.plan.unanswered[0]
            exact = [value] if value in question.choices else []
            (choice,) = exact or [key for key in question.choices if key.startswith(value)]
            self.page = self.client.post(self.url, {question.name: choice})
        return self

    def submit(self):
        return self.client.post(self.url, {"import": self.plan.digest})

    def confirm(self):
        assert self.plan.unanswered == []
        assert self.submit().url.endswith("/instructor/")


def members():
    """Map the name by which staff know each team to its members' addresses, without the domain."""
    return {
        team.known_as: {user.enrolments.get().address.split("@")[0] for user in team.members.all()}
        for team in Team.objects.all()
    }


def versions():
    return {team.known_as: team.agents.count() for team in Team.objects.all()}
