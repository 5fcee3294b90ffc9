"""Tests for what each reader finds on the statistics pages, a team's page and in a report."""

import re
from datetime import date, timedelta
from urllib.parse import urlsplit

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from lxml import html

from tests.tournament.built_once import built_once
from tests.tournament.factories import add_agent, make_teams
from tests.tournament.results.statistics.recorded import recorded_tournament, run_recounts
from tournament.classroom.disputes.services import apply_ruling
from tournament.classroom.series.models import Series
from tournament.core.background import work_queue
from tournament.domain.agents.models import Team
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.audit import record
from tournament.domain.tournaments.models import HIDDEN, Job, Match, Tournament
from tournament.pipeline.controls import set_visibility
from tournament.results.replays.models import Gif
from tournament.results.statistics.models import MatchFigures
from tournament.web.static_report.private_files import write_private_files
from tournament.web.static_report.report import write_report

pytestmark = pytest.mark.django_db
CUP, TEAM = "/tournaments/spring-cup/", "/teams/night-owls/"
PUBLIC, PRIVATE = {"style", "results", "map"}, {"time", "changes"}


@pytest.fixture
@built_once
def old(bobs_team):
    add_agent(bobs_team)
    return recorded_tournament([bobs_team, *make_teams(3)])


@pytest.fixture
def cup(old):
    """Return the counted tournament, with times and with one great comeback."""
    run_recounts()
    for row in MatchFigures.objects.all():
        row.counts[3] = [[1.0, 0.75, 6, 2.0]] * 2
        row.counts[2] = [0, 0, 1, 1]
        row.save()
    row = MatchFigures.objects.filter(match__end="length").exclude(match__score=0).first()
    row.counts[2] = [20, 1, 230, 230]
    row.save()
    set_visibility(tournament=old, actor=None, shown_until=HIDDEN)
    set_visibility(tournament=old, actor=None, confirmed=True)
    run_recounts()
    old.comeback = row.match
    return old


def page(client, url):
    response = client.get(url)
    assert response.status_code == 200, url
    return html.fromstring(response.content)


def cards(tree):
    return {
        one.get("id"): " ".join(one.text_content().split())
        for one in tree.xpath("//*[@class='findings']/*")
    }


def text(tree, key):
    return " ".join(tree.get_element_by_id(key).text_content().split())


def test_a_highlight_has_a_gif_and_opens_at_its_deciding_move(cup, anonymous):
    work_queue.run("gifs", Gif.objects.get(match=cup.comeback).pk)
    tree, match = page(anonymous, CUP), cup.comeback
    winner = (match.red if match.score > 0 else match.blue).team
    assert f"{winner} came back from 20" in text(tree, "highlights")
    assert tree.xpath("//*[@id='highlights']//a/@href") == [f"/matches/{match.pk}/#move=190"]
    (gif,) = tree.xpath("//*[@id='highlights']//img/@src")
    assert anonymous.get(gif).getvalue().startswith(b"GIF")


def test_a_highlight_goes_with_its_result(cup, anonymous, ada):
    other = Match.objects.exclude(job=cup.comeback.job).first()
    apply_ruling(match=other, ruling="annulled", reason="Test", actor=ada)
    assert page(anonymous, CUP).xpath("//*[@id='highlights']")
    apply_ruling(match=cup.comeback, ruling="draw", reason="Test", actor=ada)
    assert not page(anonymous, CUP).xpath("//*[@id='highlights']")


def test_only_the_team_and_staff_see_its_time_and_its_changes(
    cup, bobs_team, client_of, bob, eve, ada, anonymous
):
    add_agent(bobs_team)
    recorded_tournament(list(Team.objects.exclude(agents=None)), "Later", seed=1)
    run_recounts()
    for client in (anonymous, client_of(eve)):
        assert set(cards(page(client, TEAM))) == PUBLIC
        assert "0.75" not in client.get(f"{TEAM}?tournament=spring-cup").text
    for client, url in ((client_of(bob), "/my-team/statistics/"), (client_of(ada), TEAM)):
        assert re.search("v1.*v2", cards(page(client, url))["changes"])
        earlier = cards(page(client, f"{url}?tournament=spring-cup"))
        assert set(earlier) == PUBLIC | {"time"}
        assert re.search(r"0\.75 s.*25%", earlier["time"])


def test_hidden_results_are_only_for_staff_who_choose_them(cup, client_of, bob, ada):
    set_visibility(tournament=cup, actor=None, shown_until=HIDDEN)
    chosen = f"{TEAM}?tournament=spring-cup"
    for url in (
        TEAM,
        chosen,
        "/my-team/statistics/",
        f"{CUP}statistics/",
        "/leaderboard/statistics/",
        CUP,
    ):
        tree = page(client_of(bob), url)
        assert not cards(tree), url
        assert not tree.xpath("//*[@id='highlights' or @data-gap]"), url
    assert not cards(page(client_of(ada), TEAM))
    assert set(cards(page(client_of(ada), chosen))) > PUBLIC
    assert page(client_of(ada), CUP).xpath("//*[@id='highlights']")


def test_a_page_says_what_it_still_lacks(old, anonymous):
    for url in (f"{CUP}statistics/", TEAM):
        assert "18 matches" in page(anonymous, url).xpath("string(//*[@data-gap])")
    run_recounts()
    assert not page(anonymous, f"{CUP}statistics/").xpath("//*[@data-gap]")


def test_every_link_of_the_cards_works_and_names_stay_text(cup, client_of, bob):
    Team.objects.filter(slug="night-owls").update(name='<b>"Owls"&')
    client, links = client_of(bob), set()
    for url in (f"{CUP}statistics/", TEAM, f"{TEAM}?map=uneven", f"{TEAM}?map=none&league=x"):
        tree = page(client, url)
        assert '<b>"Owls"&' in "".join(cards(tree).values())
        assert not tree.xpath("//main//b")
        found = tree.xpath("//*[@class='findings']//a/@href")
        links |= {(TEAM if link[0] == "?" else "") + link.partition("#")[0] for link in found}
    assert len(links) > 10
    assert {link for link in links if client.get(link).status_code != 200} == set()


def test_each_bar_counts_the_matches_that_it_links_to(cup, anonymous, ada):
    apply_ruling(match=cup.comeback, ruling="draw", reason="Test", actor=ada)
    bars = page(anonymous, TEAM).xpath("//*[@id='results']//dl/div")
    assert len(bars) == 4
    for bar in bars:
        counts = anonymous.get(bar.xpath("string(.//a/@href)")).context["card"].counts
        shown = re.findall(r"\d+", bar.xpath("string(dd)"))[:3]
        assert [*map(int, shown)] == [counts.won, counts.drawn, counts.lost]


def league(course, teams, runs):
    start = date(2026, 1, 1)
    series = Series.objects.filter(name="League").first() or Series.objects.create(
        course=course, name="League", at="02:00", first_day=start, last_day=start
    )
    for number in runs:
        day = start + timedelta(days=number)
        recorded_tournament(teams, f"Run {number}", seed=number % 2, series=series, night=day)
    run_recounts()
    return series


def test_a_league_adds_up_its_public_runs_with_a_fixed_number_of_queries(
    course, bobs_team, client_of, bob, ada
):
    add_agent(bobs_team)
    teams, client, queries = [bobs_team, *make_teams(2)], client_of(bob), []
    for runs in (range(2), range(2, 5)):
        series = league(course, teams, runs)
        urls = (
            f"/series/{series.pk}/statistics/",
            "/my-team/statistics/",
            "/leaderboard/statistics/",
        )
        for url in urls:
            client.get(url)
        with CaptureQueriesContext(connection) as captured:
            trees = [page(client, url) for url in urls]
        queries.append(len(captured))
    assert queries[1] <= queries[0]
    assert "45 matches" in text(trees[0], "totals")
    assert "30 matches in 5 runs" in text(trees[1], "statistics")
    set_visibility(tournament=Tournament.objects.first(), actor=None, shown_until=HIDDEN)
    assert "36 matches" in text(page(client, urls[0]), "totals")
    assert "24 matches in 4 runs" in text(page(client, urls[1]), "statistics")
    assert "45 matches" in text(page(client_of(ada), urls[0]), "totals")


def test_the_report_has_the_same_findings_and_its_links_work(cup, anonymous, tmp_path):
    work_queue.run("gifs", Gif.objects.get(match=cup.comeback).pk)
    write_report(cup, tmp_path / "report")
    pages = {
        "index.html": CUP,
        "statistics.html": f"{CUP}statistics/",
        "teams/night-owls.html": TEAM,
    }
    sentences = "//*[@class='finding']/text() | //*[@id='highlights']//h2/../p/text()"
    for name, url in pages.items():
        path = tmp_path / "report" / name
        tree = html.fromstring(path.read_bytes())
        assert tree.xpath(sentences) == page(anonymous, url).xpath(sentences) != []
        for link in tree.xpath("//main//a/@href | //main//img/@src"):
            assert (path.parent / urlsplit(link).path).exists(), link
    assert "Forfeited" in text(tree, "results")


def test_a_teams_private_page_has_its_time_and_the_report_does_not(cup, tmp_path):
    write_private_files(cup, tmp_path / "private")
    write_report(cup, tmp_path / "report")
    assert "0.75 s" in (tmp_path / "private/night-owls/index.html").read_text("utf-8")
    assert not any("0.75 s" in one.read_text("utf-8") for one in tmp_path.glob("report/**/*.html"))


def test_a_map_of_unequal_halves_has_a_sentence_for_each_colour(cup, anonymous):
    team = Team.objects.get(entries__number=3)
    finding = page(anonymous, f"/teams/{team.slug}/?map=uneven").xpath("string(//*[@id='map']//p)")
    found = re.findall(r"(\d+) match\w* as (\w+)", finding)
    assert (sum(int(n) for n, _ in found), [side for _, side in found]) == (3, ["red", "blue"])


def test_nothing_links_to_a_pruned_replay(cup, client_of, bob):
    links = "//*[@id='map' or @id='time']//a[contains(@href, '#move=')]"
    assert page(client_of(bob), TEAM).xpath(links)
    Job.objects.update(pruned_after_days=30)
    record(tournament=cup, action=Action.PRUNED, sentence="Pruned.")
    tree = page(client_of(bob), TEAM)
    assert (tree.xpath(links), set(cards(tree))) == ([], PUBLIC | {"time"})
