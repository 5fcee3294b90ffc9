"""Release, the yellow button, the season and the seeds agree on who and what counts."""

from decimal import Decimal

import lxml.html
import pytest

from tests.tournament.classroom.grades.publishing import confirm_release, override, release
from tests.tournament.factories import make_teams
from tests.tournament.pipeline.real_tournament import LAYOUTS
from tests.tournament.simulated_term import DAY, HOUR, play_to_completion, update_ratings
from tests.tournament.web.season.league import DAYS, League, submit
from tests.tournament.web.season.test_next_step import NOTHING, steps
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.classroom import release as releases
from tournament.classroom.courses import members
from tournament.classroom.grades import calculated, grading_services, released
from tournament.classroom.grades.comparison.preview import Preview
from tournament.classroom.grades.comparison.regrade import effect_of
from tournament.classroom.grades.manual import services as manual
from tournament.classroom.series import removals
from tournament.classroom.teams import assignment
from tournament.domain.agents.models import Team
from tournament.domain.courses.enrolment import appoint
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.domain.tournaments.seed_sources import season_key
from tournament.pipeline import controls, entry_controls
from tournament.pipeline.planning import accommodations
from tournament.pipeline.planning.drafts import create_tournament
from tournament.pipeline.planning.seeding import seed_teams
from tournament.pipeline.planning.start import start_tournament
from tournament.pipeline.submissions import late_choices


def confirm(league, url):
    text = confirm_release(league.staff, url)
    for column in league.series.course.gradings.all():
        calculated.refresh(column)
    return text


def hidden_days(league):
    return [one.night for one in releases.hidden_runs(league.series)]


def values(column):
    return {str(one.person): one.value for one in column.grades.all()}


def seeding(league, teams, source=None):
    key = season_key(league.series.pk) if source is None else source
    final = Tournament(course=league.series.course, seeded_from=key, top=2, secret="s")
    return seed_teams(final, teams)


def test_an_ungraded_week_is_released_without_grades(league):
    grading_services.save(grading=league.grading, first_day=DAYS[1])
    league.play(DAYS[0])
    confirm(league, steps(league)[0])
    assert (hidden_days(league), values(league.grading), steps(league)) == ([], {}, NOTHING)
    assert "Not graded" in league.table()["Team"][0]
    assert "Not graded" not in league.table()["Team"][1]
    assert "not graded" in league.staff.get(league.cell_url(DAYS[0], Team.objects.first())).text


def test_a_form_that_asks_for_grades_that_do_not_exist_still_releases_the_results(league, ada):
    grading_services.save(grading=league.grading, first_day=DAYS[1])
    run, column = league.play(DAYS[0]), league.grading
    seen = Preview([]).digest
    assert releases.release(runs=[run], actor=ada, grading=column, seen=seen) is None
    assert hidden_days(league) == []


def test_each_half_of_a_term_is_released_with_its_own_column(league):
    first, second = league.grading, grading_services.unsaved_for(league.series)
    grading_services.save(grading=first, last_day=DAYS[1], best_runs=2)
    grading_services.save(
        grading=second, name="Second", parts=first.parts, first_day=DAYS[2], best_runs=2
    )
    for day in DAYS:
        league.play(day, upset=day >= DAYS[2])
        confirm(league, steps(league)[0])
        assert (hidden_days(league), bool(values(second))) == ([], day >= DAYS[2])
        assert day == DAYS[-1] or steps(league) == NOTHING
    assert (values(first), values(second)) == ({"bob": 100, "eve": 20}, {"bob": 20, "eve": 100})
    assert not any("Not graded" in one for one in league.table()["Team"])


def test_an_override_is_released_while_an_ungraded_week_stays_hidden(league, eve):
    grading_services.save(grading=league.grading, last_day=DAYS[0])
    league.play(DAYS[0])
    league.release()
    run = league.play(DAYS[1])
    controls.set_visibility(
        tournament=run, actor=None, shown_until=HIDDEN, public_at=run.finished_at + DAY
    )
    override(league.staff, league.grading, eve, 55)
    confirm(league, steps(league)[0])
    assert (values(league.grading)["eve"], hidden_days(league)) == (55, [DAYS[1]])
    assert steps(league) == NOTHING


def test_a_run_that_can_get_late_code_stays_hidden_unless_it_is_included(league, eves_team):
    league.give(DAYS[1], eves_team, hours=100)
    league.play(DAYS[0])
    league.play(DAYS[1])
    url = steps(league)[0]
    page = league.staff.get(url)
    assert len(league.staff.get(url + page.context["all_runs_url"]).context["runs"]) == 2
    confirm(league, url)
    assert (hidden_days(league), steps(league)) == ([DAYS[1]], NOTHING)
    league.play(DAYS[1], 101 * HOUR)
    confirm(league, steps(league)[0])
    assert hidden_days(league) == []


@pytest.mark.parametrize("is_finalist", [True, False])
def test_a_final_waits_for_a_finalists_extra_time_only(league, rivals, course, ada, is_finalist):
    [third] = make_teams(1)
    Team.objects.filter(pk=third.pk).update(plays_without_members=True)
    league.play(DAYS[0])
    league.release()
    holder = rivals[1] if is_finalist else third
    accommodations.grant(holder=holder, hours=48, reason="", actor=ada)
    deadline = league.series.moment(DAYS[0]) + DAY
    final = create_tournament(
        course=course,
        name="Final",
        actor=None,
        system="knockout",
        top=2,
        layouts=LAYOUTS,
        seeded_from=season_key(league.series.pk),
        submissions_close_at=deadline,
        starts_itself=True,
        shown_until=HIDDEN,
    )
    url = f"{final.get_absolute_url()}release/"
    league.play(DAYS[0], DAY + HOUR)
    assert final.extensions.filter(team=holder, outcome="").exists()
    assert (steps(league)[0] == url) != is_finalist
    assert league.staff.get(final.get_absolute_url()).context["is_projector_due"] != is_finalist
    league.play(DAYS[0], 3 * DAY + HOUR)
    assert steps(league)[0] == url


def test_marks_that_cannot_be_released_lead_to_their_editor(league):
    [absent] = make_teams(1)
    Team.objects.filter(pk=absent.pk).update(is_baseline=True, retired=True)
    grading_services.save(
        grading=league.grading, parts=[{"measure": "best-baseline", "steps": [[absent.pk, 9]]}]
    )
    start_tournament(tournament=league.play(DAYS[0]), actor=None, confirmed=True)
    league.play(DAYS[0])
    confirm(league, steps(league)[0])
    edit = f"/gradings/{league.grading.pk}/edit/"
    assert (hidden_days(league), steps(league)) == ([], [edit, None, edit])


@pytest.mark.parametrize("is_pilot_public", [True, False])
def test_a_pilot_week_changes_neither_the_order_nor_the_seeds(
    league, rivals, anonymous, is_pilot_public
):
    grading_services.save(grading=league.grading, first_day=DAYS[1], last_day=DAYS[1])
    pilot = league.play(DAYS[0], upset=True)
    controls.set_visibility(tournament=league.play(DAYS[1]), actor=None)
    if is_pilot_public:
        controls.set_visibility(tournament=pilot, actor=None)
    found = seeding(league, rivals)
    assert (found.seeds, found.problem, found.warnings) == (list(rivals), "", [])
    table = league.table(anonymous)
    assert [table[team.name][-1] for team in rivals] == ["1.0", "2.0"]
    assert ["Not graded" in one for one in table["Team"][:4]] == [True, False, True, True]
    update_ratings()
    warnings = " ".join(seeding(league, rivals, "").notes)
    assert ("not graded" in warnings) == is_pilot_public


def test_a_student_who_has_left_keeps_their_grade_until_they_return(
    league, course, ada, vic, bobs_team
):
    assignment.move(course=course, user=vic, to=bobs_team)
    league.play(DAYS[0])
    league.release()
    members.remove(person=vic.enrolments.get(), by=ada)
    theirs = league.grading.grades.filter(person__user=vic)
    stored, notices = list(theirs.values()), vic.notices.count()
    for day in DAYS[1:]:
        league.play(day)
        assert "Left the course" in confirm(league, steps(league)[0])
        assert "2 students" in league.staff.get(league.url).text
    league.grading.refresh_from_db()
    assert (list(theirs.values()), vic.notices.count()) == (stored, notices)
    assert (released.of_grading(league.grading).warnings, "release" in steps(league)[0]) == (
        [],
        False,
    )
    assert "provisional" not in league.staff.get("/instructor/gradebook/").text
    appoint(course=course, user=vic, role="student", by=ada)
    calculated.refresh(league.grading)
    confirm(league, steps(league)[0])
    assert values(league.grading)["vic"] == Decimal("33.33")


def test_a_sanction_is_named_until_each_grade_that_it_concerns_is_released(
    league, course, ada, eve, bob, eves_team
):
    report = manual.create(course=course, name="Report", maximum=Decimal(20), actor=ada)
    course.gradings.update(weight=1)
    for student in (bob, eve):
        override(league.staff, report, student, 15)
    runs = [league.play(day) for day in DAYS[:2]]

    def warns():
        calculated.refresh(league.grading)
        pages = (
            league.staff.get(f"/gradings/{one.pk}/publish/") for one in (league.grading, report)
        )
        return ["eve" in " ".join(page.context["warnings"]) for page in pages]

    def total_warns():
        return "eve" in " ".join(released.totals(course, missing_as_zero=True).warnings)

    entry = runs[0].entries.get(team=eves_team)
    entry_controls.remove_entry(entry=entry, state="disqualified", reason="", actor=ada)
    assert warns() == [True, False]
    league.release()
    release(report, ada)
    league.play(DAYS[2])
    assert (warns(), total_warns()) == ([False, False], False)
    entry = runs[1].entries.get(team=eves_team)
    removals.remove(entry=entry, state="disqualified", reason="", actor=ada)
    league.release()
    assert (warns(), total_warns()) == ([False, True], True)
    release(report, ada)
    assert (warns(), total_warns()) == ([False, False], False)
    override(league.staff, report, eve, 18)
    assert warns() == [False, True]


def test_release_gives_a_sanction_and_a_replacement_as_reasons(league, rivals, ada):
    [third] = make_teams(1)
    Team.objects.filter(pk=third.pk).update(plays_without_members=True)
    league.give(DAYS[0], rivals[0], hours=24)
    run = league.play(DAYS[0])
    submit(rivals[0])
    league.play(DAYS[0], 2 * DAY)
    assert "v2 replaced v1" in confirm(league, steps(league)[0])
    entry = run.entries.get(team=third)
    entry_controls.remove_entry(entry=entry, state="disqualified", reason="", actor=ada)
    play_to_completion()
    calculated.refresh(league.grading)
    assert "team disqualified" in confirm(league, steps(league)[0])


def test_release_compares_percentages_if_the_maximum_has_changed(league):
    league.play(DAYS[0])
    league.release()
    grading_services.save(grading=league.grading, parts=[{"measure": "participation", "marks": 50}])
    league.play(DAYS[1])
    assert "20.00 of 100 (20%) 30.00 (60%)" in confirm(league, steps(league)[0])
    assert ["New marks" in one for one in league.table()["Team"][:3]] == [False, True, False]


def test_the_season_marks_dropped_runs_and_teams_without_a_grade_of_their_own(
    league, course, eve, make_team
):
    grading_services.save(grading=league.grading, best_runs=1)
    for day in DAYS[:2]:
        league.play(day, upset=day == DAYS[0])
    league.release()
    assignment.move(course=course, user=eve, to=make_team("Fresh start"))
    calculated.refresh(league.grading)
    page = lxml.html.fromstring(league.staff.get(league.url).text)
    assert [one.text_content().strip() for one in page.find_class("is-dropped")] == ["20", "20"]
    table = league.table()
    assert "no members" in table["Early Birds"][-1]
    assert (bool(table["Fresh start"][-1]), table["eve"][-1]) == (True, "100")


def test_another_column_continues_the_leagues_with_its_late_penalty(clock, rivals, staff):
    league = League(clock, staff, late_hours=48, **{"marks-late_penalty": 10, "marks-best_runs": 2})
    grading_services.save(grading=league.grading, last_day=DAYS[1])
    url = f"{league.base}grades/?add"
    assert staff.post(url, form_with(staff.get(url), "best_runs")).status_code == 302
    first, second = league.series.gradings.all()
    assert (second.terms, second.name != first.name) == (first.terms, True)
    assert [second.covers(day) for day in DAYS] == [False, False, True, True]


def test_a_regrade_says_that_it_skips_a_student_who_has_left(league, course, ada, vic, bobs_team):
    assignment.move(course=course, user=vic, to=bobs_team)
    league.play(DAYS[0])
    league.release()
    fields = {"parts": [{"measure": "participation", "marks": 50}]}
    assert effect_of(league.grading, fields).warnings == []
    members.remove(person=vic.enrolments.get(), by=ada)
    effect = effect_of(league.grading, fields)
    assert ([row.students for row in effect.rows], len(effect.warnings)) == ([["bob"], ["eve"]], 1)


def test_my_team_says_that_an_entry_is_kept_only_if_an_upload_leaves_it(
    clock, rivals, staff, client_of, bob, eve
):
    league = League(clock, staff, late_hours=48)
    league.give(DAYS[0], rivals[0], hours=24)
    run = league.play(DAYS[0])
    for page in ("/my-team/", "/my-team/submissions/"):
        assert "late since" not in client_of(eve).get(page).text
    assert "keeps its entry" in client_of(eve).get("/my-team/").text
    assert "keeps its entry" not in client_of(bob).get("/my-team/").text
    assert "keep their submissions" not in staff.get(f"/teams/{rivals[0].slug}/upload/").text
    late_choices.withdraw(team=rivals[0], slug=run.slug, user=bob)
    assert "keeps its entry" in client_of(bob).get("/my-team/").text
