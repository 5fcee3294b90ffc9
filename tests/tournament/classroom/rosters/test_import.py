"""Tests that a roster import is previewed, is atomic and applies only the differences."""

from __future__ import annotations

import pytest
from django.core.exceptions import NON_FIELD_ERRORS

from tests.tournament.classroom.rosters.import_helpers import (
    CLASS,
    PAGE,
    SAMPLES,
    change,
    confirm,
    import_roster,
    review,
    roster_entry,
    teams,
    text_of,
)
from tests.tournament.factories import make_tournament
from tests.tournament.threads import run_concurrently
from tournament.classroom.tables.import_questions import PREVIEW_OUTDATED as PLAN_CHANGED
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import Enrolment

pytestmark = pytest.mark.database
INITIAL_TEAMS = {"Foxes": {"Zoë", "Yan"}, "Hares": {"Uma"}}


@pytest.fixture
def staff(client_of, ada):
    return client_of(ada)


def test_nothing_changes_until_the_plan_is_confirmed(staff, finish_work, mailoutbox):
    page = review(staff, CLASS)
    assert "Import 3 people" in text_of(page)
    assert (User.objects.count(), Team.objects.count()) == (1, 0)
    assert "3 new, 0 changed" in text_of(confirm(staff, page))
    assert teams() == INITIAL_TEAMS
    assert roster_entry("zoe").number == "0012345"
    finish_work()
    assert sorted(mail.to[0][:3] for mail in mailoutbox) == ["uma", "yan", "zoe"]


def test_the_meaning_of_columns_can_be_corrected(staff):
    page = review(staff, "Zoë\tGröße\tzg1\nYan\tLi\tyl2")
    form = confirm(staff, page, **{"column-0": "first"}).context["form"]
    assert form.has_error(NON_FIELD_ERRORS, "conflict")
    page = change(
        staff, page, rule="{login}@uni.example", **{"column-0": "first", "column-1": "last"}
    )
    confirm(staff, page)
    assert roster_entry("zg1").full_name == "Zoë Größe"


def test_reimporting_a_roster_keeps_manual_changes_and_sends_no_email(staff, finish_work):
    import_roster(staff)
    finish_work()
    staff.post("/teams/foxes/rename/", {"name": "Wolves"})
    staff.post(f"/people/{roster_entry('yan').pk}/team/", {"name": "Solo"})
    assert "0 new, 0 changed" in text_of(import_roster(staff))
    assert finish_work() == 0
    import_roster(staff, CLASS + "Al,Bo,al@uni.example,,,Foxes")
    assert teams() == {"Wolves": {"Zoë", "Al"}, "Solo": {"Yan"}, "Hares": {"Uma"}}


def test_a_later_roster_moves_people_updates_emails_and_shows_who_left(staff, client):
    import_roster(staff)
    old = roster_entry("zoe")
    later = "Email,Student ID,Team\nzg@uni.example,0012345,Hares\numa@uni.example,,"
    page = review(staff, later)
    assert "address was zoe@uni.example; team was Foxes" in text_of(page)
    assert page.context["plan"].missing == [roster_entry("yan")]
    confirm(staff, page)
    assert teams() == {"Foxes": {"Yan"}, "Hares": {"Zoë", "Uma"}}
    assert roster_entry("zg") == old
    assert client.get(old.link).status_code == 404
    import_roster(staff, later, remove="on")
    assert (User.objects.count(), Enrolment.objects.count()) == (3, 3)


def test_existing_members_keep_their_account_and_role(staff, bob):
    listed = "Email,Role\nBOB@uni.example,Teacher\ntom@uni.example,Teacher"
    import_roster(staff, listed, assistants=["2", "3"])
    assert (roster_entry("bob").user, roster_entry("bob").role) == (bob, "student")
    assert roster_entry("tom").role == "assistant"


def test_questions_must_be_answered(staff):
    page = review(staff, (SAMPLES / "24-duplicates.csv").read_bytes())
    (error,) = confirm(staff, page).context["form"].non_field_errors()
    assert "line 5" in error
    assert not Team.objects.exists()
    confirm(staff, change(staff, page, **{"line-5": "this", "line-9": "take"}))
    assert Enrolment.objects.get(last_name="Six").user.teams.get().name == "Team 2"
    assert Enrolment.objects.get(last_name="Nine").email == ""


def test_an_oversized_team_rolls_back_the_whole_import(staff, make_team, make_user):
    make_team("foxes", *map(make_user, "abcd"))
    assert "foxes already exists" in text_of(review(staff, CLASS))
    assert "foxes would have 6 members" in text_of(import_roster(staff))
    assert (User.objects.count(), Team.objects.count()) == (5, 1)


def test_similar_names_stay_distinct_and_markup_is_escaped(staff):
    names = ["Zoe", "Zoë", "👩\u200d🔬", "👨\u200d🔬", "می\u200cروم", "=1+1", "<b>x</b>"]
    lines = [f"{name},{name},s{n}@uni.example" for n, name in enumerate(names)]
    page = review(staff, "\n".join(["First name,Team,Email", *lines]))
    assert b"<b>" not in page.content + confirm(staff, page).content
    assert teams() == {name: {name} for name in names}
    assert b",'=1+1,s5@" in b"".join(staff.get("/instructor/teams.csv"))


def test_an_import_returns_to_the_checklist_until_there_is_a_tournament(staff):
    assert import_roster(staff).redirect_chain[-1][0] == "/instructor/"
    make_tournament()
    assert import_roster(staff).redirect_chain[-1][0] == "/instructor/people/"


def test_importing_120_students_takes_few_queries(staff, django_assert_max_num_queries):
    make_tournament()  # so that the import returns to the list of people
    lines = [f"s{n}@uni.example,{n // 2}" for n in range(120)]
    page = review(staff, "\n".join(["Email,Team", *lines]))
    with django_assert_max_num_queries(60):
        confirm(staff, page)
    listed = staff.get("/instructor/").context["page"].paginator.object_list
    assert [team.name for team in listed] == [f"Team {n}" for n in range(60)]


def test_only_one_of_two_concurrent_imports_succeeds(database_file, client_of, ada):
    one, other = client_of(ada), client_of(ada)
    page = review(one, CLASS)
    sent = page.context["form"].data.dict() | {"import": page.context["plan"].digest}
    responses = []
    run_concurrently(
        lambda: responses.append(one.post(PAGE, sent)),
        lambda: responses.append(other.post(PAGE, sent)),
    )
    assert sorted(PLAN_CHANGED in text_of(answer) for answer in responses) == [
        False,
        True,
    ]
    assert (teams(), User.objects.count()) == (INITIAL_TEAMS, 4)
