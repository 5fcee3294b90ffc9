"""Tests for deleting a tournament."""

from __future__ import annotations

import time

import pytest
from django.db import transaction
from icalendar import Calendar

from pymw_bridge.boinc.validation.daemon import Daemon
from tests.tournament.classroom.deletion.rows import all_rows, fill_tournament
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import add_gifs, make_played_tournament, make_tournament
from tests.tournament.pipeline.job_results import made_up_result
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.queries import referenced_files
from tests.tournament.simulated_term import (
    DAY,
    FORM,
    HOUR,
    make_baselines,
    play_to_completion,
    tick,
    update_ratings,
)
from tests.tournament.volunteers.boinc_factories import (
    make_host,
    make_returned_result,
    make_sent_result,
    make_workunit,
)
from tournament.classroom.courses.lifecycle import archive
from tournament.classroom.deletion import tables
from tournament.classroom.deletion.tournaments import delete_tournament
from tournament.classroom.grades.models import Grade, Grading
from tournament.core.database.locks import lock_rows
from tournament.core.errors import Refusal
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import FIRST
from tournament.domain.files.models import ReleasedFile
from tournament.domain.tournaments.models import Match, Tournament
from tournament.pipeline import controls
from tournament.pipeline.dispatch.claims import claim_jobs
from tournament.pipeline.dispatch.result_storage import Claim, assimilate
from tournament.pipeline.planning.drafts import create_tournament
from tournament.results.notices.models import Notice
from tournament.results.ratings.models import TeamRating, TournamentRating, VersionRating
from tournament.results.standings.models import SiteTotals, TeamTotals
from tournament.volunteers.boinc_store import DjangoStore
from tournament.volunteers.jobs.validator import MatchJudge
from tournament.volunteers.models import Host, Result
from tournament.volunteers.project import project_settings
from tournament.volunteers.states import Outcome, ServerState, ValidateState
from tournament.web.volunteers.queries.staff import workunits_of

pytestmark = pytest.mark.django_db


@pytest.fixture
def staff(ada, client_of):
    return client_of(ada)


def delete(client, tournament, name=None):
    typed = {"name": tournament.name if name is None else name}
    return client.post(f"{tournament.get_absolute_url()}delete/", typed)


def exists(tournament):
    return Tournament.objects.filter(pk=tournament.pk).exists()


def play(teams, name, **how):
    tournament = started_tournament(teams, name=name, secret="ab" * 32)
    play_to_completion(**how)
    update_ratings()
    return tournament


def comparable(value):
    if isinstance(value, list):
        return list(map(comparable, value))
    return round(value, 6) if isinstance(value, float) else value


def test_the_page_counts_what_is_deleted_and_its_downloads_work(staff):
    cup = make_played_tournament(4)
    add_gifs(cup)
    Match.objects.filter(number=3).update(replay_sha256="")
    page = staff.get(f"{cup.get_absolute_url()}delete/")
    assert list(page.context["contents"].values()) == [6, 18, 12, 6]
    assert page.request["PATH_INFO"] in staff.get(f"{cup.get_absolute_url()}settings/").text
    assert f"{cup.get_absolute_url()}standings.xlsx" in page.text
    assert exists(cup)


@pytest.mark.parametrize(
    ("typed", "is_deleted"),
    [(" CAFE\u0301\u00a0 cup１ ", True), ("Café cup 2", False), ("", False), ("\u200b", False)],  # noqa: RUF001
)
def test_the_name_must_be_typed(staff, typed, is_deleted):
    cup = make_tournament("Café cup 1", slug="cup")
    assert delete(staff, cup, typed).status_code == (302 if is_deleted else 422)
    assert exists(cup) != is_deleted


@pytest.mark.database
def test_only_the_rows_of_the_tournament_are_deleted(rivals, ada, bob, monkeypatch):
    monkeypatch.setattr(tables, "BATCH_SIZE", 4)
    teams = [*rivals, *make_baselines(1)]
    kept = play(teams, "Kept cup", crashes=rivals[:1])
    fill_tournament(kept.jobs.first(), bob)
    before = all_rows()
    needed = referenced_files()
    cup = play(teams, "Mistake", crashes=rivals[1:])
    added = referenced_files() - needed
    fill_tournament(cup.jobs.first(), bob)
    delete_tournament(tournament=cup, actor=ada)
    update_ratings()
    changed = {label for label, rows in all_rows().items() if rows != before[label]}
    records = {"agents.CourseEvent", "courses.DeletedTournament", "files.ReleasedFile"}
    assert changed == {*records, "ratings.Refresh"}
    assert added
    assert added <= set(ReleasedFile.objects.values_list("sha256", flat=True))


@pytest.mark.database
@pytest.mark.parametrize("position", [0, 1, 2])
def test_totals_and_ratings_equal_those_of_a_site_that_never_had_it(
    position, rivals, ada, anonymous, clock
):
    teams = [*rivals, *make_baselines(2)]

    def outcome(*, with_deleted):
        point = transaction.savepoint_create()
        for number in range(3):
            clock.shift(HOUR)
            if number != position:
                play(teams[: 3 + min(number, 1)], f"Cup {number}")
            elif with_deleted:
                deleted = play(teams, "Mistake", upset=True)
        if with_deleted:
            delete_tournament(tournament=deleted, actor=ada)
            update_ratings()
        found = [
            {name: comparable(value) for name, value in row.items() if not name.endswith("_at")}
            for model in (TeamTotals, SiteTotals, VersionRating, TeamRating)
            for row in model.objects.order_by("pk").values()
        ]
        found += [TournamentRating.objects.count(), anonymous.get("/leaderboard.csv").getvalue()]
        transaction.savepoint_rollback(point)
        return found

    assert outcome(with_deleted=True) == outcome(with_deleted=False)


def test_the_deletion_is_logged_and_its_urls_are_not_reused(course, staff, ada):
    cup = make_played_tournament(2)
    urls = [cup.get_absolute_url(), cup.jobs.get().get_absolute_url()]
    assert delete(staff, cup).status_code == 302
    event = course.events.get()
    assert (event.actor, cup.name in event.sentence) == (ada, True)
    assert cup.name in staff.get("/instructor/activity/").text
    create_tournament(name=cup.name, actor=ada, layouts=["one"], course=FIRST)
    assert [staff.get(url).status_code for url in urls] == [404, 404]
    with pytest.raises(Refusal):
        delete_tournament(tournament=cup, actor=ada)


@pytest.mark.parametrize("state", ["starting", "running", "paused"])
def test_a_tournament_in_progress_is_refused(staff, state):
    cup = make_tournament(state=state)
    make_workunit(batch=cup.slug)
    before = all_rows()
    response = delete(staff, cup)
    assert (response.status_code, len(response.context["obstacles"])) == (422, 1)
    assert all_rows() == before


def test_a_tournament_of_an_archived_course_is_refused(course, staff, ada):
    cup = make_tournament(state="finished")
    archive(course=course)
    delete(staff, cup)
    with pytest.raises(Refusal):
        delete_tournament(tournament=cup, actor=ada)
    assert exists(cup)


def test_a_graded_tournament_is_refused_until_no_grade_comes_from_it(course, staff, bob):
    cup = make_played_tournament(2)
    grading = Grading.objects.create(tournament=cup, name="Project", parts=parts_of(points=1))
    assert grading.get_absolute_url() in delete(staff, cup).text
    with transaction.atomic():
        person = lock(course).enrolments.get(user=bob)
        lock_rows(Tournament.objects.all())
        Grade.objects.create(
            grading=grading, person=person, entry=cup.entries.first(), value=1, most=1
        )
    Grading.objects.update(tournament=None)
    assert grading.get_absolute_url() in delete(staff, cup).text
    Grade.objects.update(entry=None)
    assert delete(staff, cup).status_code == 302


@pytest.fixture
def nightly(clock, rivals, staff):
    """Return the draft of the first run of a nightly series, on 24 October at 02:00."""
    staff.post("/tournaments/new/", FORM | {"last_day": "2026-11-30"})
    return Tournament.objects.get()


@pytest.mark.database
@pytest.mark.parametrize("has_override", [False, True])
@pytest.mark.parametrize("repeats", [False, True])
def test_an_unplayed_tournament_takes_only_an_empty_column_with_it(
    course, nightly, staff, bob, repeats, has_override
):
    source = {"series": nightly.series} if repeats else {"tournament": make_tournament()}
    column = Grading.objects.create(
        course=course, name="Project", parts=parts_of(points=10), **source
    )
    if has_override:
        person = course.enrolments.get(user=bob)
        staff.post(f"/gradings/{column.pk}/students/{person.pk}/", {"cell": "EX", "seen": ""})
        assert column.overrides.exists()
    (graded,) = source.values()
    if repeats:
        staff.post(f"{graded.get_absolute_url()}delete/")
    else:
        delete(staff, graded)
    assert type(graded).objects.filter(pk=graded.pk).exists() == has_override
    assert Grading.objects.exists() == has_override
    assert Tournament.objects.filter(pk=nightly.pk).exists() == (has_override or not repeats)


def test_a_repeating_tournament_with_results_is_kept_with_its_schedule(nightly, staff, clock):
    url = f"{nightly.series.get_absolute_url()}delete/"
    settings_url = f"{nightly.series.get_absolute_url()}settings/"
    assert url in staff.get(settings_url).text
    clock.shift(DAY)
    play_to_completion()
    assert url not in staff.get(settings_url).text
    staff.post(url)
    assert list(nightly.series.nights.order_by("night").values_list("state", flat=True)) == [
        "finished",
        "draft",
    ]


def test_runs_that_a_scheme_uses_are_refused(course, nightly, staff, clock):
    for _ in range(3):
        clock.shift(DAY)
        play_to_completion()
    first, second, third, _draft = nightly.series.nights.order_by("night")
    Grading.objects.create(course=course, series=nightly.series, first_day=third.night)
    Grading.objects.create(tournament=third, parts=parts_of(baselines_beaten=1), nights=2)
    assert [delete(staff, run).status_code for run in (third, second, first)] == [422, 422, 302]


@pytest.mark.parametrize("is_played", [False, True])
def test_a_series_does_not_create_a_deleted_run_again(nightly, staff, clock, is_played):
    if is_played:
        clock.shift(15 * HOUR)
        play_to_completion()
    assert delete(staff, nightly).status_code == 302
    series = nightly.series
    series.refresh_from_db()
    events = Calendar.from_ical(staff.get("/calendar.ics").content).walk("VEVENT")
    assert min(event["dtstart"].dt for event in events) == nightly.submissions_close_at + DAY
    later = FORM | {"last_day": "2026-11-30", "at": "23:00", "first_day": nightly.night}
    form = staff.get(f"{series.get_absolute_url()}settings/").context["form"]
    later["without"] = form["without"].value()
    assert staff.post(f"{series.get_absolute_url()}edit/", later).status_code == 302
    tick()
    assert list(series.nights.values_list("night", flat=True)) == [nightly.night + DAY]


def test_notifications_about_its_deadline_and_extensions_are_deleted(
    nightly, staff, rivals, bob, clock
):
    bob.mails_deadlines = True
    bob.save()
    staff.post("/announcements/new/", {"title": "News", "text": "Text", "form_key": "0" * 32})
    others = set(Notice.objects.all())
    extension = {"team": rivals[1].pk, "until": "2026-10-28T18:00", "reason": "ill"}
    staff.post(f"{nightly.get_absolute_url()}teams/", extension)
    clock.shift(13 * HOUR)
    tick()
    assert others
    assert len(set(Notice.objects.all()) - others) == 2
    delete(staff, nightly)
    assert set(Notice.objects.all()) == others


def test_a_late_result_of_a_worker_is_ignored(rivals, ada):
    cup = started_tournament(rivals)
    [job] = claim_jobs(owner="here", limit=1)
    claim, result = Claim.of(job), made_up_result(job)
    controls.cancel(tournament=cup, actor=ada)
    delete_tournament(tournament=cup, actor=ada)
    assert not assimilate(claim=claim, result=result, seconds=1)


@pytest.mark.database
def test_a_late_result_of_a_volunteer_is_not_held_against_the_host(ada, bob, robotics, tmp_path):
    output = tmp_path / "output"
    output.touch()
    cup = make_played_tournament(2)
    workunit = make_workunit(cup.jobs.get(), batch=cup.slug, need_validate=True)
    first, waiting, late = (make_host(bob, name, credit=5.0) for name in "abc")
    make_returned_result(workunit, first)
    make_returned_result(workunit, waiting, ValidateState.INIT, digest="")
    out = make_sent_result(workunit, late)
    hosts = list(Host.objects.values())
    delete_tournament(tournament=cup, actor=ada)
    Result.objects.filter(pk=out.pk).update(
        server_state=ServerState.OVER, outcome=Outcome.SUCCESS, received=time.time()
    )
    daemon = Daemon(
        DjangoStore(), MatchJudge(None), project_settings(), outputs=lambda result: output
    )
    daemon.step(time.time())
    assert list(Host.objects.values()) == hosts
    states = workunit.results.order_by("pk").values_list("validate_state", flat=True)
    assert list(states) == [ValidateState.VALID, ValidateState.NO_CHECK, ValidateState.NO_CHECK]
    assert not workunits_of(robotics).exists()
