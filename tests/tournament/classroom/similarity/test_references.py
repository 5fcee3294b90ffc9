"""Tests for comparing a tournament's code with reference solutions."""

from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from pacman_engine.teams.library import Library
from tests.made_up_solutions import disguised_copy, solution
from tests.tournament.classroom.rosters.import_helpers import text_of
from tests.tournament.factories import enter_teams, make_tournament
from tests.tournament.pipeline.submissions.upload_factories import (
    READY,
    complete_check,
    upload_agent,
    zipped,
)
from tests.tournament.processes.run.command import SAMPLES
from tournament.classroom.deletion import courses as deletion
from tournament.classroom.privacy.deletion import delete_person
from tournament.classroom.similarity import background, reference_zips
from tournament.classroom.similarity.fingerprints import MIN_SHARED, compare
from tournament.classroom.similarity.groups import groups_of
from tournament.classroom.similarity.models import ReferenceSource, SimilarityCheck
from tournament.classroom.submission_downloads.reader import read_downloads
from tournament.core.background import work, work_queue
from tournament.core.files import store
from tournament.domain.agents.models import Agent, Team
from tournament.domain.courses.enrolment import appoint
from tournament.domain.courses.models import Course
from tournament.domain.files.models import ReleasedFile
from tournament.pipeline.games import change_game

PAGE, REFERENCES = "/tournaments/spring-cup/similar/", "/courses/first/instructor/references/"
COPIED = solution(7)
TEAMS = {"Copiers": disguised_copy(COPIED), "Owls": solution("owls"), "Bats": solution("bats")}


@pytest.fixture
def staff(make_team, ada, client_of):
    teams = [make_team(name) for name in TEAMS]
    for team in teams:
        upload_agent(team, ada, TEAMS[team.name].encode())
    enter_teams(make_tournament(state="running"), teams)
    return client_of(ada)


def public(count=10):
    return {f"repo{n}/myTeam.py": solution(n) for n in range(count)}


def add(staff, files):
    data = files if isinstance(files, bytes) else zipped(files)
    return staff.post(REFERENCES, {"file": SimpleUploadedFile("web.zip", data)}, follow=True)


def run_worker():
    for pk in SimilarityCheck.objects.filter(state="queued").values_list("pk", flat=True):
        work_queue.run(background.KIND, pk)


def compared(staff):
    staff.get(PAGE)
    run_worker()
    return staff.get(PAGE, follow=True)


def matches(staff):
    return [(entry.team.name, name) for _, entry, name, *_ in compared(staff).context["matches"]]


def match_url(staff):
    found = compared(staff).context["matches"][0][0]
    return f"{PAGE}{found.team}/{found.reference}/"


@pytest.mark.database
@pytest.mark.parametrize("count", [10, 1000])
def test_a_disguised_copy_is_the_only_finding(staff, count):
    add(staff, public(count))
    assert matches(staff) == [("Copiers", "repo7 (web.zip)")]
    page = staff.get(PAGE)
    assert (list(page.context["page"]), page.context["groups"]) == ([], [])
    passages = text_of(staff.get(match_url(staff)))
    assert ("my_food" in passages, "def step" in passages) == (True, True)
    assert "chooseAction" not in passages


def test_a_request_leaves_the_comparison_to_one_background_task(staff):
    add(staff, public())
    for url in (PAGE, PAGE, f"{PAGE}progress/"):
        assert "data-live" in staff.get(url).text
    assert staff.get(f"{PAGE}1-2/").status_code == 200
    assert [one.result for one in SimilarityCheck.objects.all()] == [None]
    run_worker()
    assert "data-reload" in staff.get(f"{PAGE}progress/").text


def test_a_change_while_the_task_waits_is_compared_too(staff):
    add(staff, public(3))
    staff.get(PAGE)
    add(staff, {"late/myTeam.py": COPIED, "other/myTeam.py": solution(99)})
    run_worker()
    assert matches(staff) == [("Copiers", "late (web.zip)")]
    assert SimilarityCheck.objects.count() == 1


@pytest.mark.database
@pytest.mark.parametrize("is_asked_again", [False, True])
def test_a_check_that_an_earlier_version_queued_is_completed(staff, caplog, is_asked_again):
    add(staff, public())
    staff.get(PAGE)
    SimilarityCheck.objects.update(inputs="earlier")
    if is_asked_again:
        staff.get(PAGE)
    run_worker()
    assert len(staff.get(PAGE).context["matches"]) == SimilarityCheck.objects.count() == 1
    assert not [one for one in caplog.records if one.levelname == "ERROR"]


def test_a_failed_comparison_is_reported_and_tried_again(staff, clock):
    add(staff, public())
    file = store.path(ReferenceSource.objects.get().sha256)
    data = file.read_bytes()
    file.unlink()
    for _ in range(work.MAX_FAILURES):
        page = compared(staff)
    assert (bool(page.context["failure"]), page.context["matches"]) == (True, [])
    store.put(data)
    clock.shift(background.RETRY_AFTER + timedelta(seconds=1))
    assert len(matches(staff)) == 1


def test_the_library_stays_ignored(staff, course):
    add(staff, public())
    change_game(course, None, library=Library({"plans.py": COPIED.encode()}))
    assert matches(staff) == []


def test_every_agent_of_a_solution_counts_even_without_a_clear_main_file(staff):
    add(staff, public(2) | {"two/alpha.py": solution(50), "two/beta.py": COPIED})
    assert [team for team, _ in matches(staff)] == ["Copiers"]
    assert "beta.py" in text_of(staff.get(match_url(staff)))


@pytest.mark.parametrize("sample", sorted(SAMPLES.glob("*.zip")), ids=lambda one: one.stem)
def test_every_format_of_submissions_is_read(sample):
    teams = {team.sha256 for team in read_downloads([sample]).teams}
    assert 0 < reference_zips.pack_solutions(sample).solutions <= len(teams) + 1


def test_a_widely_forked_solution_is_a_group_that_staff_can_mark(staff):
    add(staff, {f"fork{n}/myTeam.py": f"# {n}\n{COPIED}" for n in range(8)})
    (row,) = compared(staff).context["groups"]
    assert ([one.team.name for one in row.members], len(row.group.references)) == (["Copiers"], 8)
    assert "fork" in text_of(staff.get(f"{PAGE}groups/{row.group.key}/"))
    staff.post(f"{PAGE}groups/{row.group.key}/mark/")
    assert compared(staff).context["groups"] == []


def test_another_courses_starter_code_makes_no_pair_and_no_match():
    teams = {team: [*range(300), *range(team * 1000, team * 1000 + 300)] for team in (1, 2)}
    found = compare(teams, set(), ((str(n), range(300 if n % 2 else 0)) for n in range(1000)))
    assert (found.pairs, found.matches) == ([], [])
    assert len(groups_of(found.widespread, found.references)) == 1


@pytest.mark.parametrize(("limit", "total"), [(5, 10), (10, 100)])
def test_code_in_too_many_references_is_a_group_and_no_match(limit, total):
    for forks, expected in ((limit, (3, False)), (limit + 1, (0, True))):
        references = ((str(n), range(300 * (n < forks))) for n in range(total))
        found = compare({1: range(300)}, set(), references)
        assert (len(found.matches), bool(found.widespread)) == expected


def test_a_tiny_reference_does_not_outrank_the_real_source():
    references = {"tiny": range(20), "source": range(270), "unrelated": range(500, 900)}
    found = compare({1: range(300)}, set(), references.items())
    assert [one.reference for one in found.matches] == ["source"]


def test_a_few_common_lines_do_not_outrank_a_long_copy():
    idiom = range(MIN_SHARED + 5)
    teams = {1: idiom, 2: range(100, 700)}
    found = compare(teams, set(), {"idiom": idiom, "source": range(100, 550)}.items())
    assert [one.team for one in found.matches] == [2, 1]


def test_reference_code_reaches_neither_students_nor_a_sandbox(staff, bob, client_of):
    agents = Agent.objects.count()
    add(staff, public())
    student = client_of(bob)
    assert {student.get(url).status_code for url in (match_url(staff), REFERENCES)} == {403}
    assert Agent.objects.count() == agents
    assert "def step" not in str(SimilarityCheck.objects.get().result)
    unlisted = match_url(staff).replace("-7/", "-3/")
    assert staff.get(unlisted).status_code == 302


@pytest.mark.database
def test_removed_solutions_are_gone_at_once_and_their_file_is_released(staff):
    add(staff, public())
    url, source = match_url(staff), ReferenceSource.objects.get()
    staff.post(REFERENCES, {"remove": source.pk})
    assert "repo7" not in staff.get(url, follow=True).text
    assert ReleasedFile.objects.filter(sha256=source.sha256).exists()


@pytest.mark.parametrize(
    ("files", "mentioned"),
    [
        ({"report.pdf": "no code"}, "web.zip"),
        ({"repo/helper.py": "x = 1", "other/helper.py": "y = 1"}, "web.zip"),
        (b"PK\x03\x04 cut off", "web.zip"),
        (public(6), "over 5 solutions"),
        ({f"r{n}/myTeam.py": solution(n, 30) for n in range(4)}, "of code"),
    ],
    ids=range(5),
)
def test_a_bad_zip_is_explained_and_leaves_nothing(staff, monkeypatch, settings, files, mentioned):
    monkeypatch.setattr(reference_zips, "MAX_SOLUTIONS", 5)
    monkeypatch.setattr(reference_zips, "MAX_CODE", 60_000)
    before = store.names()
    page = add(staff, files)
    assert (page.status_code, mentioned in text_of(page)) == (422, True)
    assert (ReferenceSource.objects.count(), store.names()) == (0, before)
    assert not list(settings.VAR.glob("imports/*/*"))


def test_the_page_keeps_listing_the_files_that_were_left_out(staff):
    add(staff, public(2) | {"<b>old.7z": "7z"})
    assert "&lt;b&gt;old.7z" in staff.get(REFERENCES).text


def test_solutions_whose_stored_file_is_lost_can_be_removed(staff):
    add(staff, public(2))
    store.path(ReferenceSource.objects.get().sha256).unlink()
    assert 'name="remove"' in staff.get(REFERENCES).text


def test_an_upload_over_the_limit_or_a_repeated_one_is_refused(staff, settings):
    add(staff, public(2))
    assert add(staff, public(2)).status_code == 422
    assert add(staff, {"all/repacked.zip": zipped(public(2))}).status_code == 422
    settings.IMPORT_MAX_BYTES = 1000
    assert "larger than" in text_of(add(staff, public(3)))
    assert ReferenceSource.objects.count() == 1


@pytest.mark.database
class TestEarlierCourse:
    @pytest.fixture
    def author(self, staff, robotics, make_user, ada):
        user = make_user("author")
        team = Team.objects.create(course=robotics, name="Originals", slug="originals")
        complete_check(upload_agent(team, user, COPIED.encode()), READY)
        appoint(course=robotics, user=ada, role="instructor")
        staff.post(REFERENCES, {"course": robotics.pk})
        assert matches(staff) == [("Copiers", "Originals (Robotics)")]
        return user

    @pytest.mark.parametrize("role", ["", "student", "assistant"])
    def test_only_its_instructors_can_include_it(self, staff, robotics, ada, role):
        if role:
            appoint(course=robotics, user=ada, role=role)
        assert not staff.get(REFERENCES).context["courses"]
        staff.post(REFERENCES, {"course": robotics.pk})
        assert not ReferenceSource.objects.exists()

    def test_it_stops_counting_when_the_instructor_leaves_it(self, staff, author, robotics, ada):
        url = match_url(staff)
        appoint(course=robotics, user=ada, role="student")
        assert "Originals" not in staff.get(url, follow=True).text

    def test_a_deleted_accounts_code_is_not_compared(self, staff, author):
        url = match_url(staff)
        delete_person(user=author)
        assert staff.get(url).status_code == 302
        assert matches(staff) == []

    def test_a_deleted_course_stays_deleted(self, staff, author, robotics, ida):
        url = match_url(staff)
        Course.objects.filter(pk=robotics.pk).update(archived_at=timezone.now())
        deletion.delete_course(course=robotics, actor=ida)
        assert "Originals" not in staff.get(url, follow=True).text
        deletion.remove_rows(robotics, seconds=600)
        assert (Course.objects.count(), ReferenceSource.objects.count()) == (1, 0)
