"""Tests that only the class's teams are ranked, and that other teams change nobody's results."""

import pytest

from tests.tournament.factories import add_agent, make_teams
from tests.tournament.page_forms import visit
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import play_to_completion, update_ratings
from tests.tournament.web.api.clients import API, api_client
from tournament.classroom.grades import calculated
from tournament.classroom.grades.models import CalculatedGrade, Grading
from tournament.classroom.similarity.sources import entries_of
from tournament.classroom.teams import ranking
from tournament.domain.agents.models import Check, Membership, Ranking, Team
from tournament.domain.agents.ranking import is_ranked
from tournament.domain.courses.enrolment import appoint
from tournament.domain.courses.models import FIRST, Enrolment
from tournament.domain.tournaments.entrants import entrant_before_deadline
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline import controls, entry_controls
from tournament.pipeline.planning import extensions
from tournament.results.ratings.leaderboard import leaderboard
from tournament.results.standings.selectors import standings

pytestmark = [pytest.mark.database, pytest.mark.usefixtures("runtime_image")]

FORMATS = [
    {"system": "round_robin"},
    {"system": "swiss", "rounds": 2},
    {"system": "groups", "group_size": 3},
    {"system": "knockout"},
]


@pytest.fixture
def team_of(make_user, make_team):
    def make(name, **enrolment):
        user = make_user(name.lower())
        Enrolment.objects.filter(user=user).update(**enrolment)
        team = make_team(name, user)
        Check.objects.create(agent=add_agent(team), state="done")
        return team

    return make


@pytest.fixture
def stranger(team_of):
    """The oldest team, which wins all its pairings."""
    return team_of("Stranger")


@pytest.fixture
def listed(stranger, team_of):
    return [team_of(name, on_roster=True) for name in ("Alder", "Birch", "Cedar", "Elm")]


def played(teams, **fields):
    tournament = started_tournament(teams, **fields)
    play_to_completion()
    tournament.refresh_from_db()
    assert tournament.state == "finished"
    return tournament


def results(tournament):
    return {one.entry.team.name: (one.rank, one.points) for one in standings(tournament)}


@pytest.mark.parametrize(
    ("member", "has_roster", "expected"),
    [
        ({}, False, True),
        ({}, True, False),
        ({"on_roster": True}, True, True),
        ({"is_admitted": True}, True, True),
        ({"lti_id": "17"}, True, True),
        ({"role": "assistant"}, False, False),
        ({"role": "assistant", "on_roster": True}, True, False),
        ({"role": "owner", "is_admitted": True}, False, False),
    ],
)
def test_a_team_needs_a_student_of_the_class(team_of, member, has_roster, expected):
    team_of("Other", on_roster=has_roster)
    team = team_of("Own", **member)
    assert is_ranked(team) == expected
    assert bool(entrant_before_deadline(team.pk, Tournament(backend="wasm")).agent) == expected


def test_one_listed_student_is_enough(stranger, listed, make_user):
    appoint(course=FIRST, user=(added := make_user("added")), role="student")
    Membership.objects.create(team=stranger, user=added)
    assert is_ranked(stranger)


def test_a_roster_of_staff_names_no_class(team_of):
    team_of("Tutor", role="assistant", on_roster=True)
    assert is_ranked(team_of("Own"))


def test_a_team_without_members_is_ranked(listed):
    assert is_ranked(*make_teams(1))


@pytest.mark.parametrize("fields", FORMATS, ids=lambda fields: fields["system"])
def test_an_unranked_team_plays_nobody(stranger, listed, fields):
    cup = played([stranger, *listed], **fields)
    update_ratings()
    assert not cup.jobs.filter(first__team=stranger) | cup.jobs.filter(second__team=stranger)
    assert results(cup)["Alder"][0] == 1
    assert results(cup).get("Stranger", (None,))[0] is None
    assert {line.team for line in leaderboard(course=FIRST)} == set(listed)
    assert {entry.team for entry in entries_of(cup)} == set(listed)


def grades(cup, ada):
    url = f"{API}/tournaments/{cup.slug}/gradings"
    if not Grading.objects.filter(tournament=cup).exists():
        body = {"marks": {"rank": 100}, "name": cup.name}
        assert api_client(ada).post(url, body, content_type="application/json").status_code == 201
    grading = Grading.objects.get(tournament=cup)
    calculated.refresh(grading)
    rows = CalculatedGrade.objects.filter(grading=grading)
    return dict(rows.values_list("person__user__username", "value"))


def test_the_marks_are_those_of_a_tournament_without_it(stranger, listed, ada):
    with_it = grades(played([stranger, *listed]), ada)
    assert with_it == grades(played(listed, name="Other cup"), ada)
    assert with_it["alder"] == 100
    assert not with_it.get("stranger")


@pytest.mark.parametrize("fields", FORMATS[:3], ids=lambda fields: fields["system"])
def test_a_team_that_is_ranked_later_plays_the_code_that_it_had_entered(
    stranger, listed, ada, client_of, fields
):
    cup = played([stranger, *listed], **fields)
    before = results(cup)
    add_agent(stranger)
    visit(client_of(ada), stranger.get_absolute_url()).press("play them")
    play_to_completion()
    cup.refresh_from_db()
    after, entry = results(cup), cup.entries.get(team=stranger)
    assert (cup.state, entry.agent.version) == ("finished", 1)
    assert all(after["Stranger"])
    assert all(after[one.name][1] == before[one.name][1] for one in listed)
    assert grades(cup, ada)["stranger"] > 0
    assert not ranking.undecided_teams(FIRST)


def test_a_choice_from_now_on_changes_no_result(stranger, listed, ada, client_of):
    cup = played([stranger, *listed])
    before = results(cup)
    visit(client_of(ada), stranger.get_absolute_url()).press("from now on")
    visit(client_of(ada), listed[0].get_absolute_url()).press("Stop ranking")
    later = results(played([stranger, *listed], name="Later cup"))
    assert results(cup) == before
    assert (later["Stranger"][0], later["Alder"][0]) == (1, None)


def test_a_later_roster_changes_no_result(stranger, team_of):
    teams = [stranger, team_of("Alder"), team_of("Birch")]
    cup = played(teams)
    Enrolment.objects.filter(user__username="alder").update(on_roster=True)
    assert results(cup)["Stranger"][0] == 1


def test_no_other_action_lets_an_unranked_team_play(stranger, listed, team_of, ada):
    cup = played([stranger, *listed])
    jobs, late = cup.jobs.count(), team_of("Late")
    add_agent(stranger)
    for team in (stranger, late):
        extensions.extend(tournament=cup, team=team, until=None, reason="Late", actor=ada)
    with pytest.raises(entry_controls.IllegalTransition):
        entry_controls.reinstate(entry=cup.entries.get(team=stranger), actor=ada)
    play_to_completion()
    assert cup.jobs.count() == jobs
    unranked = cup.entries.filter(state="unranked").values_list("team__name", "agent__version")
    assert dict(unranked) == {"Stranger": 2, "Late": 1}


def test_publishing_a_tournaments_code_leaves_out_a_tutors_solution(listed, team_of, ada):
    tutor = team_of("Tutor", role="assistant")
    controls.publish(tournament=played([tutor, *listed]), actor=ada)
    assert set(Team.objects.filter(agents__published=True)) == set(listed)


def test_staff_are_asked_about_students_teams_only(stranger, listed, team_of):
    team_of("Tutor", role="assistant")
    kept = team_of("Kept", role="assistant")
    Team.objects.filter(pk__in=[kept.pk, listed[0].pk]).update(ranking=Ranking.UNCONFIRMED)
    assert set(ranking.undecided_teams(FIRST)) == {stranger, kept}


def test_staff_are_asked_about_a_team_that_was_listed_too_late(stranger, listed):
    played([stranger, *listed])
    Enrolment.objects.update(on_roster=True)
    assert list(ranking.listed_too_late(FIRST)) == [stranger]
    assert not ranking.undecided_teams(FIRST)


def test_a_team_is_told_that_it_is_not_ranked(stranger, listed, client_of):
    own, other = (client_of(team.members.get()) for team in (stranger, listed[0]))
    assert ranking.unranked_reason(stranger) in visit(own, "/my-team/").text
    assert ranking.unranked_reason(stranger) not in visit(other, "/my-team/").text
