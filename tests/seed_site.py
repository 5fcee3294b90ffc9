"""Commands that fill a running test site with data, using the same services as the views.

    python -m tests.seed_site people
    python -m tests.seed_site teams (USER NAME TEAM)...
    python -m tests.seed_site upload USER TEAM
    python -m tests.seed_site start NAME LENGTH [WHO [ROUNDS [BACKEND]]]
    python -m tests.seed_site add-grading NAME
    python -m tests.seed_site remove-grading NAME

- `people` opens the course, and creates the users ada (an instructor), bob, eve and kim, all with
  `PASSWORD`.
- `teams` creates the team NAME for USER and uploads TEAM, a sample team or a folder. With the
  prefix `slow-`, the sample takes seconds to play. The prefix `pensive-` gives a shorter delay.
- `upload` uploads TEAM as a new submission of USER's team.
- `start` starts a tournament between all submissions that are ready. WHO selects where it is
  computed: `server`, `trusted`, `volunteers` or `deadline`.
- `add-grading` creates an unpublished grading for the tournament NAME, with a weight of 100.
  `remove-grading` deletes it.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Callable

import django
from django.db import transaction

PASSWORD = "correct horse battery"
SLOW_MOVES = {"slow": 4, "pensive": 2}  # slow moves per team and match
SLOW_TEAM = """\
import time

import {name}

slow_moves = {moves}


def createTeam(firstIndex, secondIndex, isRed):
    agents = {name}.createTeam(firstIndex, secondIndex, isRed)
    for agent in agents:
        agent.chooseAction = slowed(agent.chooseAction)
    return agents


def slowed(choose):
    def choose_late(gameState):
        global slow_moves
        began = time.time()
        while slow_moves > 0 and time.time() - began < 0.3:
            sum(range(10_000))
        slow_moves -= 1
        return choose(gameState)

    return choose_late
"""


def open_course() -> None:
    """Let anyone see the site's course, and enrol each user who is created from now on."""
    from tournament.classroom.courses.access import Access
    from tournament.domain.courses.models import Course

    Course.objects.update(**Access.OPEN.course_fields())


def people() -> None:
    from django.contrib.auth.hashers import PBKDF2PasswordHasher

    from tournament.classroom import accounts

    PBKDF2PasswordHasher.iterations = 1  # real hashing takes seconds; these are test passwords
    open_course()
    for name in ("ada", "bob", "eve", "kim"):
        accounts.sign_up(username=name, email=f"{name}@uni.example", password=PASSWORD)
    accounts.make_instructor(name="ada")


def teams(*arguments: str) -> None:
    for index in range(0, len(arguments), 3):
        team(*arguments[index : index + 3])


def team(user: str, name: str, sample: str) -> None:
    from tournament.classroom.teams import membership, ranking
    from tournament.domain.accounts.models import User
    from tournament.domain.courses.models import FIRST

    member = User.objects.get(username=user)
    created = membership.create_team(user=member, name=name, course=FIRST)
    if member.is_instructor:
        ranking.set_ranking(team=created, ranks=True, by=member)
    upload(user, sample)


def upload(user: str, sample: str) -> None:
    from tournament.domain.agents.models import Membership
    from tournament.pipeline.submissions import uploads

    member = Membership.objects.get(user__username=user)
    filename = f"{os.path.basename(sample)}.zip"
    uploads.upload(team=member.team, user=member.user, filename=filename, data=archive(sample))


def archive(sample: str) -> bytes:
    from pacman_engine.teams.upload.archive import TeamArchive, find_team

    pace, _, name = sample.rpartition("-")
    if pace not in SLOW_MOVES:
        return find_team(sample).to_zip()
    inner = find_team(name)
    files = {
        "myTeam.py": SLOW_TEAM.format(name=name, moves=SLOW_MOVES[pace]).encode(),
        f"{name}.py": inner.files[inner.main],
    }
    return TeamArchive(files, "myTeam.py").to_zip()


def start(
    name: str, length: str, computed_by: str = "deadline", rounds: str = "1", backend: str = ""
) -> None:
    from pacman_engine.layout import layout_names
    from tournament.domain.accounts.models import User
    from tournament.domain.courses.models import FIRST
    from tournament.pipeline.planning.drafts import create_tournament
    from tournament.pipeline.planning.start import start_tournament

    ada = User.objects.get(username="ada")
    draft = create_tournament(
        name=name,
        actor=ada,
        layouts=layout_names()[:3],
        length=int(length),
        computed_by=computed_by,
        rounds=int(rounds),
        course=FIRST,
        **({"backend": backend} if backend else {}),
    )
    start_tournament(tournament=draft, actor=ada)


def add_grading(name: str) -> None:
    from tests.tournament.classroom.marks.schemes import parts_of
    from tournament.classroom.grades import calculated
    from tournament.classroom.grades.models import Grading
    from tournament.domain.tournaments.models import Tournament

    graded = Tournament.objects.get(name=name)
    grading = Grading.objects.create(
        course=graded.course, tournament=graded, name=name, parts=parts_of(points=100), weight=100
    )
    with transaction.atomic():
        calculated.refresh(grading)


def remove_grading(name: str) -> None:
    from tournament.classroom.grades.models import Grading

    Grading.objects.filter(name=name).delete()


if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    commands: dict[str, Callable[..., None]] = {
        "people": people,
        "teams": teams,
        "upload": upload,
        "start": start,
        "add-grading": add_grading,
        "remove-grading": remove_grading,
    }
    commands[sys.argv[1]](*sys.argv[2:])
