"""The course that uses the campaign's site, and the audit of what the site has stored for it."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Iterator
from itertools import count

import requests
from django.db import transaction
from django.db.models import Count, F
from django.utils import timezone

from pacman_engine.teams.upload.archive import TeamArchive, builtin_team
from pymw_bridge.boinc.states import ServerState
from tests import seed_site
from tests.system.volunteers import play_locally
from tests.tournament.classroom.marks.schemes import parts_of
from tournament.classroom.grades import calculated
from tournament.classroom.grades.calculation import calculate_grades
from tournament.classroom.grades.models import Grading
from tournament.core.background import work, work_queue
from tournament.core.files import store
from tournament.domain.agents.models import Agent, Check, Team, Trial
from tournament.domain.courses.models import FIRST
from tournament.domain.games.models import CourseGame
from tournament.domain.tournaments.models import HIDDEN, Failure, Job, Match, Tournament
from tournament.domain.tournaments.states import JobState, TournamentState
from tournament.pipeline import controls
from tournament.pipeline.planning.drafts import create_tournament
from tournament.pipeline.planning.start import start_tournament
from tournament.pipeline.submissions.trials import is_superseded
from tournament.volunteers.models import Result

PLAYERS = {"ada": "baseline", "bob": "greedy", "eve": "homebound"}
UPLOADER = "kim"
LENGTH = 120  # moves, so that the trials keep up with the uploads
_UNFINISHED = (work.WorkState.QUEUED, work.WorkState.RUNNING)
TIMEOUT = 60


def _is_awaited(row: work.Work) -> bool:
    return not isinstance(row, Trial) or row.is_over or not is_superseded(row.agent)


class Course:
    """Three teams play tournaments. A fourth keeps uploading, which causes checks and trials."""

    def __init__(self, url: str) -> None:
        self._url, self._numbers = url, count(1)
        self.computed_by = "server"
        self._uploads: dict[str, bool | None] = {}
        self._browser = requests.Session()
        self._browser.trust_env = False
        CourseGame.objects.create(course_id=FIRST, length=LENGTH)
        for user, sample in {**PLAYERS, UPLOADER: "wanderer"}.items():
            seed_site.team(user, f"Team {user}", sample)
        self._browser.get(f"{url}/accounts/sign-in/", timeout=TIMEOUT)
        self._post("/accounts/sign-in/", {"username": UPLOADER, "password": seed_site.PASSWORD})

    def visit(self) -> requests.Response:
        return self._browser.get(f"{self._url}/my-team/", timeout=TIMEOUT)

    def upload(self) -> requests.Response:
        """Submit new code, and note whether the answer says that it was stored."""
        name, team = f"upload-{next(self._numbers)}.zip", builtin_team("wanderer")
        code = team.files[team.main] + f"\n# {name}\n".encode()
        file = (name, TeamArchive({"myTeam.py": code}, "myTeam.py").to_zip())
        self._uploads[name] = None
        answer = self._post("/my-team/upload/", {"consent": "on"}, {"file": file})
        if answer.status_code in (201, 422) or "was not stored" in answer.text:
            self._uploads[name] = answer.status_code == 201
        return answer

    def keep_playing(self) -> None:
        """Start a graded tournament unless one is still being played.

        A start that has met an error is repeated, or its draft would look like a stopped site.
        """
        unfinished = Tournament.objects.exclude(state=TournamentState.FINISHED).first()
        tournament = unfinished or self._graded_draft()
        if tournament.state == TournamentState.DRAFT:
            start_tournament(tournament=tournament, actor=None, wait=False)

    @transaction.atomic
    def _graded_draft(self) -> Tournament:
        name = f"Week {next(self._numbers)}"
        draft = create_tournament(
            name=name,
            actor=None,
            course=FIRST,
            teams=list(Team.objects.filter(name__in=[f"Team {user}" for user in PLAYERS])),
            layouts=["glowworm"],
            length=LENGTH,
            rounds=2,
            computed_by=self.computed_by,
        )
        Grading.objects.create(
            course_id=FIRST, tournament=draft, name=name, parts=parts_of(points=100)
        )
        return draft

    def schedule_release(self) -> None:
        latest = Tournament.objects.latest("pk")
        now = timezone.now()
        controls.set_visibility(tournament=latest, actor=None, shown_until=HIDDEN, public_at=now)

    @staticmethod
    def has_due_release() -> bool:
        return Tournament.objects.filter(public_at__isnull=False).exists()

    @staticmethod
    def played() -> int:
        return Job.objects.filter(state=JobState.DONE).count()

    @staticmethod
    def failed_attempts() -> int:
        return Failure.objects.count()

    @staticmethod
    def is_checking() -> bool:
        return Check.objects.filter(state__in=_UNFINISHED).exists()

    @staticmethod
    def is_playing() -> bool:
        return Tournament.objects.exclude(state=TournamentState.FINISHED).exists()

    @staticmethod
    def unfinished() -> list[str]:
        """Trials of replaced submissions come last, and hundreds of them would take an hour."""
        kinds = [
            kind.label
            for kind in work_queue.kinds()
            if any(map(_is_awaited, kind.model.objects.filter(state__in=_UNFINISHED)))
        ]
        graded = all(map(calculated.is_current, Grading.objects.all()))
        return [*kinds, *["tournaments"] * Course.is_playing(), *["grades"] * (not graded)]

    @staticmethod
    def open_work() -> Iterator[str]:
        for tournament in Tournament.objects.exclude(state=TournamentState.FINISHED):
            yield f"{tournament.name} is {tournament.state}"
            for job in tournament.jobs.exclude(state=JobState.DONE):
                yield f"Pairing {job.key} is {job.state}. {job.reason}"
        for result in Result.objects.exclude(server_state=ServerState.OVER):
            state = ServerState(result.server_state).name
            due = f", due in {result.deadline - time.time():.0f} s" if result.deadline else ""
            yield f"The BOINC result {result.name} is {state}{due}"

    @staticmethod
    def awaiting_a_person() -> Iterator[str]:
        for job in Job.objects.filter(state=JobState.UNDECIDED):
            yield f"Pairing {job.key} needs a decision: {job.reason}"
        for kind in work_queue.kinds():
            for row in kind.model.objects.filter(state=work.WorkState.FAILED):
                yield f"{kind.label} {row.pk} failed: {row.error}"

    def lost_or_doubled(self) -> list[str]:
        return [*self._wrong_uploads(), *self._wrong_results()]

    def _wrong_uploads(self) -> Iterator[str]:
        stored = Counter(Agent.objects.values_list("filename", flat=True))
        for name, was_stored in self._uploads.items():
            if stored[name] not in ((0, 1) if was_stored is None else (int(was_stored),)):
                yield f"{name} is stored {stored[name]} times, against the answer {was_stored}"
        for agent in Agent.objects.all():
            if agent.state != "ready" or not store.has(agent.sha256):
                yield f"{agent} is {agent.state}, or its file is missing"
        for trial in Trial.objects.all():
            seeds = [match["seed"] for match in trial.report["matches"]]
            if len(seeds) != len(set(seeds)) or (_is_awaited(trial) and not trial.level):
                yield f"Trial {trial.pk} has a match twice, or no level"

    @staticmethod
    def _wrong_results() -> Iterator[str]:
        for job in Job.objects.annotate(stored=Count("matches")).exclude(stored=3):
            yield f"Pairing {job.key} has {job.stored} matches"
        for sha256 in Match.objects.values_list("replay_sha256", flat=True):
            if not all(
                store.is_intact(sha256, file)
                for file in store.paths(sha256) or [store.root() / sha256]
            ):
                yield f"The replay {sha256} is missing or damaged"
        for column in Grading.objects.all():
            kept, fresh = (
                sorted((one.person_id, one.value) for one in grades)
                for grades in (calculated.stored(column), calculate_grades(column))
            )
            if kept != fresh or not kept:
                yield f"The grades of {column.name} are {kept}, and should be {fresh}"

    @staticmethod
    def differing_digests() -> Iterator[str]:
        """Play every job again while nothing fails."""
        matches = Match.objects.order_by("number").annotate(key=F("job__key"))
        for key, digests in play_locally.digests().items():
            if [match.evidence_digest for match in matches.filter(key=key)] != digests:
                yield f"Pairing {key} differs from a quiet run"

    def _post(
        self, path: str, fields: dict[str, str], files: dict[str, tuple[str, bytes]] | None = None
    ) -> requests.Response:
        headers = {"Accept": "application/json", "X-CSRFToken": self._browser.cookies["csrftoken"]}
        url = f"{self._url}{path}"
        return self._browser.post(url, fields, files=files, headers=headers, timeout=TIMEOUT)
