"""Tests that the pages and the API reveal nothing to students about hidden or frozen results."""

import io
import re
import zipfile
from collections import defaultdict
from datetime import date

import pytest
from django.db import transaction
from django.utils import timezone

from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import make_teams
from tests.tournament.knockouts import play_knockout, started_knockout
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import (
    DAY,
    HOUR,
    notifications_of,
    play_jobs,
    play_to_completion,
    tick,
    update_ratings,
)
from tests.tournament.web.agents.test_losses_card import make_replays_real
from tests.tournament.web.api.clients import API, api_client, problem_of
from tests.tournament.web.api.endpoints import readable_urls
from tournament.classroom.courses.lifecycle import create_course
from tournament.classroom.grades import calculated, selectors, services
from tournament.classroom.grades.models import Grading
from tournament.classroom.series.models import Series
from tournament.core.cache import clear_all
from tournament.core.files import store
from tournament.domain.courses.models import FIRST, Course, Enrolment
from tournament.domain.tournaments.models import HIDDEN, Match, Tournament
from tournament.domain.tournaments.progress import progress
from tournament.pipeline import controls
from tournament.results.ratings.leaderboard import leaderboard
from tournament.results.replays.models import Gif

CUP = "/tournaments/tiny-cup/"
TABS = ("", "live/", "live/standings/", "cross-table/", "live/cross-table/", "jobs/", "statistics/")
PAGES = (
    *(CUP + tab for tab in (*TABS, "standings.json", "jobs.csv", "matches.csv")),
    *("/", "/tournaments/", "/leaderboard/", "/leaderboard/statistics/", "/calendar.ics"),
    *("/my-team/", "/my-team/notices/", "/teams/night-owls/", "/accounts/data.zip"),
    *("/my-team/results/", "/my-team/submissions/", "/my-team/summary/", "/my-team/status/"),
    *("/my-team/statistics/", "/teams/night-owls/?tournament=tiny-cup"),
    *("/leaderboard.csv", "/teams/night-owls/matches/", "/teams/night-owls/matches/replays.zip"),
    "/teams/night-owls/matches/?tournament=tiny-cup",
    "/leaderboard/compare/?team=night-owls&team=early-birds",
)


def fetch_text(client, address):
    content = client.get(address).getvalue()
    if address.endswith(".zip"):
        name = "matches.csv" if address.endswith("replays.zip") else "data.json"
        content = zipfile.ZipFile(io.BytesIO(content)).read(name)
    return re.sub(r'csrfmiddlewaretoken" value="\w+', "", content.decode())


def api_texts(client, cup, team):
    """Return the responses to all of the API's GET requests about the tournament and the team."""
    names = defaultdict(lambda: 0, {"courses/slug": "first", "teams/slug": team.slug})
    names |= dict.fromkeys(("tournaments/slug", "tournaments/slug/bracket"), cup.slug)
    names |= {"agents/pk": team.agents.get().pk}
    texts = {url: client.get(url).getvalue() for url in readable_urls(names)}
    assert team.name.encode() in texts[f"{API}/courses/first/matches"]
    return texts


def as_runs_of_a_league(ada, team):
    """Make both tournaments runs, release the first one's grades, and return the season's URLs."""
    series = Series.objects.create(course_id=FIRST, name="League", at="02:00")
    grading = series.gradings.create(
        course_id=FIRST, name="Best", parts=parts_of(points=10), best_runs=2
    )
    days = [date(2026, 10, 22), date(2026, 10, 23)]
    Tournament.objects.filter(name="Public").update(series=series, night=days[0])
    seen = selectors.preview_of(grading, calculated.refresh(grading)).digest
    services.publish(grading=grading, seen=seen, actor=ada)
    Tournament.objects.filter(series=None).update(series=series, night=days[1])
    url = series.season_url
    queries = ("", "?sort=name", f"?column={grading.pk}", "?q=team")
    matches = f"/teams/{team.slug}/matches/?league={series.pk}"
    return [*(url + one for one in queries), *(f"{url}{day}/{team.pk}/" for day in days), matches]


def finish_gifs():
    for gif in Gif.objects.filter(sha256=""):
        name = store.put(f"{gif.pk} {gif.match.score}".encode())
        Gif.objects.filter(pk=gif.pk).update(
            state="done", sha256=name, still_sha256=name, finished_at=timezone.now()
        )


@pytest.mark.parametrize(
    ("system", "results"),
    [
        ("round_robin", "hidden"),
        ("round_robin", "frozen"),
        *((one, "frozen") for one in ("swiss", "groups", "knockout")),
    ],
)
def test_no_student_page_depends_on_withheld_results(
    clock, rivals, client_of, ada, bob, system, results
):
    rounds = 3 if system == "swiss" else 1
    started_tournament(rivals, name="Public")
    play_to_completion()
    cup = started_tournament([*rivals, *make_teams(3)], system=system, rounds=rounds, group_size=3)
    season = as_runs_of_a_league(ada, rivals[0])
    staff, student, scenarios = client_of(ada), client_of(bob), []
    api = api_client(bob)
    play_jobs(1)
    staff.post(f"{CUP}results/", {"results": results})
    clock.shift(HOUR)
    for how in ({}, {"upset": True, "crashes": rivals[:1]}):
        point = transaction.savepoint_create()
        clear_all()
        play_jobs(**how)
        live = [fetch_text(who, f"{CUP}live/standings/") for who in (staff, student)]
        texts = {f"live {url}": text for url, text in api_texts(api, cup, rivals[0]).items()}
        texts |= {f"live {url}": fetch_text(student, url) for url in season}
        play_to_completion(**how)
        finish_gifs()
        update_ratings()
        calculated.refresh(Grading.objects.get())
        texts |= api_texts(api, cup, rivals[0])
        texts |= {one: fetch_text(student, one) for one in (*PAGES, *season)}
        scenarios.append((live[0], {"live": live[1]} | texts))
        transaction.savepoint_rollback(point)
    (staffs, students), (other_staffs, other_students) = scenarios
    assert staffs != other_staffs
    assert [page for page in students if students[page] != other_students[page]] == []
    assert cup.secret not in str(students)
    assert all(text in students[season[0]] for text in ("1st", "Hidden", "Your marks"))
    assert f"Results are {results}" in students[CUP]
    assert students[f"{CUP}matches.csv"].count("meadow") == (3 if results == "frozen" else 0)


@pytest.mark.parametrize("results", ["hidden", "frozen"])
def test_recent_losses_do_not_depend_on_withheld_results(
    clock, rivals, client_of, ada, bob, results
):
    """The test above cannot notice these, because its losses are forfeits without real replays."""
    started_tournament(rivals, name="Public")
    play_to_completion()
    cup = started_tournament(rivals)
    student = client_of(bob)
    client_of(ada).post(f"{CUP}results/", {"results": results})
    clock.shift(HOUR)
    play_to_completion(upset=True)
    make_replays_real()
    assert 'id="losses"' not in fetch_text(student, "/my-team/")
    Tournament.objects.filter(pk=cup.pk).update(shown_until=None)
    assert 'id="losses"' in fetch_text(student, "/my-team/")


@pytest.mark.parametrize("revealed", range(6))
def test_no_student_page_depends_on_results_that_the_projector_has_not_shown(
    clock, rivals, client_of, ada, bob, revealed
):
    """The two scenarios agree on the revealed pairings, and differ in all others."""
    started_tournament(rivals, name="Public")
    play_to_completion()
    cup = started_knockout([*rivals, *make_teams(3)], third_place=True, shown_until=HIDDEN)
    staff, student, api, scenarios = client_of(ada), client_of(bob), api_client(bob), []
    shown = [{4, 5}, {1, 4}, {2, 3}, {3, 4}, {1, 2}][:revealed]
    pages = (*PAGES, f"{CUP}bracket.json", f"{CUP}projector/", f"{CUP}?all")
    feeds = [f"{CUP}live/feed/?table={name}" for name in ("standings", "revealed", "crosstable")]

    def draw_then_upset(first, second):
        return min(first, second) if {first, second} in shown else first if first > second else None

    for winner_of in (min, draw_then_upset):
        point = transaction.savepoint_create()
        play_knockout(winner_of)
        finish_gifs()
        update_ratings()
        version = re.search(r'data-version="(\w+)"', staff.get(f"{CUP}projector/").text)[1]
        staff.post(f"{CUP}projector/reveal/", {"count": revealed, "version": version})
        clear_all()
        texts = {one: fetch_text(student, one) for one in (*pages, *feeds)}
        scenarios.append(
            (fetch_text(staff, f"{CUP}bracket.csv"), texts | api_texts(api, cup, rivals[0]))
        )
        transaction.savepoint_rollback(point)
    (staffs, students), (other_staffs, other_students) = scenarios
    assert (staffs == other_staffs) == (revealed == 5)
    assert [page for page in students if students[page] != other_students[page]] == []
    assert cup.secret not in str(students)
    byes = 3
    assert (
        students[CUP].count("data-won") == students[feeds[0]].count("data-won") == byes + revealed
    )
    assert students[f"{API}{CUP}bracket"].count(b'"result"') == revealed


def test_the_progress_of_a_hidden_knockout_does_not_give_away_a_draw(rivals):
    cup = started_knockout([*rivals, *make_teams(2)], shown_until=HIDDEN)
    play_jobs()
    cup.jobs.update(outcome="draw")
    tick()
    cup.refresh_from_db()
    assert (progress(cup).total, progress(cup.in_full()).total) == (3, 5)


def test_hidden_jobs_matches_and_gifs_are_visible_only_to_staff(
    rivals, client_of, ada, bob, anonymous
):
    started_tournament(rivals, shown_until=HIDDEN)
    play_to_completion()
    finish_gifs()
    gif = Gif.objects.get()
    job, match = gif.match.job.get_absolute_url(), gif.match.get_absolute_url()
    shown = [job, f"{job}live/", f"{job}film/", match, f"{match}replay.json"]
    shown += [f"{CUP}standings.xlsx", f"/gifs/{gif.sha256}.gif", f"/gifs/{gif.sha256}.png"]
    more = [match + end for end in ("film.json", "proof.json", "notes-red.json", "notes-blue.json")]
    more += [f"{match}debug/{side}/{query}" for side in ("red", "blue") for query in ("", "?data")]
    for client in (anonymous, client_of(bob)):
        for address in shown + more:
            response = client.get(address)
            assert (response.status_code, "Not public yet" in response.text) == (403, True), address
    in_api = [f"{API}/matches/{gif.match_id}{end}" for end in ("", "/replay", "/logs/red")]
    in_api += [f"{API}{CUP}standings", f"{API}/courses/first/matches?tournament=tiny-cup"]
    for address in in_api:
        assert problem_of(api_client(bob).get(address)) == (403, "results-hidden"), address
        assert anonymous.get(address).status_code in (401, 403), address
        for_staff = 404 if "logs" in address else 200  # the made-up results have no logs
        assert api_client(ada).get(address).status_code == for_staff, address
    for address in shown:
        response = client_of(ada).get(address)
        assert (response.status_code, bool(response.getvalue())) == (200, True)
        assert "public" not in response.get("Cache-Control", "")
    assert client_of(bob).post(f"{match}contest/").status_code == 403
    assert "meadow" in fetch_text(client_of(ada), f"{CUP}matches.csv")


@pytest.mark.parametrize("site", ["one course", "two courses", "private course"])
def test_a_hidden_job_or_match_gets_the_answer_of_a_missing_one(
    rivals, client_of, ada, bob, ida, anonymous, site
):
    started_tournament(rivals, shown_until=HIDDEN)
    play_to_completion()
    match = Match.objects.first()
    if site != "one course":
        create_course(name="Robotics", owner=ida)
        Course.objects.filter(pk=FIRST).update(is_private=site == "private course")
        Enrolment.objects.filter(course=FIRST, user=ida).delete()
    pages = ["/jobs/{0}/", "/jobs/{0}/film/", "/matches/{1}/", "/matches/{1}/notes-red.json"]
    forms = ["/jobs/{0}/requeue/", "/matches/{1}/contest/"]
    in_api = [f"{API}/matches/{{1}}{end}" for end in ("", "/logs/red")]
    browsers = (anonymous, client_of(bob), client_of(ida))
    requests = [
        *((client.get, path) for client in browsers for path in pages),
        *((client.post, path) for client in browsers for path in forms),
        *(
            (one.get, path)
            for one in (anonymous, api_client(bob), api_client(ada, "submit"))
            for path in in_api
        ),
    ]

    def answer(send, path):
        response = send(path)
        text = re.sub(r'csrfmiddlewaretoken" value="\w+', "", response.text)
        return response.status_code, text.replace(path, "")

    for send, path in requests:
        hidden = answer(send, path.format(match.job_id, match.pk))
        assert hidden == answer(send, path.format(9999, 9999)), path
        assert hidden[0] != 200


def test_a_missing_match_is_forbidden_only_while_results_are_hidden_from_the_visitor(
    rivals, client_of, ada, bob
):
    def answers(user):
        pages = [client_of(user).get(url).status_code for url in ("/matches/9999/", "/jobs/9999/")]
        return *pages, *problem_of(api_client(user).get(f"{API}/matches/9999"))

    assert answers(bob) == (404, 404, 404, "not-found")
    started_tournament(rivals, shown_until=HIDDEN)
    assert answers(bob) == (403, 403, 403, "results-hidden")
    assert answers(ada) == (404, 404, 404, "not-found")


@pytest.mark.database
def test_results_are_published_on_schedule_and_can_be_hidden_again(clock, rivals, bob, client_of):
    cup = started_tournament(rivals, shown_until=HIDDEN, public_at=timezone.now() + DAY)
    play_to_completion()
    assert leaderboard(course=FIRST) == notifications_of(bob) == []
    clock.shift(DAY)
    tick()
    assert leaderboard(course=FIRST)[0].team == rivals[0]
    assert "1st of 2" in client_of(bob).get("/my-team/notices/").text
    controls.set_visibility(tournament=cup, actor=None, shown_until=HIDDEN)
    assert leaderboard(course=FIRST) == []
    assert "1st of 2" not in client_of(bob).get("/my-team/notices/").text


def test_an_invalid_form_does_not_publish_results(rivals, client_of, ada):
    cup = started_tournament(rivals, shown_until=HIDDEN)
    for form in ({}, {"results": "hidden", "public_at": "2020-01-01T10:00"}):
        client_of(ada).post(f"{CUP}results/", form)
        tick()
        cup.refresh_from_db()
        assert cup.is_hidden
