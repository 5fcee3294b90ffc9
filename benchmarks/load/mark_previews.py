"""The measurements of the `mark_import` benchmark, run as a script against an empty site."""

from __future__ import annotations

import io
import json
import os
from statistics import median
from typing import Any

import django
import xlsxwriter
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client

STUDENTS, TEAM_SIZE, REPEATS = 3000, 3, 3
URL = "/instructor/gradebook/columns/new/"


def main() -> None:
    from tournament.classroom.grades.models import Grading

    client = _instructor_of_new_course()
    rows = [
        (f"Given{at} Family{at}", f"s{at}@uni.example", at % 41 / 2, f"Comment number {at}")
        for at in range(STUDENTS)
    ]
    table = _csv([("Name", "Email", "Report", "Comment"), *rows])
    teams = [(f"Team {at}", at % 21) for at in range(STUDENTS // TEAM_SIZE)]
    costs = {
        "CSV with names and comments": _seconds(client, URL, table),
        "workbook with percentages": _seconds(client, URL, _workbook(rows)),
        "a row for each team": _seconds(client, URL, _csv([("Team", "Report"), *teams])),
    }
    _post(client, URL, _csv([(email, 7.25) for _, email, *_ in rows]))
    url = f"/gradings/{Grading.objects.get().pk}/column/"
    print(json.dumps(costs | {"replacing every grade": _seconds(client, url, table)}))


def _instructor_of_new_course() -> Client:
    from tournament.domain.accounts.models import User
    from tournament.domain.agents.models import Membership, Team
    from tournament.domain.courses.models import Course, CourseRole, Enrolment

    course, owner = Course.objects.get(), User.objects.create(username="owner", role="instructor")
    Enrolment.objects.update_or_create(
        course=course, user=owner, defaults={"role": CourseRole.OWNER}
    )
    users = User.objects.bulk_create(
        User(username=f"s{at}", email=f"s{at}@home.example") for at in range(STUDENTS)
    )
    Enrolment.objects.bulk_create(
        Enrolment(
            course=course,
            user=user,
            first_name=f"Given{at}",
            last_name=f"Family{at}",
            email=f"s{at}@uni.example",
            login=f"login{at}",
            number=str(4_100_000 + at),
        )
        for at, user in enumerate(users)
    )
    teams = Team.objects.bulk_create(
        Team(course=course, name=f"Team {at}", name_key=f"team {at}", slug=f"team-{at}")
        for at in range(STUDENTS // TEAM_SIZE)
    )
    Membership.objects.bulk_create(
        Membership(course=course, team=teams[at // TEAM_SIZE], user=user)
        for at, user in enumerate(users)
    )
    client = Client(headers={"host": "127.0.0.1"})
    client.force_login(owner)
    return client


def _csv(rows: list[Any]) -> bytes:
    return "".join(",".join(map(str, row)) + "\n" for row in rows).encode()


def _workbook(rows: list[Any]) -> bytes:
    data = io.BytesIO()
    with xlsxwriter.Workbook(data) as book:
        sheet, percent = book.add_worksheet(), book.add_format({"num_format": "0%"})
        sheet.write_row(0, 0, ["Name", "Email", "Comment", "Report"])
        for line, (name, email, marks, comment) in enumerate(rows, 1):
            sheet.write_row(line, 0, [name, email, comment])
            sheet.write(line, 3, marks / 20, percent)
    return data.getvalue()


def _post(client: Client, url: str, data: bytes, **fields: str) -> Any:
    file = SimpleUploadedFile("marks", data)
    return client.post(url, {"name": "Report", "maximum": 20, "file": file, **fields})


def _seconds(client: Client, url: str, data: bytes) -> float:
    times = []
    for _ in range(REPEATS):
        before = sum(os.times()[:4])
        page = _post(client, url, data, preview="on")
        times.append(sum(os.times()[:4]) - before)
        assert page.text.count('scope="row"') == STUDENTS, page.status_code
    return median(times)


if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    main()
