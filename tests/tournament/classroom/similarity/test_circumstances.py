"""Tests that a finding comes with the facts that an instructor needs to judge it."""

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
from tournament.domain.agents.models import Membership, Team
from tournament.domain.courses.enrolment import appoint
from tournament.pipeline.submissions.uploads import upload

CODE = solution(1).encode()


@pytest.fixture
def rex(make_user):
    return make_user("rexagain")


@pytest.fixture
def staff(course, rex, make_user, ada, client_of):
    """Rex is in the Owls, and a teammate uploaded their code."""
    owls, bats = (Team.objects.create(name=name, slug=name.lower()) for name in ("Owls", "Bats"))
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
