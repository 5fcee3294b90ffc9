"""Tests that a finding comes with the facts that an instructor needs to judge it."""

from datetime import UTC, datetime

import pytest

from tests.made_up_solutions import solution
from tests.tournament.classroom.rosters.import_helpers import text_of
from tests.tournament.classroom.similarity.test_references import (
    PAGE,
    REFERENCES,
    add,
    compared,
    match_url,
)
from tests.tournament.factories import enter_teams, make_tournament
from tests.tournament.pipeline.submissions.upload_factories import (
    READY,
    complete_check,
    upload_agent,
    zipped,
)
from tournament.classroom.similarity.code_selection import MAX_CHARACTERS
from tournament.domain.agents.models import ImportedSubmitter, Membership, Team
from tournament.domain.courses.enrolment import appoint
from tournament.domain.courses.models import Enrolment
from tournament.pipeline.submissions.uploads import upload

LAST_YEAR = datetime(2020, 1, 1, tzinfo=UTC)
CODE = solution(1).encode()


@pytest.fixture
def rex(make_user):
    return make_user("rexagain")


@pytest.fixture
def staff(course, rex, make_user, ada, client_of):
    """Rex is in the Owls, and a teammate uploaded their code."""
    owls, bats = (Team.objects.create(name=name, slug=name.lower()) for name in ("Owls", "Bats"))
    Enrolment.objects.get_or_create(course=course, user=rex)
    Membership.objects.create(team=owls, user=rex)
    upload_agent(owls, make_user("mia"), CODE)
    upload_agent(bats, make_user("noa"), solution(2).encode())
    enter_teams(make_tournament(state="running"), [owls, bats])
    return client_of(ada)


@pytest.fixture
def earlier_team(staff, robotics, ada):
    appoint(course=robotics, user=ada, role="instructor")
    staff.post(REFERENCES, {"course": robotics.pk})
    return Team.objects.create(course=robotics, name="Originals", slug="originals")


@pytest.mark.database
@pytest.mark.parametrize("link", ["member", "author", "none"])
def test_a_student_who_was_in_the_earlier_team_is_named(staff, earlier_team, rex, make_user, link):
    author = rex if link == "author" else make_user("author")
    complete_check(upload_agent(earlier_team, author, CODE), READY)
    if link == "member":
        Membership.objects.create(team=earlier_team, user=rex)
        Membership.objects.update(joined_at=LAST_YEAR)
    Membership.objects.filter(team__name="Owls").delete()  # He has played the tournament.
    for page in (compared(staff), staff.get(match_url(staff))):
        assert ("Originals" in page.text, "rexagain" in page.text) == (True, link != "none")


def test_a_student_who_changed_teams_is_named(staff, rex):
    bats = Team.objects.get(name="Bats")
    Membership.objects.filter(user=rex).update(team=bats)
    entry = bats.entries.get()
    complete_check(entry.agent, READY)
    entry.agent = upload_agent(bats, rex, CODE)
    entry.save()
    assert all("rexagain" in text_of(staff.get(url)) for url in (PAGE, f"{PAGE}1-2/"))


@pytest.mark.database
@pytest.mark.parametrize("link", ["imported", "joined afterwards"])
def test_only_an_earlier_membership_counts_and_has_the_rosters_name(staff, rex, make_user, link):
    bats, person = Team.objects.get(name="Bats"), Enrolment.objects.get(user=rex)
    Enrolment.objects.filter(pk=person.pk).update(first_name="Rex", last_name="Roster")
    entry = bats.entries.get()
    complete_check(entry.agent, READY)
    entry.agent = upload_agent(bats, make_user("zoe"), CODE)
    entry.save()
    if link == "imported":
        ImportedSubmitter.objects.create(course=bats.course, team=bats, people={person.pk: bats.pk})
    else:
        Membership.objects.filter(user=rex).delete()
        Membership.objects.create(team=bats, user=rex)
    page = staff.get(PAGE)
    assert (len(page.context["page"]), "Rex Roster" in page.text) == (1, link == "imported")


def test_the_path_names_the_matching_agent_of_a_solution(staff):
    several = {"alice/myTeam.py": solution(3), "bob/myTeam.py": CODE}
    add(staff, {"spring.zip": zipped(several), **{f"{n}/myTeam.py": solution(n) for n in "abc"}})
    assert "spring.zip/bob/myTeam.py" in text_of(compared(staff))


def test_a_references_file_that_is_named_like_the_games_is_listed(staff):
    add(staff, {"x/myTeam.py": f"import util\n{solution(3)}", "x/util.py": "def mine(): pass"})
    assert "x/util.py" in text_of(staff.get(REFERENCES))


def test_a_reference_has_its_own_name_and_every_path(staff):
    inner = zipped({"pacman-ctf-agents/myTeam.py": CODE, "other/myTeam.py": solution(3).encode()})
    add(staff, {"2026/repos.zip": inner, "2025/fork/myTeam.py": CODE, "2025/x/myTeam.py": CODE})
    for page in (compared(staff), staff.get(match_url(staff))):
        assert "2026/repos.zip/pacman-ctf-agents" in text_of(page)
        assert "2025/fork" in text_of(page)


def test_an_earlier_teams_file_that_is_too_long_is_named(staff, earlier_team, rex):
    table = "".join(f"# {number}\n" for number in range(MAX_CHARACTERS // 5)).encode()
    data = zipped({"myTeam.py": b"import weights\n" + CODE, "weights.py": table})
    complete_check(upload(team=earlier_team, user=rex, filename="a.zip", data=data), READY)
    assert "Originals/weights.py" in text_of(staff.get(REFERENCES))
