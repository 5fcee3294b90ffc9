"""Tests that grades stay right when they are released weekly, and people change or leave."""

from decimal import Decimal
from importlib import import_module

import pytest
from django.apps import apps
from django.db import transaction

from tests.tournament.built_once import built_once
from tests.tournament.classroom.grades.publishing import (
    override,
    page_of,
    preview,
    publish,
    release,
    remove_override,
    todo_items,
)
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import add_agent
from tests.tournament.pipeline.real_tournament import LAYOUTS, started_tournament
from tests.tournament.simulated_term import DAY, play_quickly, play_to_completion, utc
from tests.tournament.web.api.clients import API, api_client
from tests.tournament.web.api.test_tournament_management import post
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.classroom.courses import members
from tournament.classroom.grades import calculated, override_services, released, selectors
from tournament.classroom.grades.comparison.causes import cause_of
from tournament.classroom.grades.explanations import Explanation, Kind
from tournament.classroom.grades.gradebook.exports import table_rows, total_source
from tournament.classroom.grades.manual import services as manual
from tournament.classroom.grades.models import Grade, Grading, OverrideMember
from tournament.classroom.grades.platform_export.export import grading_source
from tournament.classroom.people import merge_plan, merging
from tournament.classroom.privacy.deletion import delete_person
from tournament.classroom.series import removals
from tournament.classroom.series import services as schedule
from tournament.classroom.teams import assignment
from tournament.domain.agents.models import Membership
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Enrolment
from tournament.pipeline import entry_controls
from tournament.pipeline.planning import extensions

IMPORT = "/instructor/people/import/"
DAYS = ["2026-11-05", "2026-11-12", "2026-11-19"]
MIGRATION = import_module("tournament.classroom.grades.migrations.0008_recorded_facts")


@pytest.fixture
def staff(clock, client_of, ada):
    return client_of(ada)


@pytest.fixture
def league(staff, course, rivals):
    """The average of three runs. A win is worth 100 and a loss 40."""
    pattern = {"layouts": LAYOUTS, "length": 24, "rounds": 1}
    series = schedule.create_series(
        course=course, name="League", at=utc("2026-11-05 12:00").time(), also=DAYS, pattern=pattern
    )
    rules = {"parts": parts_of(participation=40, points=60), "best_runs": 3, "weight": 1}
    return Grading.objects.create(course=course, series=series, name="League", **rules)


@pytest.fixture
def play(clock, ada, staff):
    def play(week, *, upset=False):
        clock.move_to(utc(f"{DAYS[week]} 18:00"), tick=False)
        staff.force_login(ada)
        play_to_completion(upset=upset)

    return play


@pytest.fixture
def report(staff, course, ada):
    return manual.create(course=course, name="Report", maximum=Decimal(20), actor=ada)


@pytest.fixture
@built_once
def marked(report, staff, clock, bobs_team, eves_team, vic):
    """The report, in which bob's team has 19, and the team of eve and vic has 6."""
    move(vic, eves_team)
    override(staff, report, bobs_team, 19)
    override(staff, report, eves_team, 6)
    assert publish(staff, report) == {"bob": 19, "eve": 6, "vic": 6}
    clock.shift(DAY)
    return report


@pytest.fixture
@built_once
def cup(staff, rivals):
    tournament = started_tournament(rivals)
    play_to_completion(play_quickly)
    return Grading.objects.create(
        tournament=tournament, name="Cup", parts=parts_of(participation=100), weight=1
    )


def move(user, team):
    assignment.move(course=user.enrolments.get().course, user=user, to=team)


def exported(course, name):
    return next(row for row in table_rows(course) if row["full_name"] == name)


def roster(staff, *names, **fields):
    lines = "".join(f"\n{name} Alt,{name.lower()}@alt.example" for name in names)
    page = staff.post(IMPORT, {"text": f"Name,Email{lines}"})
    form = page.context["form"].data.dict() | fields
    staff.post(IMPORT, form | {"import": page.context["plan"].digest})
    return list(
        Enrolment.objects.filter(email__endswith="@alt.example", has_left=False).order_by("pk")
    )


def type_in(column, person, text, actor):
    override_services.enter(grading=column, person=person, text=text, seen="", actor=actor)


def disqualify(column, team):
    entry = team.entries.get(tournament=column.tournament)
    entry_controls.remove_entry(entry=entry, state="disqualified", reason="", actor=None)
    return entry


def test_a_provisional_grade_follows_the_results_down_and_says_so(
    league, play, staff, ada, bob, course, client_of
):
    api, seen = api_client(ada), []
    for week in range(3):
        play(week, upset=week > 0)
        assert post(api, f"/gradings/{league.pk}/publish", confirm=True).status_code == 200
        (item,) = api_client(bob).get(f"{API}/courses/{course.slug}/my-grades").json()["items"]
        is_told = "provisional" in client_of(bob).get("/my-team/grades/").text
        is_sent = "provisional" in released.totals(course, missing_as_zero=False).grades[0].reason
        is_exported = bool(exported(course, "bob")["provisional"])
        assert item["grade"]["is_provisional"] == is_told == is_sent == is_exported == (week < 2)
        seen.append(item["grade"]["value"])
    assert seen == [100, 70, 60]
    Grading.objects.update(parts=parts_of(participation=10, points=90))
    assert publish(staff, league)["bob"] == 60
    assert publish(staff, league, lower="all")["bob"] == 40


def test_the_gradebook_shows_that_a_provisional_grade_will_go_down(league, play, staff):
    play(0)
    publish(staff, league)
    play(1, upset=True)
    assert [str(row.person) for row in preview(staff, league).lowered] == ["bob"]
    assert "100.00 →</span> 70.00" in staff.get("/instructor/gradebook/").text


@pytest.mark.parametrize("ending", ["schedule ends", "last graded day"])
def test_a_grade_is_final_once_no_graded_run_is_left(league, play, staff, course, ending):
    play(0)
    publish(staff, league)
    assert todo_items(course) == []
    if ending == "schedule ends":
        schedule.end(series=league.series)
    else:
        Grading.objects.update(last_day="2026-11-06")
    calculated.refresh(league)
    assert todo_items(course)
    assert publish(staff, league) == {"bob": 100, "eve": 40}
    assert not league.grades.filter(is_provisional=True)


def test_a_grade_stays_provisional_while_extra_time_is_open(league, play, staff, rivals, ada):
    Grading.objects.update(last_day="2026-11-06")
    play(0)
    run = league.series.nights.get(night=DAYS[0])
    extensions.extend(tournament=run, team=rivals[1], hours=48, reason="Ill", actor=ada)
    assert all(one.is_provisional for one in preview(staff, league).grades)


@pytest.mark.database
def test_a_mark_stays_with_the_members_who_got_it(marked, staff, vic, eve, bobs_team, ada, course):
    move(vic, bobs_team)
    members.remove(person=eve.enrolments.get(), by=ada)
    assert not preview(staff, marked).differs
    override(staff, marked, bobs_team, 18)
    assert publish(staff, marked) == {"bob": 18, "eve": 6, "vic": 6}
    assert "vic" in staff.get(page_of(marked, bobs_team)).context["recipients"]
    assert selectors.preview_for(marked, vic.enrolments.get()).grades[0].value == 6


def test_a_student_who_moves_before_the_next_team_is_marked_keeps_the_first_mark(
    marked, staff, vic, bobs_team
):
    remove_override(staff, marked, bobs_team)
    move(vic, bobs_team)
    override(staff, marked, bobs_team, 17)
    assert publish(staff, marked) == {"bob": 17, "eve": 6, "vic": 6}


def test_a_mark_that_nobody_would_get_is_refused(report, staff, make_team):
    assert override(staff, report, make_team("Empty"), 10).status_code == 422
    assert not report.overrides.exists()


def test_a_teams_override_in_a_league_stays_with_those_who_played(league, play, staff, rivals, vic):
    move(vic, rivals[1])
    play(0)
    override(staff, league, rivals[1], -10, kind="adjust")
    override(staff, league, rivals[0], -1, kind="adjust")
    move(vic, rivals[0])
    play(1)
    calculated.refresh(league)
    staff.post(
        f"/gradings/{league.pk}/publish/", form_with(staff.get(page_of(league, rivals[1])), "only")
    )
    assert {str(one.person): one.value for one in league.grades.all()} == {"eve": 30, "vic": 60}


def test_a_merge_asks_which_teams_mark_counts(marked, staff, bob, vic, ada):
    pair = {"kept": bob.enrolments.get(), "duplicate": vic.enrolments.get()}
    plan = merge_plan.plan_merge(**pair)
    answers = dict.fromkeys((one.key for one in plan.questions), "duplicate")
    merging.merge(**pair, answers=answers, seen=plan.digest, actor=ada)
    assert publish(staff, marked) == {"bob": 6, "eve": 6}


def test_deleting_a_teams_last_member_leaves_a_former_member_the_mark(marked, staff, eve, vic):
    move(vic, None)
    delete_person(user=eve)
    assert publish(staff, marked, lower="all") == {"bob": 19, "vic": 6}


@pytest.mark.database
@pytest.mark.parametrize("by_import", [False, True])
def test_removal_keeps_whoever_has_a_record(report, staff, ada, course, make_team, by_import):
    marked, excused, in_team, with_time, blank = people = roster(staff, "A", "B", "C", "D", "E")
    type_in(report, marked, "18", ada)
    type_in(report, excused, "EX", ada)
    move(in_team.user, team := make_team("Owls"))
    override(staff, report, team, 12)
    with transaction.atomic():
        lock(course).accommodations.create(person=with_time, hours=5)
    if by_import:
        roster(staff, "Z", remove="on")
    for person in [] if by_import else people:
        staff.post(f"/people/{person.pk}/remove/")
    assert set(Enrolment.objects.filter(has_left=True)) == {*people} - {blank}
    assert not Enrolment.objects.filter(pk=blank.pk)
    assert roster(staff, "A", "B", "C")[:3] == people[:3]
    assert publish(staff, report) == {"A Alt": 18, "B Alt": 0, "C Alt": 12}


def test_claiming_a_roster_entry_keeps_the_accounts_released_marks(marked, staff, vic, course, ada):
    essay = manual.create(course=course, name="Essay", maximum=Decimal(20), actor=ada)
    (entry,) = roster(staff, "Vic")
    type_in(essay, entry, "3.25", ada)
    type_in(essay, vic.enrolments.get(), "15", ada)
    members.claim_roster_entry(entry=entry, user=vic)
    assert [one.value for one in selectors.own_grades(vic.pk, course)] == [6]
    assert not preview(staff, marked).differs
    assert publish(staff, essay) == {"Vic Alt": 15}
    assert course.events.filter(sentence__contains="3.25")


def test_a_typed_grade_survives_a_disqualification_only_with_warnings(
    cup, staff, eve, rivals, ada, course
):
    override(staff, cup, eve, 55)
    publish(staff, cup)
    number = rivals[1].entries.get().number
    url = f"/tournaments/{cup.tournament.slug}/entries/{number}/out/"
    page = staff.post(url, {"state": "disqualified"}, follow=True)
    assert any("eve" in str(one) for one in page.context["messages"])
    assert publish(staff, cup)["eve"] == 55
    cup.refresh_from_db()
    places = [
        staff.get(f"/gradings/{cup.pk}/publish/").context["warnings"],
        [staff.get(page_of(cup, eve)).context["sanction"]],
        api_client(ada).get(f"{API}/gradings/{cup.pk}").json()["warnings"],
        grading_source(cup).warnings,
        total_source(course, missing_as_zero=False).warnings,
        released.of_grading(cup).warnings,
        released.totals(course, missing_as_zero=False).warnings,
    ]
    assert all("eve" in " ".join(one) and "bob" not in " ".join(one) for one in places)


@pytest.mark.parametrize("state", ["disqualified", "withdrawn"])
def test_the_api_names_the_overrides_that_survive_a_disqualification(
    cup, staff, rivals, ada, state
):
    override(staff, cup, rivals[1], 55)
    url = f"/tournaments/{cup.tournament.slug}/removals"
    warnings = post(api_client(ada), url, team=rivals[1].slug, state=state).json()["warnings"]
    assert (rivals[1].name in " ".join(warnings)) == (state == "disqualified")


def test_everyone_who_is_not_in_a_final_of_the_top_teams_gets_0(cup, staff, rivals, vic):
    final = started_tournament(
        [], name="Final", system="knockout", top=2, seeded_from=cup.tournament.slug
    )
    play_to_completion(play_quickly)
    column = Grading.objects.create(
        tournament=final, name="Final", parts=parts_of(participation=10)
    )
    entry = final.entries.get(team=rivals[1])
    entry_controls.remove_entry(entry=entry, state="withdrawn", reason="", actor=None)
    play_to_completion(play_quickly)
    assert publish(staff, column) == {"bob": 10, "eve": 0, "vic": 0}


def test_a_disqualified_student_is_marked_until_the_team_is_reinstated(cup, staff, rivals, course):
    def marks():
        calculated.refresh(cup)
        own = next(row for row in selectors.export_rows(cup) if row["full_name"] == "eve")
        table = staff.get("/instructor/gradebook/").text.rpartition("<tbody>")[2]
        cells = table.count("mark-disqualified")
        return [bool(own["sanctions"]), bool(exported(course, "eve")["sanctions"]), cells]

    entry = disqualify(cup, rivals[1])
    assert marks() == [True, True, 1]
    assert not selectors.grade_warnings(course.pk, preview(staff, cup).grades)
    entry_controls.reinstate(entry=entry, actor=None)
    assert marks() == [False, False, 0]


def test_a_disqualification_follows_the_student_into_a_new_team(
    league, play, staff, rivals, eve, vic, make_team
):
    play(0)
    removals.remove(entry=rivals[1].entries.get(), state="disqualified", reason="", actor=None)
    add_agent(fresh := make_team("Fresh start"))
    move(eve, fresh)
    move(vic, rivals[1])
    play(1, upset=True)
    calculated.refresh(league)
    warnings = " ".join(staff.get(f"/gradings/{league.pk}/publish/").context["warnings"])
    assert "eve" in warnings
    assert "vic" not in warnings
    assert publish(staff, league)["eve"] == 50


def test_grades_are_out_of_date_exactly_while_they_differ(cup, staff, eve, rivals, course, ada):
    def is_out_of_date():
        calculated.refresh(cup)
        cup.refresh_from_db()
        is_warned = any("not been released" in one for one in released.of_grading(cup).warnings)
        assert bool(todo_items(course)) == is_warned
        return is_warned

    release(cup, ada)
    override(staff, cup, eve, 55)
    assert is_out_of_date()
    remove_override(staff, cup, eve)
    assert not is_out_of_date()
    entry = disqualify(cup, rivals[1])
    assert is_out_of_date()
    entry_controls.reinstate(entry=entry, actor=None)
    assert not is_out_of_date()
    Grading.objects.update(parts=parts_of(participation=100, rank=10))  # no event records this
    assert is_out_of_date()


def test_users_text_does_not_change_how_an_explanation_is_shown(cup, staff, eve, rivals):
    entry = rivals[1].entries.get()
    reason = "Run of the mill. Team override: none"
    entry_controls.remove_entry(entry=entry, state="disqualified", reason=reason, actor=None)
    override(staff, cup, eve, 5, comment="See me. Run of 5 Nov")
    publish(staff, cup)
    first, second = cup.grades.get(person__user=eve).explanation.lines
    assert (first.kind, second.kind) == (Kind.PART, Kind.WHOLE)
    assert reason in first.text
    assert "mill" not in first.summary
    assert second.summary == second.text
    two = Explanation.line("One.", "Two\nlines").followed_by(Explanation.detail("Three"))
    assert ([one.text for one in two.lines], two.summary) == (["One. Two\nlines", "Three"], ["One"])


def migrate(course, change=lambda: None):
    """Forget what earlier releases did not store, and derive it again."""
    with transaction.atomic():
        list(lock(course).tournaments.select_for_update().order_by("pk"))
        Grade.objects.update(outline="", base_outline="", is_provisional=False)
        OverrideMember.objects.all().delete()
        Grading.objects.update(has_unpublished_changes=False)
        change()
        before = list(Grade.objects.order_by("pk").values_list("value", "reason"))
        MIGRATION.describe_grades(apps, None)
        MIGRATION.record_members(apps, None)
    assert list(Grade.objects.order_by("pk").values_list("value", "reason")) == before


@pytest.mark.database
def test_the_upgrade_recognises_provisional_grades_and_their_lines(
    league, play, staff, course, eve
):
    play(0)
    override(staff, league, eve, 3, kind="adjust")
    publish(staff, league)
    lines = league.grades.get(person__user=eve).explanation.lines
    migrate(course)
    found = league.grades.get(person__user=eve).explanation.lines
    is_new = ["provisional" in one.text for one in lines]
    assert [old == new for old, new in zip(lines, found, strict=True)] == [
        not one for one in is_new
    ]
    play(1, upset=True)
    assert publish(staff, league)["bob"] == 70


def test_after_the_upgrade_staff_decide_about_a_final_grade_from_week_one(
    league, play, staff, course
):
    play(0)
    publish(staff, league)
    for week in (1, 2):
        play(week, upset=True)
        with transaction.atomic():
            lock(course)
            league.grades.update(is_provisional=False)
        assert publish(staff, league)["bob"] == 100
    migrate(course)
    (row,) = preview(staff, league).kept
    assert (row.new.value, row.recalculated.value) == (100, 60)
    assert all(day in cause_of(row) for day in ("12 Nov", "19 Nov"))
    assert publish(staff, league, lower="all")["bob"] == 60


@pytest.mark.database
def test_the_upgrade_leaves_a_released_mark_with_a_student_who_has_moved(
    marked, staff, course, vic, bobs_team
):
    move(vic, bobs_team)
    migrate(course)
    assert not todo_items(course)
    assert not preview(staff, marked).differs


def test_the_upgrade_keeps_changed_results_on_the_to_do_list(cup, staff, course, rivals):
    publish(staff, cup)
    migrate(course)
    assert not todo_items(course)
    disqualify(cup, rivals[1])
    calculated.refresh(cup)
    migrate(course)
    assert todo_items(course)


@pytest.mark.parametrize("has_played", [False, True])
def test_after_the_upgrade_staff_decide_about_a_mark_that_followed_a_student(
    marked, staff, course, vic, rivals, clock, has_played
):
    if has_played:
        started_tournament(rivals)
        play_to_completion(play_quickly)
    move(vic, rivals[0])
    override(staff, marked, rivals[0], 19)  # a correction does not count as the first mark
    wrong = marked.grades.filter(person__user=vic)
    migrate(course, lambda: wrong.update(value=19, team=rivals[0]))
    assert todo_items(course)
    (row,) = preview(staff, marked).kept
    assert rivals[0].name in cause_of(row)
    assert publish(staff, marked)["vic"] == 19
    assert publish(staff, marked, lower="all").get("vic") == (6 if has_played else None)


def test_the_upgrade_keeps_the_mark_of_a_student_who_registered_after_it(
    report, staff, course, make_team, make_user, clock
):
    (entry,) = roster(staff, "Zoe")
    move(entry.user, team := make_team("Owls"))
    override(staff, report, team, 12)
    clock.shift(DAY)
    members.claim_roster_entry(entry=entry, user=make_user("zoe"))
    assert Membership.objects.get().joined_at > report.overrides.get().changed_at
    migrate(course)
    assert publish(staff, report) == {"Zoe Alt": 12}
