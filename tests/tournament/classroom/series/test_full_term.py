"""End-to-end test of a term: 62 scheduled tournaments with 60 teams, on a simulated clock."""

import re

import pytest

from pacman_engine.teams.upload.archive import find_team
from tests.tournament.classroom.grades.publishing import editor_inputs
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.classroom.rosters.import_helpers import import_roster, roster_entry, text_of
from tests.tournament.factories import add_agent
from tests.tournament.page_forms import save_course_settings
from tests.tournament.pipeline.real_tournament import run_master
from tests.tournament.simulated_term import (
    FORM,
    HOUR,
    notifications_of,
    play_quickly,
    play_to_completion,
    tick,
    utc,
)
from tournament.classroom.courses.lifecycle import archive, create_course
from tournament.classroom.courses.members import claim_roster_entry
from tournament.classroom.series.models import Series
from tournament.core.files import store
from tournament.domain.agents.models import Check
from tournament.domain.tournaments.models import Match

ROSTER = "Email,Login,Team\n" + "".join(f"s{n}@uni.example,s{n},T{n // 2:02}\n" for n in range(120))
NIGHTLY = FORM | {
    "system": "swiss",
    "field": "baselines",
    "weekdays": [1, 3, 6],
    "length": 100,
    "last_day": "2027-03-28",
    "without": "2026-12-22 to 2026-12-31",
}


@pytest.mark.long
@pytest.mark.django_db(transaction=True)
def test_a_full_term_runs_unattended(clock, course, ada, bob, eve, client_of, runtime_image):
    save_course_settings(client_of(ada), name="AI", time_zone="Berlin")
    import_roster(client_of(ada), ROSTER, invite="")
    claim_roster_entry(entry=roster_entry("s0"), user=bob)
    claim_roster_entry(entry=roster_entry("s2"), user=eve)
    teams, source = list(course.teams.all()), store.put(find_team("wanderer").to_zip())
    for team in teams:
        Check.objects.create(agent=add_agent(team, sha256=source), state="done")
    client_of(ada).post("/tournaments/new/", NIGHTLY)
    series = Series.objects.get()

    for number, day in enumerate(series.days, 1):
        clock.move_to(series.moment(day) + HOUR / 12)
        if number == 10:  # Bob submits five minutes late.
            Check.objects.create(agent=add_agent(teams[0], sha256=source), state="done")
        if number != 20:  # The server is down during the 20th scheduled tournament.
            play_to_completion(play_quickly)
        if number == 10:
            page = text_of(client_of(bob).get("/my-team/"))
            assert (
                "too late for Nightly, 15 Nov 2026. It will play in <strong>Nightly, 17"
                in " ".join(page.split())
            )
        if number == 30:
            client_of(ada).post(f"/people/{roster_entry('s2').pk}/team/", {"team": teams[59].pk})

    runs = list(series.nights.order_by("night"))
    assert [(one.state, one.jobs.count()) for one in runs] == [("finished", 30)] * 62
    clocks = [f"{one.submissions_close_at.astimezone(series.course.zone):%H %Z}" for one in runs]
    assert clocks == ["02 CEST", *["02 CET"] * 60, "03 CEST"]
    assert runs[19].started_at == runs[20].started_at
    assert [one.agent.version for one in teams[0].entries.order_by("pk")] == [1] * 10 + [2] * 52
    eves_teams = [one.team for one in eve.participations.order_by("pk")]
    assert eves_teams == [teams[1]] * 30 + [teams[59]] * 32
    assert (len(notifications_of(bob)), len(notifications_of(eve))) == (62, 63)  # eve was moved

    # Bob gets an extension for the last run. From this point on, the real master runs real agents.
    clock.move_to(utc("2027-03-28 12:00"), tick=True)
    staff, student, last = client_of(ada), client_of(bob), runs[-1].get_absolute_url()
    add_agent(teams[0], sha256=store.put(find_team("crasher").to_zip()))
    staff.post(f"{last}teams/", {"team": teams[0].pk, "reason": "ill"})
    run_master(workers=1)
    assert re.search(
        r"of 60\. The same error .* 3 matches .*crasher\.py line 23", notifications_of(bob)[61]
    )
    match = Match.objects.get(number=1)
    student.post(f"/matches/{match.pk}/contest/", {"reason": "It works at home"})
    run_master(workers=1)
    assert notifications_of(bob)[-1].endswith(
        f"with the same {match.moves} moves and the same error."
    )

    rule = {"name": "Midterm", "source": f"tournament-{runs[29].pk}"}
    rule |= editor_inputs(parts_of(participation=40, points=60))
    staff.post(f"{runs[29].get_absolute_url()}grades/", rule)
    grading = runs[29].gradings.get()
    page = staff.get(f"/gradings/{grading.pk}/publish/")
    staff.post(f"/gradings/{grading.pk}/publish/", {"seen": page.context["preview"].digest})
    assert grading.grades.count() == 120
    assert "Matches played by T01" in client_of(eve).get("/my-team/grades/").text
    assert "100.00 of 100" in student.get("/my-team/grades/").text

    archive(course=course)
    clock.move_to(utc("2027-10-01 12:00"))
    next_course = create_course(name="AI 2027", owner=ada, follows=series.course)
    client_of(ada).post("/courses/ai-2027/tournaments/new/", NIGHTLY | {"last_day": "2028-02-11"})
    tick()
    assert next_course.tournaments.get().submissions_close_at == utc("2027-10-03 00:00")
    assert course.tournaments.count() == 62
    assert "100.00 of 100" in client_of(bob).get("/my-team/grades/").text
