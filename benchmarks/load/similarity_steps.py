"""The steps of the `similarity` benchmark, each run as a script against the same site."""

from __future__ import annotations

import ast
import io
import json
import os
import resource
import sys
import sysconfig
import time
import tokenize
import zipfile
from collections.abc import Callable, Iterator
from itertools import islice
from pathlib import Path

import django
from django.conf import settings
from django.test import Client

from pacman_engine.cli.local.new import starter
from tournament.classroom.similarity.fingerprints import fingerprints_of

TEAMS, REFERENCES, CHARACTERS = 200, 1000, 25_000
MIN_FINGERPRINTS = 600  # Generated code repeats itself, and has far fewer.
PAGE = "/tournaments/cup/similar/"
Step = Callable[[], object]


def _own_code() -> Iterator[str]:
    """Yield programs that are made of the installed packages' functions and classes."""
    parts, names = list[str](), set[str]()
    for path in sorted(Path(sysconfig.get_path("purelib")).rglob("*.py")):
        try:
            nodes = ast.parse(path.read_bytes()).body
        except SyntaxError:
            continue
        for node in (one for one in nodes if isinstance(one, ast.FunctionDef | ast.ClassDef)):
            # Packages bundle copies of each other, which the comparison would rightly find.
            if node.name not in names and len(text := ast.unparse(node)) < CHARACTERS / 2:
                names.add(node.name)
                parts.append(text)
            if sum(map(len, parts)) > CHARACTERS:
                program, parts = "\n\n".join(parts), []
                if len(fingerprints_of({"": program})) > MIN_FINGERPRINTS:
                    yield program


def prepare() -> Step:
    from tournament.domain.accounts.models import User
    from tournament.domain.agents.models import Team
    from tournament.domain.courses.models import FIRST, Enrolment
    from tournament.domain.tournaments.models import Entry, Tournament
    from tournament.pipeline.submissions.uploads import upload

    own = list(islice(_own_code(), TEAMS + REFERENCES))
    assert len(own) == TEAMS + REFERENCES, len(own)
    # Neighbours often come from one package, so the teams are spread over all of them.
    teams = own[:: len(own) // TEAMS]
    references = [one for one in own if one not in teams]
    teams[0] = "\n\n".join(map(ast.unparse, reversed(ast.parse(references[500]).body)))
    owner = User.objects.create(username="owner", role="instructor")
    Enrolment.objects.create(course_id=FIRST, user=owner, role="instructor")
    cup = Tournament.objects.create(name="Cup", slug="cup", layouts=["meadow"], backend="wasm")
    for number, code in enumerate(teams, 1):
        team = Team.objects.create(name=f"Team {number}", slug=f"team-{number}")
        data = f"{starter('classic')}\n{code}".encode()
        agent = upload(team=team, user=owner, filename="myTeam.py", data=data)
        Entry.objects.create(tournament=cup, team=team, agent=agent, number=number)
    with zipfile.ZipFile(Path(settings.VAR, "web.zip"), "w", zipfile.ZIP_DEFLATED) as archive:
        for number, code in enumerate(references):
            archive.writestr(f"repo{number}/myTeam.py", f"{starter('classic')}\n{code}")
    texts = (io.StringIO(f"{starter('classic')}\n{code}") for code in own)
    return lambda: sum(1 for text in texts for _ in tokenize.generate_tokens(text.readline))


def _staff() -> Client:
    from tournament.domain.accounts.models import User

    client = Client(headers={"host": "localhost"})
    client.force_login(User.objects.get())
    client.get("/instructor/references/")
    return client


def upload() -> Step:
    client = _staff()

    def post() -> None:
        with Path(settings.VAR, "web.zip").open("rb") as file:
            client.post("/instructor/references/", {"file": file})
        client.get(PAGE)

    return post


def compare() -> Step:
    from tournament.classroom.similarity.background import KIND
    from tournament.classroom.similarity.models import SimilarityCheck
    from tournament.core.background import work_queue

    return lambda: work_queue.run(KIND, SimilarityCheck.objects.get().pk)


def page() -> Step:
    from tournament.classroom.similarity.models import SimilarityCheck

    client, matches = (
        _staff(),
        SimilarityCheck.objects.values_list("result", flat=True)[0]["matches"],
    )

    def rank_of_copy() -> int:
        client.get(PAGE)
        client.get(f"{PAGE}{matches[0][0]}/{matches[0][1]}/")
        return [team for team, *_ in matches].index(1) + 1

    return rank_of_copy


def main(name: str) -> None:
    from tournament.core.background import wakeups

    wakeups.disable()
    step = {one.__name__: one for one in (prepare, upload, compare, page)}[name]()
    began, value = time.process_time(), step()
    memory = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1000
    print(json.dumps({"cpu": time.process_time() - began, "memory": memory, "value": value}))


if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    main(sys.argv[1])
