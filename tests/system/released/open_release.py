"""Loads the data of a release with the current code and prints every difference.

    python -m tests.system.released.open_release ARCHIVE [--quick | --from-backup] [--work | --play]
        [--repeat]

The archive contains a site's `VAR_DIR` on SQLite, the same rows as a MariaDB dump (used when
`DATABASE_URL` is set), downloaded exports, a PyMW journal with its program, a standalone BOINC
project, and `expected.json` with these keys:

    counts, values    number of rows and field values, by model
    pages             status code of each URL, by user
    exports, private  URL of each public and each staff-only export in the archive
    held              cookies, links and keys that users hold, with text that must (not) appear
    held_later        the same, once the queued work is done
    mazes             the rows of a generated maze, by its name
    image, end        runtime image and final digests of the interrupted tournament
    after, mails      rows and email recipients once the queued work is done
    tokens, api       API tokens by name, and requests with their responses
    login             a layout and the output of commands that use the saved login in `login/`
    backup            offset at which the runtime image was cut out of `backup-without-image`
    run               results of the interrupted `manage.py run` in `run/`, once it has been resumed
    run.marks         the rows of that run's `marks.csv`
    regrading         API requests that release grades again, which must change none
    nightly           the last good one of the nightly backups in `backups/`
    lti               the learning platform's state, its users' accounts, and a registration link
    lti_gradebook     the platform's grades once the queued transfers are done, in every section
    game              the libraries' URLs, and the URL and the game of `course/course.toml`
    folders           the files that are submitted from each folder in `students/`
    offline_match     a match with the game and the library that are saved in `login-library/`
    trained           the folder of a team that crashes unless its pickle loads

Older releases lack `private`, `held` and the keys from `after` on. The exit code is 0 if nothing
differs.
"""

from __future__ import annotations

import argparse
import gc
import html
import json
import logging
import lzma
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from typing import Any

import django
from django.apps import apps
from django.conf import settings
from django.db import connection
from django.shortcuts import resolve_url
from django.test import Client

from pacman_engine.runtime import images_folder
from tests.saved_databases import dump_tables, migrate_once, run_script, server_name
from tests.system.released.api_access import api_client, api_responses, saved_login
from tests.system.released.backup import backup_without_image
from tests.system.released.comparison import (
    HOST,
    applies_today,
    csv_difference,
    difference,
    row_differences,
    stored_rows,
)
from tests.system.released.course_game import course_file, default_games, libraries
from tests.system.released.dump import load_dump
from tests.system.released.nightly import nightly_backups
from tests.system.released.passwords import remember_password_hashes
from tests.system.released.private_reasons import as_text, for_outsiders, lost_reasons
from tests.system.released.unfinished_work import resume_everything, resume_work
from tournament.core.database import json_columns

PASSWORD = "correct horse battery"
_REMOVED_PAGE = re.compile(r"/series/\d+/(teams|results)/$|/instructor/(teams|grades)/$")
"""Pages that the releases had, and whose URLs were never stored or sent out."""


def main() -> int:
    parser = argparse.ArgumentParser()
    parser.add_argument("archive")
    parser.add_argument("--quick", action="store_true", help="skip pages, other files and LTI")
    parser.add_argument("--from-backup", action="store_true", help="restore it; skip the pages")
    parser.add_argument("--work", action="store_true", help="run the queued work")
    parser.add_argument("--play", action="store_true", help="also finish tournaments (old image)")
    parser.add_argument("--repeat", action="store_true", help="skip pages and other files")
    options = parser.parse_args()
    is_quick = options.quick or options.from_backup or options.repeat
    remember_password_hashes()
    with unpacked(Path(options.archive)) as (folder, expected):
        if options.from_backup:
            restore(folder, expected)
        else:
            upgrade(folder, saved_as=Path(options.archive).name)
        differences = list(site(folder, expected, with_pages=not is_quick))
        uses_sqlite = not os.environ.get("DATABASE_URL")
        if uses_sqlite and not options.repeat:  # It does not depend on the database.
            differences += saved_login(folder, expected)
        if "nightly" in expected and not is_quick:
            differences += nightly_backups(folder, expected["nightly"])
        resume = resume_everything if options.play else resume_work if options.work else None
        if "lti" in expected and not options.quick:
            differences += connected_site(expected, resume)
        elif resume:
            differences += resume(expected)
        for held in filter(applies_today, expected.get("held_later", []) if resume else []):
            differences += credential(held)
        differences += api_responses(expected, "regrading")
        if "game" in expected:  # comes after all comparisons of rows, because it adds a course
            differences += game(folder, expected)
        if uses_sqlite and not is_quick:
            differences += files(folder, expected)
    print(*differences or ["All of it is there."], sep="\n")
    return bool(differences)


@contextmanager
def unpacked(archive: Path) -> Iterator[tuple[Path, dict[str, Any]]]:
    """Yield a temporary folder with the archive's files, and the contents of `expected.json`."""
    with tempfile.TemporaryDirectory(prefix="released-") as name:
        data = lzma.decompress(archive.read_bytes())  # xz may not be installed
        subprocess.run(["tar", "-xf-", "--no-same-owner", "-C", name], input=data, check=True)
        yield Path(name), json.loads(Path(name, "expected.json").read_text("utf-8"))


def upgrade(folder: Path, saved_as: str = "") -> None:
    """Migrate the unpacked site and configure Django for it.

    Pass `saved_as` only if the site is as the release left it. The result is then kept for reuse.
    """
    var, on_server = folder / "site", bool(os.environ.get("DATABASE_URL"))
    var.chmod(0o700)
    _configure(var, images_folder())
    django.setup()

    def migrate() -> None:
        if on_server:
            load_dump(folder / "site.sql")
        run("manage.py", "migrate", "--no-input")

    def migrate_and_save(saved: Path) -> None:
        migrate()
        shutil.copytree(var, saved / "site")  # `migrate` also queues work there.
        if on_server:
            (saved / "tables.sql").write_bytes(dump_tables(connection))

    def load(saved: Path) -> None:
        shutil.rmtree(var)
        shutil.copytree(saved / "site", var)
        if on_server:
            run_script(connection, (saved / "tables.sql").read_bytes())

    if saved_as:
        migrate_once(f"{saved_as}-{server_name(connection)}", migrate_and_save, load)
    else:
        migrate()
    logging.disable(logging.WARNING)  # some requests are expected to be rejected


def restore(folder: Path, expected: dict[str, Any]) -> None:
    """Create the site from the release's backup alone, and configure Django for it."""
    shutil.rmtree(folder / "site")
    _configure(folder / "site", folder / "images")
    run("manage.py", "restore", backup_without_image(folder, expected["backup"]["image_at"]))
    django.setup()  # only now, because the settings read the restored secret key
    logging.disable(logging.WARNING)


def _configure(var: Path, images: Path) -> None:
    os.environ.update(VAR_DIR=str(var), IMAGES_DIR=str(images), SITE_URL="http://127.0.0.1:8000")
    os.environ.update(DJANGO_SETTINGS_MODULE="tournament.settings", TZ="UTC")
    os.environ.update(NUMPY="0", WHOLE_MATCHES="0")


def run(*words: str | Path) -> str:
    """Run Python on this checkout and return the output. Raise `SystemExit` if the
    command fails.
    """
    environment = {**os.environ, "PYTHONPATH": os.getcwd()}
    command = [sys.executable, *map(str, words)]
    done = subprocess.run(command, env=environment, capture_output=True, text=True)
    if done.returncode:
        raise SystemExit(f"{command}:\n{done.stdout}{done.stderr}")
    return done.stdout


def site(folder: Path, expected: dict[str, Any], *, with_pages: bool) -> Iterator[str]:
    """Yield a message for each row, page, export or credential that differs from what the release
    recorded.
    """
    yield from rows(expected)
    yield from difference("native JSON columns", json_columns.native_columns(), [])
    if "agents.Choice" not in expected["counts"]:
        yield from versions()
    if "courses.Course" not in expected["counts"]:
        yield from course()
    if "games.CourseGame" not in expected["counts"]:
        yield from default_games()
    if with_pages:
        yield from pages(expected)
    yield from exports(folder, expected)
    for held in filter(applies_today, expected.get("held", [])):
        yield from credential(held)
    yield from api_responses(expected)


def connected_site(
    expected: dict[str, Any], resume: Callable[[dict[str, Any]], Iterator[str]] | None
) -> Iterator[str]:
    """Serve the site's learning platform while its work is resumed and its users sign in."""
    from tests.system.released.learning_platform import launches, running_platform, sent_grades

    with running_platform(expected["lti"]["platform"]) as moodle:
        if resume:
            yield from resume(expected)
            yield from sent_grades(moodle, expected)
        yield from launches(moodle, expected["lti"])


def game(folder: Path, expected: dict[str, Any]) -> Iterator[str]:
    student, instructor = (api_client(expected["tokens"][name]) for name in ("ida", "ada"))
    yield from libraries(student, expected["game"]["libraries"])
    path = folder / "course" / "course.toml"
    yield from course_file(path, client_of("ada"), instructor, expected["game"])


def pages(expected: dict[str, Any]) -> Iterator[str]:
    """Yield a message for each URL with another status. A page may redirect to another page."""
    refusals = ("/", resolve_url(settings.LOGIN_URL))
    for user, urls in expected["pages"].items():
        for url, status in urls.items():
            if _REMOVED_PAGE.search(url):
                continue
            found = client_of(user).get(url, follow=status == 200)
            found.close()
            where = f"{url} for {user or 'everybody'}"
            yield from difference(where, found.status_code, status)
            if getattr(found, "redirect_chain", None) and found.wsgi_request.path in refusals:
                yield f"{where} leads to {found.wsgi_request.path}"


@cache
def client_of(user: str) -> Client:
    """Return a signed-in client, or an anonymous client for an empty username."""
    client = Client(headers=HOST)
    if user and not client.login(username=user, password=PASSWORD):
        raise SystemExit(f"{user} cannot sign in")
    return client


def rows(expected: dict[str, Any]) -> Iterator[str]:
    for label, count in expected["counts"].items():
        found = apps.get_model(label)._base_manager.count()
        yield from difference(f"rows of {label}", found, count)
    for label, values in expected["values"].items():
        yield from row_differences(label, values)
    if "parts" in (gradings := expected["values"].get("grades.Grading", {})).get("fields", ()):
        at = gradings["fields"].index("parts")
        for old, (new,) in zip(
            gradings["rows"], stored_rows("grades.Grading", ["parts"]), strict=True
        ):
            kept = [part for part in new or () if "is_converted" not in part]
            yield from difference("the parts of a scheme", kept, old[at] or [])


def exports(folder: Path, expected: dict[str, Any]) -> Iterator[str]:
    public = {f"exports/{name}": ("", url) for name, url in expected["exports"].items()}
    for name, (user, url) in (public | expected.get("private", {})).items():
        new, old = client_of(user).get(url).getvalue(), _text((folder / name).read_bytes(), name)
        if not user and for_outsiders(old) != old:
            yield from lost_reasons(url, _text(client_of("ada").get(url).getvalue(), name), old)
            old = for_outsiders(old)
        if name.endswith(".csv"):
            yield from csv_difference(url, new, old.encode())
        else:
            yield from difference(url, json.loads(new), json.loads(old))


def _text(export: bytes, name: str) -> str:
    return export.decode() if name.endswith(".csv") else as_text(json.loads(export))


def credential(held: dict[str, Any]) -> Iterator[str]:
    """Yield a message for each way in which a stored cookie, link or key gives different access."""
    if held["what"] == "the reason of a ruling" and "user" not in held:
        yield from credential(held | {"user": "", "has": [], "lacks": held["has"]})
        held = held | {"user": "ada"}
    if held["what"] == "the reason of extra time in a league":  # Its tab was removed.
        course = apps.get_model("series.Series").objects.get(pk=2).course
        held = held | {"address": f"{course.get_absolute_url()}instructor/?show=extended"}
    client = client_of(held["user"]) if "user" in held else Client(headers=HOST)
    client.cookies.load(held.get("cookies", {}))
    if "post" in held:
        response = client.post(held["address"], held["post"], content_type="text/xml")
    else:
        response = client.get(held["address"], follow=True)
    text = html.unescape(response.getvalue().decode())
    yield from difference(held["what"], response.status_code, 200)
    yield from (f"{held['what']} lacks {one}" for one in held.get("has", []) if one not in text)
    yield from (f"{held['what']} shows {one}" for one in held.get("lacks", []) if one in text)


def course() -> Iterator[str]:
    """Yield a message for each problem in migrated data from a release that had no courses.

    The data must become a single course in which users keep their roles.
    """
    from tests.tournament.queries import matches_in_statistics
    from tournament.domain.accounts.models import User
    from tournament.domain.courses.models import Course
    from tournament.domain.tournaments.models import Match
    from tournament.volunteers.models import Volunteer

    only = Course.objects.get()
    roles = {one.pk: "owner" if one.is_instructor else "student" for one in User.objects.all()}
    yield from difference("roles", dict(only.enrolments.values_list("user", "role")), roles)
    admitted = list(Volunteer.objects.filter(admitted=True))
    yield from difference("volunteers", list(Volunteer.objects.filter(courses=only)), admitted)
    played = Match.objects.exclude(job__tournament__state="cancelled")
    counted = played.filter(job__first__state="active", job__second__state="active")
    yield from difference("statistics", matches_in_statistics(only), counted.count())


def versions() -> Iterator[str]:
    """Yield a message for each team whose active submission is not its newest ready one.

    This applies to data from before teams could choose a submission.
    """
    from tournament.domain.agents.models import Team
    from tournament.domain.agents.selectors import latest_ready_agent, playing_agent

    for team in Team.objects.all():
        found, newest = playing_agent(team), latest_ready_agent(team)
        yield from difference(f"the version of {team} that plays", found, newest)


def files(folder: Path, expected: dict[str, Any]) -> Iterator[str]:
    """Yield a message for each problem with the release's other files: mazes, replays, course
    files, the PyMW journal and the standalone BOINC project.
    """
    if mazes := expected.get("mazes"):
        shown = run("-m", "pacman_engine", "layouts", *mazes)
        yield from (f"{name} is another maze" for name, rows in mazes.items() if rows not in shown)
    replays = sorted((folder / "exports").glob("replay-*.json"))
    run("-m", "pacman_engine", "verify", *replays, *folder.glob("rules/*.json"))
    run("-m", "pacman_engine", "gif", replays[0], folder / "film.gif")
    for path in folder.glob("course/*.toml"):
        run("manage.py", "run", folder / "course" / "teams", "--config", path, "--dry-run")
    journal = folder / "results.journal"
    before = journal.read_bytes()
    output = run(folder / "programs.py", journal)
    yield from difference("results in the journal", output, (folder / "results.txt").read_text())
    yield from difference("tasks computed again", journal.read_bytes()[len(before) :], b"")
    output = run("-m", "pymw_bridge.boinc", "status", "--dir", folder / "project")
    yield from difference("the BOINC project", output, (folder / "project.txt").read_text())


if __name__ == "__main__":
    gc.set_threshold(20_000)
    sys.exit(main())
