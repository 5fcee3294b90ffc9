"""Tests that code that was handed out is no finding, and that no copy can pass for such code."""

import io
import random
import re
import zipfile

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from tests import made_up_classes as made_up
from tests.made_up_classes import COURSE_STARTER, SAMPLE_TEAM, SEARCH, functions
from tests.made_up_solutions import solution
from tests.tournament.classroom.rosters.import_helpers import text_of
from tests.tournament.classroom.similarity.test_references import PAGE, add, compared, match_url
from tests.tournament.factories import enter_teams, make_tournament
from tests.tournament.pipeline.submissions.upload_factories import SOURCE, upload_agent, zipped
from tournament.classroom.similarity import sample_teams, sources, starter_files
from tournament.classroom.similarity.comparison import Comparison
from tournament.classroom.similarity.fingerprints import compare, fingerprints_of
from tournament.classroom.similarity.groups import groups_of
from tournament.classroom.similarity.models import SimilarityCheck, StarterCode
from tournament.core.files import store
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Course
from tournament.pipeline.submissions.uploads import upload

COPY = solution("copied")
IMPORTS = "from baselineTeam import createTeam\n"


@pytest.fixture
def enter(course, make_user, ada, client_of):
    def enter(*uploads):
        teams = []
        for number, files in enumerate(uploads, 1):
            teams.append(Team.objects.create(name=f"Team {number}", slug=f"team-{number}"))
            data = zipped({path: text.encode() for path, text in files.items()})
            upload(team=teams[-1], user=make_user(f"user{number}"), filename="a.zip", data=data)
        enter_teams(make_tournament(state="running"), teams)
        return client_of(ada)

    return enter


def found(staff):
    """Return the teams' numbers of each pair and group, and each match's team and solution."""
    page = compared(staff).context
    return [
        *((row[0].first, row[0].second) for row in page["page"]),
        *((row[0].team, row[2].split()[0]) for row in page["matches"]),
        *(tuple(sorted(row.group.teams)) for row in page["groups"]),
    ]


def extends(base, seed, **files):
    own = {"myTeam.py": base + functions(seed, 2)}
    return own | {f"{name}.py": text for name, text in files.items()}


def carries(seed, sample=SAMPLE_TEAM):
    return extends(SAMPLE_TEAM, seed, baselineTeam=sample)


def published(**solutions):
    return {f"{name}/{path}": one[path] for name, one in solutions.items() for path in one}


def unrelated(count):
    return [{"myTeam.py": solution(f"unrelated {number}", 1)} for number in range(count)]


def add_starter(staff, **files):
    uploads = [SimpleUploadedFile(name.replace("_", "."), data) for name, data in files.items()]
    return staff.post(f"{PAGE}starter-code/", {"file": uploads}, follow=True)


def test_the_usual_sample_teams_are_known_by_their_hashes(course):
    usual = sample_teams.usual_fingerprints()
    assert (len(usual), {one % 3 for one in usual}) == (355 + 367, {0})
    teams = {team: [*usual, *range(team * 100, team * 100 + 50)] for team in (1, 2)}
    assert len(compare(teams, set()).pairs) == 1
    assert compare(teams, set(sources.given_fingerprints(course.pk))).pairs == []


@pytest.mark.parametrize("page", ["getting-started", "recipes"])
def test_the_guides_examples_are_no_finding(enter, settings, page):
    text = (settings.PAGES / "docs" / f"{page}.md").read_text("utf-8")
    examples = "".join(re.findall(r"```python\n(.*?)```", text, re.DOTALL))
    teams = [{"myTeam.py": code} for code in (examples, examples + COPY) for _ in range(2)]
    assert found(enter(*teams, *unrelated(4))) == [(3, 4)]


@pytest.mark.parametrize(("users", "others"), [(4, 0), (4, 3), (5, 1)])
def test_a_starter_that_most_of_a_small_class_uses_is_one_group(enter, users, others):
    teams = [extends(COURSE_STARTER, seed) for seed in (1, *range(1, users))]
    assert found(enter(*teams, *unrelated(others))) == [(1, 2), tuple(range(1, users + 1))]


class TestBaselines:
    @pytest.fixture
    def staff(self, enter, ada):
        staff = enter(extends(SAMPLE_TEAM, 1), extends(SAMPLE_TEAM, 2))
        assert found(staff) == [(1, 2)]
        baseline = Team.objects.create(name="Easy", slug="easy", is_baseline=True)
        upload_agent(baseline, ada, SAMPLE_TEAM.encode())
        return staff

    def test_their_code_is_no_finding_but_staff_can_see_who_has_it(self, staff):
        assert found(staff) == []
        (row,) = staff.get(PAGE).context["samples"]
        page = text_of(staff.get(f"{PAGE}groups/{row.group.key}/"))
        assert all(word in page for word in ("Easy", "Team 1", "Team 2", "def step"))

    def test_a_lost_file_counts_again_once_it_is_restored(self, staff):
        file = store.path(Team.objects.get(is_baseline=True).agents.get().sha256)
        data = file.read_bytes()
        file.unlink()
        assert found(staff) == [(1, 2)]
        store.put(data)
        assert found(staff) == []

    def test_a_retired_one_still_counts_and_is_exported_for_other_tools(self, staff):
        Team.objects.filter(is_baseline=True).update(retired=True)
        assert found(staff) == []
        data = staff.get("/tournaments/spring-cup/sources.zip").getvalue()
        assert "base/easy-v1/myTeam.py" in zipfile.ZipFile(io.BytesIO(data)).namelist()


class TestSampleTeamInTheUploads:
    def test_three_independent_teams_show_that_it_was_handed_out(self, enter):
        saved_on_windows = "\ufeff# By Ann and Bob\n" + SAMPLE_TEAM.replace("\n", "\r\n")
        teams = (carries(1), carries(2), carries(3, saved_on_windows), extends(SAMPLE_TEAM, 4))
        staff = enter(*teams, *unrelated(4))
        assert found(staff) == []
        assert "baselineTeam.py" in text_of(staff.get(PAGE))

    def test_teams_that_import_it_need_only_a_few_lines_of_their_own(self, enter):
        own = (functions(seed, 1).splitlines()[:6] for seed in range(3))
        mains = ("\n".join([IMPORTS, *lines]) for lines in own)
        teams = ({"myTeam.py": main, "baselineTeam.py": SAMPLE_TEAM} for main in mains)
        assert found(enter(*teams, *unrelated(4))) == []

    def test_two_reference_solutions_support_a_team_and_are_named(self, enter):
        staff = enter(carries(1), *unrelated(1))
        add(staff, published(a=carries("a"), b=carries("b")))
        assert found(staff) == []
        (sample,) = Comparison.parse(SimilarityCheck.objects.get().result).samples
        assert sample.uploads == 3
        assert "b (web.zip)" in text_of(staff.get(f"{PAGE}groups/{sample.group.key}/"))

    @pytest.mark.parametrize(
        ("forks", "expected"), [("a", [(1, 2), (1, "a"), (2, "a")]), ("ab", [(1, 2)])]
    )
    def test_adding_the_source_of_a_copy_hides_nothing(self, enter, forks, expected):
        staff = enter(*(extends(IMPORTS, seed, baselineTeam=COPY) for seed in (1, 2)))
        add(staff, published(**{one: extends(IMPORTS, one, baselineTeam=COPY) for one in forks}))
        assert sorted(found(staff), key=str) == sorted(expected, key=str)

    def test_a_file_that_only_references_have_is_left_to_the_staff(self, enter):
        staff = enter({"myTeam.py": COPY}, *unrelated(1))
        add(staff, published(**{one: extends(IMPORTS, one, baselineTeam=COPY) for one in "abc"}))
        (row,) = compared(staff).context["groups"]
        assert (row.group.teams, len(row.group.references)) == ((1,), 3)

    def test_two_uploads_of_one_team_count_once(self, enter):
        ann, bob = (extends(IMPORTS, seed, baselineTeam=COPY) for seed in (1, 2))
        assert (1, 2) in found(enter(ann, bob, bob))

    @pytest.mark.parametrize(
        ("with_file", "pasted", "others", "is_ignored"),
        [(2, 2, 3, True), (2, 2, 4, False), (1, 3, 0, False), (3, 0, 0, False), (4, 0, 0, True)],
    )
    def test_most_of_a_class_needs_no_code_of_its_own(
        self, enter, with_file, pasted, others, is_ignored
    ):
        files = {"myTeam.py": SAMPLE_TEAM, "baseline_team.py": SAMPLE_TEAM}
        teams = [files] * with_file + [{"myTeam.py": SAMPLE_TEAM}] * pasted
        assert (found(enter(*teams, *unrelated(others))) == []) == is_ignored

    def test_two_uploads_cannot_show_it_so_the_finding_names_the_file(self, enter):
        """These two are also what students would upload to hide a copy behind their own code."""
        staff = enter(carries(1), carries(2))
        assert found(staff) == [(1, 2)]
        assert "baselineTeam.py" in text_of(staff.get(PAGE))
        add_starter(staff, baselineTeam_py=SAMPLE_TEAM.encode())
        assert found(staff) == []

    @pytest.mark.parametrize("others", [0, 4])
    @pytest.mark.parametrize(
        "hidden",
        [
            {"baselineTeam.py": COPY},
            {"myTeam.py": IMPORTS, "baselineTeam.py": COPY},
            {"myTeam.py": IMPORTS, "baselineTeam.py": "from plan import *", "plan.py": COPY},
            {"myTeam.py": COPY, "baselineTeam.py": COPY},
            {"myTeam.py": COPY, "starter.py": COPY, "a/starter.py": COPY, "b/starter.py": COPY},
        ],
        ids=["only", "imported", "behind", "beside", "repeated"],
    )
    def test_two_students_cannot_hide_a_copy_under_its_name(self, enter, hidden, others):
        staff = enter(hidden, hidden, *map(carries, range(others)))
        assert found(staff) == [(1, 2)]
        assert not staff.get(PAGE).context["page"][0][3].same_file

    def test_two_students_cannot_hide_their_copies_of_a_third_team(self, enter):
        hidden = (extends(COPY, seed, baselineTeam=COPY) for seed in (1, 2))
        assert sorted(found(enter(*hidden, {"myTeam.py": COPY}))) == [(1, 2), (1, 3), (2, 3)]

    def test_three_teams_that_only_tuned_it_are_one_group(self, enter):
        tuned = (SAMPLE_TEAM.replace("7", digit) for digit in "123")
        teams = ({"myTeam.py": one, "baselineTeam.py": SAMPLE_TEAM} for one in tuned)
        assert found(enter(*teams, *unrelated(3))) == [(1, 2, 3)]

    @pytest.mark.parametrize("others", [3, 4])
    def test_a_longer_version_that_no_more_teams_have_is_an_edit(self, enter, others):
        edited = SAMPLE_TEAM + functions("shared")
        sharers = (extends(IMPORTS, seed, baselineTeam=edited) for seed in "abc")
        staff = enter(*sharers, *map(carries, range(others)))
        assert sorted(found(staff)) == [(1, 2), (1, 3), (2, 3)]

    def test_forks_do_not_vouch_for_a_solution_that_is_written_into_it(self, enter):
        repository = {"myTeam.py": IMPORTS, "baselineTeam.py": SAMPLE_TEAM + functions("public")}
        staff = enter(repository, *unrelated(1))
        forks = {f"f{n}": repository | {"myTeam.py": f"# {n}\n{IMPORTS}"} for n in range(3)}
        add(staff, published(**forks))
        assert found(staff) == [(1, "f0"), (1, "f1"), (1, "f2")]


class TestMarking:
    def mark(self, staff, url):
        return staff.post(f"{url}mark/", {"code": staff.get(url).context["shared"].key})

    def test_a_pairs_code_is_ignored_for_everyone_until_it_is_unmarked(self, enter):
        teams = [extends(COURSE_STARTER, seed) for seed in (1, 2, 3)]
        staff = enter(*teams, teams[2], *unrelated(4))
        before = found(staff)
        self.mark(staff, f"{PAGE}1-2/")
        assert (len(before), found(staff)) == (6, [(3, 4)])
        staff.post(f"{PAGE}groups/{StarterCode.objects.get(teams=2).key}/unmark/")
        assert found(staff) == before

    def test_a_match_with_a_reference_can_be_marked_too(self, enter):
        staff = enter(extends(COURSE_STARTER, 1), *unrelated(1))
        add(staff, {"old/myTeam.py": COURSE_STARTER + functions(2)})
        self.mark(staff, match_url(staff))
        assert found(staff) == []

    @pytest.mark.parametrize("page", ["1-2", "1-9", "1/0-0"])
    def test_only_code_that_the_page_showed_is_marked(self, enter, page):
        staff = enter({"myTeam.py": COPY}, {"myTeam.py": COPY}, *unrelated(1))
        code = staff.get(f"{PAGE}1-3/").context["shared"].key
        assert staff.post(f"{PAGE}{page}/mark/", {"code": code}).status_code == 302
        assert not StarterCode.objects.exists()


class TestUploadedStarterCode:
    @pytest.fixture
    def staff(self, enter):
        return enter(*(extends(COURSE_STARTER + functions("helpers"), seed) for seed in (1, 2)))

    @pytest.mark.database
    @pytest.mark.parametrize("is_zipped", [False, True])
    def test_every_python_file_counts_even_if_it_is_no_agent(self, staff, is_zipped):
        files = {
            "myTeam_py": COURSE_STARTER.encode("utf-16"),
            "b_py": functions("helpers").encode(),
        }
        inner = zipped({name.replace("_", "."): data for name, data in files.items()})
        add_starter(staff, **{"all_zip": zipped({"a/in.zip": inner})} if is_zipped else files)
        assert found(staff) == []
        assert ("all.zip" if is_zipped else "b.py") in text_of(staff.get(PAGE))

    @pytest.mark.parametrize(
        "files",
        [{"a_pdf": b"%PDF"}, {"a_py": b"x = 1"}, {"a_zip": b"PK\x03\x04"}, {"a_py": COPY.encode()}],
        ids=["no code", "too short", "damaged", "too long"],
    )
    def test_a_bad_file_is_named_and_changes_nothing(self, staff, files, monkeypatch):
        monkeypatch.setattr(starter_files, "MAX_BYTES", len(COPY) - 1)
        (message,) = add_starter(staff, **files).context["messages"]
        assert (message.level_tag, "a." in str(message)) == ("error", True)
        assert not StarterCode.objects.exists()

    def test_an_unreadable_part_is_named(self, staff):
        page = add_starter(staff, all_zip=zipped({"a.py": COPY.encode(), "more.7z": b"7z"}))
        assert "more.7z" in text_of(page)

    def test_an_archived_course_takes_none(self, staff):
        Course.objects.update(archived_at=timezone.now())
        add_starter(staff, a_py=COPY.encode())
        assert not StarterCode.objects.exists()


class TestCommonplaceCode:
    @pytest.mark.parametrize(
        ("shared", "elsewhere", "is_listed"),
        [(39, 0, False), (40, 0, True), (59, 1, False), (60, 1, True)],
    )
    def test_more_is_needed_if_another_upload_has_it_too(self, shared, elsewhere, is_listed):
        code, third = range(shared), [("third", range(shared))] * elsewhere
        longer = range(2 * shared)
        assert bool(compare({1: longer, 2: code}, set(), third).pairs) == is_listed
        assert bool(compare({1: longer}, set(), [("source", code), *third]).matches) == is_listed

    @pytest.mark.parametrize(
        ("shared", "size", "is_listed"),
        [(24, 24, False), (25, 25, True), (27, 30, True), (27, 31, False)],
    )
    def test_less_is_enough_for_a_whole_copy_of_a_short_team(self, shared, size, is_listed):
        found = compare({1: range(size), 2: range(shared)}, set(), [("source", range(shared))])
        assert bool(found.pairs) == (1 in [one.team for one in found.matches]) == is_listed

    @pytest.mark.parametrize(("shared", "groups"), [(59, 0), (60, 1)])
    def test_a_few_lines_in_many_teams_are_no_group(self, shared, groups):
        overlap = compare(dict.fromkeys(range(6), range(shared)), set())
        assert len(groups_of(overlap.widespread)) == groups

    def test_a_breadth_first_search_is_no_finding(self, enter):
        assert len(fingerprints_of({"": SEARCH})) >= 15
        own = ("\n".join(functions(seed, 1).splitlines()[:10]) for seed in (1, 2))
        assert found(enter(*({"myTeam.py": SEARCH + SOURCE.decode() + one} for one in own))) == []


@pytest.mark.parametrize("seed", range(6))
def test_a_copy_is_the_only_finding_in_a_random_class(enter, ada, seed):
    size, kind = random.Random(seed).choice((0, 4, 8)), made_up.COPIES[seed % 3]
    pair = made_up.author_and_copier(seed, kind, in_sample=seed % 2)
    staff = enter(*pair, *made_up.honest_class(seed, size))
    baseline = Team.objects.create(name="Easy", slug="easy", is_baseline=True)
    upload_agent(baseline, ada, SAMPLE_TEAM.encode())
    add_starter(staff, myTeam_py=COURSE_STARTER.encode())
    assert found(staff) == [(1, 2)]
