"""Tests for the editor of a scheme's parts and its preview, without JavaScript."""

import pytest

from tests.tournament.built_once import built_once
from tests.tournament.classroom.grades.publishing import release
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import make_teams, make_tournament
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.scripted_results import play_script
from tests.tournament.simulated_term import FORM, make_baselines, play_to_completion
from tests.tournament.web.agents.html_checker import HtmlChecker
from tests.tournament.web.api.clients import API, api_client
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.classroom.grades import calculated, selectors
from tournament.classroom.grades.calculation import calculate_grades
from tournament.classroom.grades.grading_texts import missing_baselines
from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.scheme import MAX_ROWS
from tournament.classroom.marks.templates import TEMPLATES
from tournament.domain.agents.models import Membership
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline import entry_controls, job_controls

NEW = "/tournaments/new/?preset=baselines"
CURVE = {"measure": "matches", "against": "baselines", "lines": [[0, 0], [50, 8], [100, 10]]}


class Editor:
    def __init__(self, client, url):
        self.client, self.url, self.page = client, url, client.get(url)
        self.prefix = "marks-" if "marks" in self.page.context else ""

    @property
    def form(self):
        return self.page.context["marks" if self.prefix else "form"]

    def post(self, settings=None, **typed):
        typed = {self.prefix + name: value for name, value in typed.items()}
        data = form_with(self.page, f"{self.prefix}parts") | typed | (settings or {})
        self.page = self.client.post(self.url, data)
        return self

    def press(self, button, **typed):
        assert f'value="{button}"' in self.page.text
        assert self.post({"preview": button}, **typed).page.status_code == 200
        return self


@pytest.fixture
def staff(clock, course, client_of, ada):
    return client_of(ada)


@pytest.fixture
def baselines(course):
    return make_baselines(2)


@pytest.fixture
@built_once
def cup(rivals, baselines):
    """Eve's team wins every match against the baselines, and Bob's one in three."""
    tournament = started_tournament([*rivals, *baselines], system="baselines")
    play_to_completion(play_script, script=lambda own, _: "W" if own == rivals[1].name else "WLL")
    return Tournament.objects.get(pk=tournament.pk)


def table(*rows, part=0):
    rows = [*rows, *[("", "")] * 4]
    cells = (
        (key, n, one)
        for n, row in enumerate(rows)
        for key, one in zip(("at", "marks"), row, strict=True)
    )
    return {f"part_{part}_{key}_{number}": value for key, number, value in cells}


@pytest.mark.parametrize("key", TEMPLATES)
def test_a_template_can_be_saved_unchanged(staff, baselines, key):
    editor = Editor(staff, NEW).press(f"template:{key}")
    assert HtmlChecker(editor.page.text).faults == []
    assert not Tournament.objects.exists()
    assert editor.post().page.status_code == 302
    assert Grading.objects.get().scheme.parts == TEMPLATES[key].build([one.pk for one in baselines])


def test_adding_expanding_and_removing_parts_keeps_what_was_typed(staff, baselines):
    editor = Editor(staff, f"{make_tournament().get_absolute_url()}grades/")
    editor.press("add:tournament-points").press("add:opponents", part_1_marks="12,5")
    editor.press("expand:1", part_2_win_rate="60%").press("remove:0", part_1_extra_credit="on")
    editor.post(part_1_condition=baselines[0].pk, part_1_condition_rate="50", maximum="20")
    points, opponents = Grading.objects.get().parts
    assert points == {
        "measure": "tournament-points",
        "lines": [[0, 0], [100, 12.5]],
        "extra_credit": True,
    }
    assert (opponents["win_rate"], opponents["condition"]["baseline"]) == (60, baselines[0].pk)
    assert Grading.objects.get().most == 20


def test_a_table_is_read_as_a_syllabus_prints_it(staff, baselines):
    editor = Editor(staff, NEW).press("template:curve").press("add:rank")
    shares = table(("88 %", "15"), ("", " "), ("37,5%", "4"), ("0", "0"))
    editor.post(**shares, **table((" 1st", "2"), ("3.", "1,5"), ("Last", "0"), part=1))
    curve, prizes = Grading.objects.get().parts
    assert curve["lines"] == [[0, 0], [37.5, 4], [88, 15]]
    assert prizes["steps"] == [[1, 2], [3, 1.5], ["last", 0]]


@pytest.mark.parametrize(
    ("field", "typed", "settings"),
    [
        ("part_0_at_2", table((25, 1), (53, 9), (38, 4)), {}),
        ("part_0_at_1", table((25, 1), (25, 2)), {}),
        ("part_0_marks_1", table((25, 9), (50, 4)), {}),
        ("part_0_marks_0", table((88, 4), (50, 9)), {}),
        ("part_0_at_1", table((0.25, 1), (1, 4)), {}),
        ("part_0_at_0", table((101, 1)), {}),
        ("part_0_marks_0", table((25, "")), {}),
        ("part_0_measure", table(), {}),
        ("part_0_measure", table(*((n, n) for n in range(2, MAX_ROWS + 3))), {}),
        ("maximum", {"maximum": 99}, {}),
        ("maximum", {"part_0_extra_credit": "on"}, {}),
        ("part_0_draw", {"part_0_draw": 4}, {}),
        ("part_0_win", {"part_0_win": 0, "part_0_draw": 0}, {}),
        ("part_0_condition", {"part_0_condition_rate": 50}, {}),
        ("part_0_against", {"part_0_against": "teams"}, {}),
        ("part_0_against", {"part_0_against": "999"}, {}),
        ("part_0_against", {}, {"system": "knockout"}),
        ("part_0_measure", {"part_0_measure": "tournament-points"}, {"ranked_by": "score"}),
        ("parts", {"part_0_measure": "luck"}, {}),
    ],
)
def test_bad_marks_are_refused_at_their_field(staff, baselines, field, typed, settings):
    editor = Editor(staff, NEW).press("template:curve").post(settings, **typed)
    assert (editor.page.status_code, list(editor.form.errors)) == (422, [field])
    assert not Tournament.objects.exists()


def test_the_preview_has_examples_until_there_are_results(staff, baselines):
    preview = Editor(staff, NEW).press("template:prizes").form.preview
    assert [row.value for row in preview.rows][:4] == [100, 75, 50, 0]
    editor = Editor(staff, NEW).press("template:curve").press("add:rank", part_0_at_1="95")
    assert editor.form.preview.problems[0] in editor.page.text


def test_the_preview_of_a_new_tournament_uses_the_latest_results(staff, cup, rivals):
    rows = Editor(staff, NEW).press("template:curve").form.preview.rows
    assert [(row.team, row.value) for row in rows] == [(rivals[1].name, 100), (rivals[0].name, 50)]


def test_the_form_names_a_team_whose_matches_do_not_count(staff, cup, rivals):
    for job in cup.jobs.all():
        if rivals[0] in (job.first.team, job.second.team):
            job_controls.annul_job(job=job, actor=None, reason="")
    editor = Editor(staff, f"{cup.get_absolute_url()}grades/").press("template:curve")
    (warning,) = editor.form.preview.warnings
    assert rivals[0].name in warning
    editor.post()
    assert not selectors.publication_blocker(Grading.objects.get())


@pytest.mark.database
def test_a_converted_scheme_stays_released_until_its_marks_change(staff, cup, baselines, ada):
    strongest_first = [baselines[1].pk, baselines[0].pk]
    parts = parts_of(
        participation=1,
        baselines_beaten=4,
        baselines=strongest_first,
        thresholds=dict.fromkeys(strongest_first, 5),
        rank=2,
        points=3,
    )
    parts = [part | {"is_converted": True} for part in parts]
    column = Grading.objects.create(tournament=cup, name="Cup", parts=parts)
    release(column, ada)
    url = f"/gradings/{column.pk}/edit/"
    assert Editor(staff, url).post(name="Renamed").page.status_code == 302
    saved = Grading.objects.get()
    assert (saved.name, saved.parts, saved.has_unpublished_changes) == ("Renamed", parts, False)
    Editor(staff, url).post(part_0_marks=11).post()
    released = [one.value + 10 for one in column.grades.order_by("pk")]
    assert [one.value for one in calculated.read(Grading.objects.get())] == released
    assert not any(part.is_converted for part in Grading.objects.get().scheme.parts)


def test_only_a_scheme_that_has_a_confidence_offers_one(staff, cup, baselines):
    rules = {"tournament": cup, "parts": parts_of(thresholds={baselines[0].pk: 5})}
    for confidence in (None, 90):
        column = Grading.objects.create(name="Cup", confidence=confidence, **rules)
        fields = form_with(staff.get(f"/gradings/{column.pk}/edit/"), "parts")
        assert ("confidence" in fields, "nights" in fields) == (bool(confidence), False)


def test_staff_are_told_at_once_when_marks_lose_their_baseline(staff, baselines):
    Editor(staff, NEW).press("template:win-rates").post()
    column, draft = Grading.objects.get(), Tournament.objects.get()
    edit = FORM | {"name": draft.name, "field": "baselines", "baselines": baselines[0].pk}
    assert staff.post(f"{draft.get_absolute_url()}edit/", edit).status_code == 422
    retire = f"/teams/{baselines[1].slug}/retire/"
    assert f"“{column}” depend on" in staff.post(retire, {"retired": "1"}, follow=True).text
    assert "depend on" not in staff.post(retire, follow=True).text


def test_removing_a_baseline_names_the_marks_that_need_it(staff, cup, baselines, rivals, ada):
    Grading.objects.create(tournament=cup, name="Any", parts=[CURVE])
    named = {"measure": "best-baseline", "steps": [[baselines[0].pk, 3]]}
    Grading.objects.create(tournament=cup, name="Named", parts=[named])

    def remove(team):
        path = f"{cup.get_absolute_url()}entries/{team.entries.get().number}/out/"
        page = staff.post(path, {"state": "withdrawn"}, follow=True)
        if not page.redirect_chain:  # other teams' marks change
            page = staff.post(path, form_with(page, "effect"), follow=True)
        return " ".join(str(one) for one in page.context["messages"] if one.level_tag == "warning")

    assert not remove(rivals[0])
    warning = remove(baselines[0])
    assert ("“Named”" in warning, "“Any”" in warning) == (True, False)
    path, body = f"{API}/tournaments/{cup.slug}/removals", {"team": baselines[1].slug}
    done = api_client(ada).post(path, body | {"state": "withdrawn"}, "application/json")
    (warning,) = done.json()["warnings"]
    assert ("“Named”" in warning, "“Any”" in warning) == (False, True)


def test_the_form_names_a_baseline_that_failed_its_check(staff, baselines):
    baselines[0].agents.update(state="rejected")
    baselines[1].agents.update(state="checking")
    (warning,) = Editor(staff, NEW).press("template:win-rates").form.preview.warnings
    assert [one.name in warning for one in baselines] == [True, False]


def test_grades_are_not_released_after_the_baseline_of_a_condition_was_removed(cup, baselines):
    condition = {"baseline": baselines[0].pk, "win_rate": 50}
    column = Grading(tournament=cup, parts=[CURVE | {"condition": condition}])
    assert not selectors.publication_blocker(column)
    entry_controls.remove_entry(
        entry=baselines[0].entries.get(), state="withdrawn", reason="", actor=None
    )
    assert selectors.publication_blocker(column)
    assert baselines[0].name in missing_baselines.warnings(column)[0]


def test_reaching_the_final_never_lowers_a_share_of_matches(make_user, runtime_image):
    teams = make_teams(6)
    for team in teams:
        Membership.objects.create(team=team, user=make_user(team.slug))
    groups = started_tournament(teams, system="groups", group_size=3, finalists=1)
    play_to_completion(play_script, script=lambda *_: "W")
    column = Grading(tournament=groups, parts=[CURVE | {"against": "teams"}])
    assert [one.value for one in calculate_grades(column) if one.entry.in_final_since] == [10, 10]


@pytest.mark.database
def test_the_api_takes_and_returns_parts(cup, baselines, ada):
    def post(**marks):
        path = f"{API}/tournaments/{cup.slug}/gradings"
        return api_client(ada).post(path, {"marks": marks}, content_type="application/json")

    slug = baselines[0].slug
    condition = {"condition": {"baseline": slug, "win_rate": 50}, "win": 2, "draw": 0.5}
    parts = [CURVE | condition, {"measure": "best-baseline", "steps": [[slug, 3]]}]
    created = post(parts=parts, maximum=20).json()
    assert (created["parts"], created["out_of"]) == (parts, 20)
    assert sorted(Grading.objects.get().calculated.values_list("value", flat=True)) == [0, 13]
    for marks, field in [
        ({"parts": [CURVE | {"against": "teams"}]}, "marks.parts.0"),
        ({"parts": [CURVE | {"lines": [[9, 1], [5, 2], [7, 3]]}]}, "marks.parts.0"),
        ({"parts": [{"measure": "best-baseline", "steps": [["nobody", 3]]}]}, "marks.parts"),
        ({"parts": []}, "marks.parts"),
        ({"parts": [CURVE], "maximum": 9}, "marks.maximum"),
        ({"parts": [CURVE | {"is_converted": True}]}, "marks.parts.0.is_converted"),
        ({"parts": [CURVE], "points": -1}, "marks.points"),
    ]:
        assert [one["field"] for one in post(**marks).json()["errors"]] == [field]


def test_a_short_key_of_the_api_adds_a_part_and_never_replaces_one(cup, baselines, ada):
    weak, strong = baselines
    ladder = {"measure": "best-baseline", "steps": [[weak.slug, 3]], "extra_credit": True}
    shared = {"measure": "baselines-beaten", "marks": 6, "baselines": [strong.slug]}
    parts = [{"measure": "rank", "steps": [[1, 2]]}, ladder, shared]

    def post(**keys):
        path, body = f"{API}/tournaments/{cup.slug}/gradings", {"marks": {"parts": parts, **keys}}
        return api_client(ada).post(path, body, content_type="application/json").json()

    errors = post(rank=5, thresholds={strong.slug: 4})["errors"]
    assert {one["field"] for one in errors} == {"marks.rank", "marks.thresholds"}
    assert post(participation=7)["parts"] == [*parts, *parts_of(participation=7)]
