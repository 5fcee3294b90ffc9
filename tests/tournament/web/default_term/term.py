"""A term whose instructor accepts every form as it is offered. Its private texts are marked.

Ada and Ben each have a team from the roster. Cai and Dee submit on a learning platform.
"""

import csv
import io
import zipfile
from datetime import timedelta

from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone

from tests.site_fixtures import PASSWORD
from tests.tournament.page_forms import Page, visit
from tests.tournament.simulated_term import play_to_completion, tick, update_ratings
from tests.tournament.volunteers.boinc_factories import (
    make_host,
    make_returned_result,
    make_workunit,
)
from tests.tournament.web.api.clients import API, api_client, token_for
from tournament.classroom.accounts import make_instructor
from tournament.classroom.grades import calculated
from tournament.classroom.grades.models import Grading
from tournament.core.background import work, work_queue
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Check, Team
from tournament.domain.courses.models import FIRST, Enrolment
from tournament.domain.tournaments.models import Job, Tournament
from tournament.volunteers.models import Workunit
from tournament.volunteers.services.people import admit

SURNAMES = {"ada": "Quillfeather", "ben": "Marshwick", "cai": "Thornbury", "dee": "Valemont"}
GROUPS = {"ada": "Alder", "ben": "Birch"}
EXTRA_TIME, SANCTION, RULING = "ReasonMigraine", "ReasonPlagiarism", "ReasonTampering"
DISPUTE, COMMENT, OWN_COMMENT = "DisputeText", "CommentForCai", "CommentForAda"


def address(name):
    return f"{name}.mailbox@uni.example"


def number(name):
    return f"71{list(SURNAMES).index(name)}0428"


def username(name):
    return f"{name}-user"


def code_marker(name):
    return f"CodeOf{name.title()}"


def markers_of(name):
    return {SURNAMES[name], address(name), number(name), code_marker(name)}


def _code(name):
    return (
        f"def createTeam(first, second, is_red):\n    return []  # {code_marker(name)}\n".encode()
    )


class Term:
    """`clients` has the browser of each person who has appeared so far."""

    def __init__(self, clock, make_user, client_of, **access):
        self._clock, self._access, self._client_of = clock, access, client_of
        self.teacher = make_user("teacher")
        make_instructor(name="teacher")
        self.clients = {"visitor": Client()}

    @property
    def staff(self):
        return self._client_of(self.teacher)

    def steps(self):
        """Run the term, and yield the name of each step after it."""
        for step in (
            self.name_course,
            self.enrol_class,
            self.submit_code,
            self.play_graded_tournament,
            self.release_grades,
            self.play_hidden_final,
            self.delete_account,
        ):
            step()
            self._catch_up()
            yield step.__name__

    def name_course(self):
        """The stranger signs up with Ben's address, which they cannot read."""
        visit(self.staff, "/instructor/").press("^Save$", name="AI 2027", **self._access)
        for role, email in (("stranger", address("ben")), ("volunteer", "vol@home.example")):
            form = {"username": role, "email": email, "password": PASSWORD}
            self._keep(role, role, visit(Client(), "/accounts/sign-up/").press("Sign up", **form))

    def enrol_class(self):
        rows = [
            f"{name.title()},{surname},{address(name)},{number(name)},{GROUPS.get(name, '')}"
            for name, surname in SURNAMES.items()
        ]
        text = "\n".join(["First name,Last name,Email,Student number,Group", *rows])
        Page(self.staff.post("/instructor/people/import/", {"text": text})).press(r"Import \d")
        links = self.staff.get("/instructor/people/invitations.csv").getvalue().decode("utf-8-sig")
        for row in csv.DictReader(io.StringIO(links)):
            name = row["email"].partition(".")[0]
            form = {"username": username(name), "password": PASSWORD}
            self._keep(name, username(name), visit(Client(), row["link"]).press("Sign up", **form))

    def submit_code(self):
        self.clients["stranger"].post("/my-team/found/", {"name": "Outsiders"})
        for name in (*GROUPS, "stranger"):
            if client := self.clients.get(name):
                file = SimpleUploadedFile("myTeam.py", _code(name))
                client.post("/my-team/upload/", {"file": file, "consent": "on"})
        download = io.BytesIO()
        with zipfile.ZipFile(download, "w") as archive:
            for at, name in enumerate(("cai", "dee")):
                folder = f"{name.title()} {SURNAMES[name]}_{501 + at}_assignsubmission_file"
                archive.writestr(f"{folder}/myTeam.py", _code(name))
        file = SimpleUploadedFile("submissions.zip", download.getvalue())
        Page(self.staff.post("/instructor/import/", {"file": file}, follow=True)).press(
            r"Import \d"
        )
        Agent.objects.update(state="ready")
        Check.objects.update(state="done")

    def play_graded_tournament(self):
        self._create("round-robin", "Contest")
        self._api("/tournaments/contest/extensions", team="alder", hours=1, reason=EXTRA_TIME)
        self._api("/tournaments/contest/extensions", team="birch", hours=1, reason=EXTRA_TIME)
        self._play()

    def release_grades(self):
        cai, dee = (self._team_of(name) for name in ("cai", "dee"))
        sanction = {"team": dee.slug, "state": "disqualified", "reason": SANCTION}
        self._api("/tournaments/contest/removals", **sanction)
        match = self._job_of(self._team_of("ben"), cai).matches.first()
        ruling = {"ruling": "draw", "reason": RULING, "publish": ""}
        self.staff.post(f"{match.get_absolute_url()}ruling/", ruling)
        grading = Grading.objects.get()
        for name, comment in (("cai", COMMENT), ("ada", OWN_COMMENT)):
            person = Enrolment.objects.get(email=address(name))
            self._catch_up()
            page = visit(self.staff, f"/gradings/{grading.pk}/students/{person.pk}/")
            page.press("Save", value="55", comment=comment)
        self._catch_up()
        visit(self.staff, "/tournaments/contest/release/").press("Release")
        visit(self.clients["cai"], match.get_absolute_url()).press("(?i)dispute", reason=DISPUTE)

    def play_hidden_final(self):
        """The volunteer and Ada each compute every pairing of the final."""
        self._create("final", "Final")
        self._play()
        jobs = Job.objects.filter(tournament__slug="final")
        assert jobs
        for user in User.objects.filter(username__in=("volunteer", username("ada"))):
            admit(user=user, actor=self.teacher, course=FIRST)
            host = make_host(user)
            for job in jobs:
                make_returned_result(self._workunit(job), host)

    def delete_account(self):
        visit(self.clients["dee"], "/accounts/delete/").press("Delete", proof=PASSWORD)

    def _workunit(self, job):
        known = Workunit.objects.filter(key=job.task_key).first()
        return known or make_workunit(job, batch="final", label=job.key)

    def _keep(self, role, name, page):
        """Keep a new user's browser. It also sends a token, which only the API reads."""
        token = token_for(User.objects.get(username=name), "read", "submit")
        page.client.defaults["HTTP_AUTHORIZATION"] = f"Bearer {token}"
        self.clients[role] = page.client

    def _create(self, preset, name):
        closes = timezone.localtime() + timedelta(hours=1)
        page = visit(self.staff, f"/tournaments/new/?preset={preset}")
        page.press("Create", name=name, length=24, submissions_close_at=f"{closes:%Y-%m-%dT%H:%M}")
        assert Tournament.objects.filter(name=name).exists()

    def _play(self):
        for _ in range(2):  # the deadline, and the end of the extra time
            self._clock.shift(timedelta(hours=1, minutes=15))
            tick()
            play_to_completion()
        assert not Tournament.objects.exclude(state="finished").exists()

    def _api(self, path, **body):
        response = api_client(self.teacher).post(API + path, body, content_type="application/json")
        assert response.status_code < 300, response.text

    def _team_of(self, name):
        return Team.objects.get(members__enrolments__email=address(name))

    def _job_of(self, *teams):
        return Job.objects.get(first__team__in=teams, second__team__in=teams)

    def _catch_up(self):
        update_ratings()
        for grading in Grading.objects.all():
            calculated.refresh(grading)
        for kind in work_queue.worker_kinds():
            if "mail" in kind.label:
                queued = kind.model._default_manager.filter(state=work.WorkState.QUEUED)
                for key in list(queued.values_list("pk", flat=True)):
                    work_queue.run(kind.name, key)
