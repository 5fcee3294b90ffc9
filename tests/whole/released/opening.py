"""Opens the data of a release with this checkout and prints what is not as it was.

python -m tests.whole.released.opening tests/whole/released/0.1.0.tar.xz [--play]

The archive holds a site's VAR_DIR on SQLite and the same rows as a dump of MariaDB (which is taken
when DATABASE_URL names a MariaDB), what people had downloaded, a journal of results with its
program, a BOINC project in a folder, and `expected.json`. Exit code 0: all of it is there. With
`--play` a tournament that was stopped halfway is played to its end first, in the runtime image that
it began with: that must lie in IMAGES_DIR.
"""

from __future__ import annotations

import json
import logging
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

from pacman_engine.runtime import images_folder

PASSWORD = "correct horse battery"
HOST = {"host": "127.0.0.1:8000"}


def main(archive: str, play: str = "") -> int:
    with tempfile.TemporaryDirectory(prefix="released-") as name:
        folder = Path(name)
        subprocess.run(["tar", "-xf", archive, "--no-same-owner", "-C", folder], check=True)
        (folder / "site").chmod(0o700)
        os.environ["IMAGES_DIR"] = str(images_folder())
        os.environ.update(VAR_DIR=str(folder / "site"), SITE_URL="http://127.0.0.1:8000", TZ="UTC")
        if os.environ.get("DATABASE_URL"):
            load_dump(folder / "site.sql")
        run("manage.py", "migrate", "--no-input")
        differences = [*site(folder), *(ending(folder) if play else ())]
        if not os.environ.get("DATABASE_URL"):  # they have nothing to do with the site's database
            differences += files(folder)
    print(*differences or ["All of it is there."], sep="\n")
    return bool(differences)


def run(*words: str | Path) -> str:
    """The output of a Python command of this checkout; ends everything if it fails."""
    environment = {**os.environ, "PYTHONPATH": os.getcwd()}
    command = [sys.executable, *map(str, words)]
    done = subprocess.run(command, env=environment, capture_output=True, text=True)
    if done.returncode:
        raise SystemExit(f"{command}:\n{done.stdout}{done.stderr}")
    return done.stdout


def load_dump(path: Path) -> None:
    socket = parse_qs(urlsplit(os.environ["DATABASE_URL"]).query)["unix_socket"][0]
    client = ["mariadb", "--no-defaults", "-uroot", f"--socket={socket}", "contest"]
    subprocess.run(client, input=path.read_bytes(), check=True)


def site(folder: Path) -> Iterator[str]:
    """What differs in rows, values, pages and exports."""
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    import django
    from django.test import Client

    django.setup()
    logging.disable(logging.WARNING)  # refusals are expected
    expected = json.loads((folder / "expected.json").read_text("utf-8"))
    yield from rows(expected)
    yield from versions()
    yield from course()
    for user, addresses in expected["pages"].items():
        client = Client(headers=HOST)
        if user and not client.login(username=user, password=PASSWORD):
            yield f"{user} cannot sign in"
        for address, status in addresses.items():
            found = status_and_body(client, address)[0]
            yield from difference(f"{address} for {user or 'everybody'}", found, status)
    for file in sorted((folder / "exports").iterdir()):
        address = expected["exports"][file.name]
        data = status_and_body(Client(headers=HOST), address)[1]
        if file.suffix == ".csv":
            yield from table(address, data.decode(), file.read_text("utf-8"))
        else:
            yield from difference(address, json.loads(data), json.loads(file.read_bytes()))


def ending(folder: Path) -> Iterator[str]:
    """What differs in the tournament that was stopped halfway, once it has been played."""
    from tournament.tournaments.models import Match

    run("manage.py", "master", "--until-idle")
    matches = Match.objects.filter(job__tournament__name="Halbzeit").order_by("job", "number")
    expected = json.loads((folder / "expected.json").read_text("utf-8"))
    found = list(matches.values_list("digest", flat=True))
    yield from difference("the end of the tournament", found, expected["end"])


def status_and_body(client: Any, address: str) -> tuple[int, bytes]:
    answer = client.get(address)
    body = b"".join(answer.streaming_content) if answer.streaming else answer.content
    return answer.status_code, body


def rows(expected: dict[str, Any]) -> Iterator[str]:
    from django.apps import apps

    for label, count in expected["counts"].items():
        found = apps.get_model(label)._default_manager.count()
        yield from difference(f"rows of {label}", found, count)
    for label, values in expected["values"].items():
        model = apps.get_model(label)
        found = model._default_manager.order_by("pk").values_list(*values["fields"])
        plain = json.loads(json.dumps(list(found), default=str))
        yield from difference(f"values of {label}", plain, values["rows"])


def course() -> Iterator[str]:
    """All of it is one course, with everybody in it as what they were."""
    from tournament.accounts.models import User
    from tournament.courses.models import Course
    from tournament.standings.statistics import statistics
    from tournament.tournaments.models import Match
    from tournament.volunteers.models import Volunteer

    only = Course.objects.get()
    roles = {one.pk: "owner" if one.is_instructor else "student" for one in User.objects.all()}
    yield from difference("roles", dict(only.enrolments.values_list("user", "role")), roles)
    admitted = list(Volunteer.objects.filter(admitted=True))
    yield from difference("volunteers", list(Volunteer.objects.filter(courses=only)), admitted)
    matches = Match.objects.exclude(job__tournament__state="cancelled").count()
    yield from difference("statistics", statistics(course=only).total.matches, matches)


def versions() -> Iterator[str]:
    """Nobody had chosen a version: the newest ready one of each team plays."""
    from tournament.agents.models import Team
    from tournament.agents.selectors import latest_ready_agent, playing_agent

    for team in Team.objects.all():
        found, newest = playing_agent(team), latest_ready_agent(team)
        yield from difference(f"the version of {team} that plays", found, newest)


def table(address: str, new: str, old: str) -> Iterator[str]:
    """Columns may come on the right; none may change."""
    after, before = new.splitlines(), old.splitlines()
    yield from difference(f"{address}, lines", len(after), len(before))
    for there, here in zip(after, before, strict=False):
        yield from difference(address, there[: len(here)], here)


def difference(where: str, new: object, old: object) -> Iterator[str]:
    """Everything that was there is there; a document may have more keys."""
    if isinstance(old, dict) and isinstance(new, dict):
        for key, value in old.items():
            yield from difference(f"{where} {key}", new.get(key), value)
    elif isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for number, (there, here) in enumerate(zip(new, old, strict=True)):
            yield from difference(f"{where}[{number}]", there, here)
    elif new != old:
        yield f"{where}: {str(new)[:300]} instead of {str(old)[:300]}"


def files(folder: Path) -> Iterator[str]:
    """What differs in documents outside of a site."""
    replays = sorted((folder / "exports").glob("replay-*.json"))
    run("-m", "pacman_engine", "verify", *replays)
    run("-m", "pacman_engine", "gif", replays[0], folder / "film.gif")
    journal = folder / "results.journal"
    before = journal.read_bytes()
    told = run(folder / "programs.py", journal)
    yield from difference("results in the journal", told, (folder / "results.txt").read_text())
    yield from difference("tasks computed again", journal.read_bytes()[len(before) :], b"")
    told = run("-m", "pymw_bridge.boinc", "status", "--dir", folder / "project")
    yield from difference("the BOINC project", told, (folder / "project.txt").read_text())


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
