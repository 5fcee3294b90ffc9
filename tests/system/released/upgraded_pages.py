"""Migrates a release's site, and fails if its pages differ once this version has stored its grades.

python -m tests.system.released.upgraded_pages ARCHIVE.tar.xz
"""

from __future__ import annotations

import difflib
import re
import sys
from pathlib import Path

import lxml.html
import time_machine
from django.apps import apps
from django.test import Client
from django.utils import timezone

from tests.system.released.comparison import HOST
from tests.system.released.open_release import unpacked, upgrade

_SHOWN = re.compile(r"[^<>]+(?=<)|counts-in")


def client_of(user):
    client = Client(headers=HOST)
    client.force_login(user)
    return client


def visits(grading):
    """Yield staff's and the students' pages that show a league's grades."""
    prefix, season = f"/courses/{grading.course.slug}", f"series/{grading.series_id}/season/"
    staff = grading.course.enrolments.filter(role="owner").first().user
    yield from ((staff, f"{prefix}/{one}") for one in (season, "instructor/gradebook/"))
    for grade in grading.grades.select_related("person__user", "entry__tournament"):
        own = [season, "my-team/", "my-team/grades/"]
        if entry := grade.entry:
            own.append(f"{season}{entry.tournament.night}/{entry.team_id}/")
            yield staff, f"{prefix}/{own[-1]}"
        yield from ((grade.person.user, f"{prefix}/{one}") for one in own)


def shown(user, url):
    page = client_of(user).get(url, follow=True)
    assert page.status_code < 500, url
    main = lxml.html.tostring(lxml.html.fromstring(page.text).find(".//main"), encoding="unicode")
    return [one.strip() for one in _SHOWN.findall(main) if one.strip()]


def store_again(grading):
    """Replace the grades as a release would, but keep the time, and send no notification."""
    from tournament.classroom.grades import calculated, services
    from tournament.classroom.grades.selectors import preview_of

    preview = preview_of(grading, calculated.refresh(grading))
    assert not preview.differs
    owner = grading.course.enrolments.filter(role="owner").first().user
    with time_machine.travel(grading.published_at, tick=False):
        services.publish(grading=grading, seen=preview.digest, actor=owner)


def differences():
    from tournament.classroom.grades import calculated
    from tournament.core.background import work_queue

    for grading in calculated.gradings_to_check():
        calculated.enqueue_if_outdated(grading)
    for row in apps.get_model("grades.Recalculation").objects.filter(state="queued"):
        work_queue.run(calculated.KIND, row.pk)
    leagues = apps.get_model("grades.Grading").objects.exclude(series=None)
    pages = {one for grading in leagues for one in visits(grading)}
    upgraded = {one: shown(*one) for one in pages}
    assert any("counts-in" in one for one in upgraded.values())
    for grading in leagues.exclude(published_at=None):
        store_again(grading)
    for page in pages:
        lines = difflib.unified_diff(upgraded[page], shown(*page), lineterm="", n=2)
        if changes := list(lines)[2:]:
            yield f"{page[0]} at {page[1]}: {changes}"


if __name__ == "__main__":
    with unpacked(Path(sys.argv[1])) as (folder, _):
        upgrade(folder)
        with time_machine.travel(timezone.now(), tick=False):
            sys.exit("\n".join(differences()) or 0)
