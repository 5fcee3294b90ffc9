"""Tests that a new name reaches everything that is shown, and for finding personal team names."""

from __future__ import annotations

import io
import json
import zipfile

import pytest

from pacman_engine.match.replay import verify
from tests.pacman_engine.match.playback import scripted_replays
from tests.tournament.classroom.rosters.import_helpers import change, confirm, import_roster, review
from tests.tournament.factories import add_agent, enter_teams, finish_job, make_tournament
from tests.tournament.web.api.clients import API, token_for
from tournament.classroom.privacy.deletion import delete_person
from tournament.classroom.teams import join_links, membership, personal_names
from tournament.core.files import store
from tournament.domain.tournaments.models import Job, Tournament
from tournament.domain.tournaments.progress import cache_version
from tournament.results.replays import gif_rendering
from tournament.results.replays.models import Gif
from tournament.web.static_report.report import write_report_zip

pytestmark = pytest.mark.database


@pytest.fixture
def team(make_team, bob, eve):
    """Bob's and Eve's team, which is named after Bob."""
    team = make_team("Robert Quill", bob, eve)
    bob.enrolments.update(first_name="Robert", last_name="Quill", number="260077")
    return team


@pytest.fixture
def match(team, make_team):
    teams = [team, make_team("Larks"), make_team("Crows")]
    for one in teams:
        add_agent(one)
    jobs = enter_teams(make_tournament(state="running"), teams)
    job = finish_job(next(one for one in jobs if team in (one.first.team, one.second.team)))
    found = job.matches.get(number=job.representative)
    names = {"red": found.red.team.name, "blue": found.blue.team.name}
    replay = scripted_replays.match({0: "EEE"}) | names
    found.replay_sha256 = store.put(json.dumps(replay).encode())
    found.save()
    return found


@pytest.fixture(params=["rename", "deletion"])
def change_name(request, team, bob):
    if request.param == "rename":
        return lambda: membership.rename(team=team, name="Owls")
    return lambda: delete_person(user=bob)


def test_replays_show_the_new_name_and_still_verify(match, team, change_name, anonymous):
    urls = [f"/matches/{match.pk}/{name}.json" for name in ("replay", "film")]
    before = [anonymous.get(url) for url in urls]
    assert before[0].content == store.get(match.replay_sha256)
    change_name()
    team.refresh_from_db()
    replay = anonymous.get(urls[0])
    film = anonymous.get(urls[1], headers={"If-None-Match": before[1]["ETag"]})
    for response in (replay, film):
        assert team.name in response.text
        assert "quill" not in (response.text + str(response.headers)).lower()
    assert replay.json()["digest"] == before[0].json()["digest"]
    assert verify(replay.json()) == verify(before[0].json())


def test_the_report_has_no_trace_of_the_old_name(match, change_name):
    change_name()
    Tournament.objects.update(state="finished")
    file = io.BytesIO()
    write_report_zip(file, match.job.tournament)
    with zipfile.ZipFile(file) as report:
        assert any("/replays/" in name for name in report.namelist())
        for name in report.namelist():
            assert b"quill" not in (name.encode() + report.read(name)).lower()


def test_old_gifs_are_withdrawn_and_rendered_again(
    match, change_name, anonymous, finish_work, monkeypatch
):
    def names(replay):
        return (text := f"{replay['red']} {replay['blue']}".encode()), text + b" still"

    def urls():
        finish_work()
        gif = Gif.objects.get(match=match)
        return f"/gifs/{gif.sha256}.gif", f"/gifs/{gif.still_sha256}.png"

    monkeypatch.setattr(gif_rendering, "_render", names)
    gif_rendering.request_gif(match=match)
    old = urls()
    assert all(b"Quill" in anonymous.get(url).getvalue() for url in old)
    change_name()
    assert [anonymous.get(url).status_code for url in old] == [404, 404]
    for url in urls():
        response = anonymous.get(url)
        assert response.status_code == 200
        assert b"Quill" not in response.getvalue()


def test_waiting_jobs_and_live_tables_get_the_new_name(match, change_name):
    waiting = Job.objects.filter(state="waiting")
    for job in waiting:
        job.spec = {"teams": [{"name": one.team.name} for one in (job.first, job.second)]}
        job.save()
    version = cache_version(match.job.tournament)
    change_name()
    assert cache_version(match.job.tournament) != version
    for job in waiting.all():
        assert job.spec["teams"] == [{"name": one.team.name} for one in (job.first, job.second)]


def test_an_old_url_redirects_only_for_members_and_staff(team, ada, eve, vic, client_of, anonymous):
    membership.rename(team=team, name="Owls")
    membership.rename(team=team, name="Hawks")
    for old in ("robert-quill", "owls"):
        for user in (ada, eve):
            assert client_of(user).get(f"/teams/{old}/?page=2").url == "/teams/hawks/?page=2"
        for client in (client_of(vic), anonymous):
            assert client.get(f"/teams/{old}/").status_code == 404


def test_a_script_is_redirected_only_with_a_token_of_the_team_or_staff(team, ada, eve, vic, client):
    membership.rename(team=team, name="Owls")

    def get(user):
        headers = {"Authorization": f"Bearer {token_for(user)}"}
        return client.get(f"{API}/teams/robert-quill", headers=headers)

    assert get(ada).url == get(eve).url == f"{API}/teams/owls"
    assert get(vic).status_code == 404


def test_a_join_link_survives_a_rename(team, anonymous):
    join_links.reset(team=team)
    membership.rename(team=team, name="Owls")
    link = f"/teams/robert-quill/join/{team.join_token}/"
    assert anonymous.get(link).url == f"/teams/owls/join/{team.join_token}/"
    assert "Location" not in anonymous.get("/teams/robert-quill/join/wrong/")


def test_only_the_team_itself_gets_its_old_url_again(team, course):
    membership.rename(team=team, name="Owls")
    (other,) = membership.create_empty_teams(course, ["Robert-Quill"])
    membership.rename(team=team, name="Robert Quill")
    assert (team.slug, other.slug) == ("robert-quill", "robert-quill-2")


def test_deleting_an_account_erases_a_name_that_only_staff_still_saw(team, ada, bob, client_of):
    personal_names.give_neutral_name(team=team, by=ada)
    delete_person(user=bob)
    team.refresh_from_db()
    assert "quill" not in repr(vars(team)).lower()
    assert client_of(ada).get("/teams/robert-quill/").status_code == 404


def test_staff_confirm_or_replace_the_names_of_people(
    team, course, ada, make_team, django_assert_num_queries
):
    others = [make_team(name) for name in ("quill_robert", "Team 260077", "bob")]
    make_team("Group 3"), make_team("Blue Moon")
    with django_assert_num_queries(2):
        assert set(personal_names.named_after_people(course)) == {team, *others}
    personal_names.give_neutral_name(team=team, by=ada)
    personal_names.keep_name(team=others[0], by=ada)
    assert set(personal_names.named_after_people(course)) == set(others[1:])
    assert team.private_name == "Robert Quill"
    assert "quill" not in (team.name + team.slug).lower()


def test_a_roster_import_finds_a_neutral_team_again(course, ada, client_of):
    for _ in range(2):
        import_roster(client_of(ada), "Name,Email,Team\nBen Marsh,ben@uni.example,Ben Marsh")
    team = course.teams.get()
    assert (team.private_name, team.members.count()) == ("Ben Marsh", 1)
    assert "marsh" not in team.slug


def roster_with(team):
    return f"Name,Email,Team\nBen Marsh,b1@uni.example,{team}\nAda Quill,a1@uni.example,{team}"


@pytest.mark.parametrize(
    ("name", "is_personal"),
    [
        *(
            (name, True)
            for name in ("Marsh", "Marsh & Quill", "Ada's team", "Team Quill", "BMarsh")
        ),
        *((name, False) for name in ("Deep Blue", "Group 3", "Marshmallows")),
    ],
)
def test_a_rosters_team_that_is_named_after_a_person_gets_a_neutral_name(
    course, ada, client_of, name, is_personal
):
    import_roster(client_of(ada), roster_with(name))
    team = course.teams.get()
    assert (team.known_as, team.name != name) == (name, is_personal)
    assert not personal_names.named_after_people(course)


def test_staff_can_choose_a_rosters_names_in_the_preview(course, ada, client_of):
    client = client_of(ada)
    confirm(client, change(client, review(client, roster_with("Marsh")), **{"team-names": "keep"}))
    assert course.teams.get().name == "Marsh"
    assert not personal_names.named_after_people(course)


def test_deleting_an_account_renames_a_team_that_has_one_of_its_names(make_user, make_team, eve):
    team = make_team("Zwirn & Quandt", emil := make_user("emil", last_name="Zwirn"), eve)
    delete_person(user=emil)
    team.refresh_from_db()
    assert "zwirn" not in (team.name + team.slug).lower()
