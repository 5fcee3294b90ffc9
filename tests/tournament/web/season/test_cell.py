"""What staff do on the page of one team in one run."""

import lxml.html
import pytest

from tests.tournament.simulated_term import make_baselines, play_to_completion
from tests.tournament.web.season.league import DAYS, submit
from tests.tournament.web.tournaments.form_posts import form_with
from tournament.domain.tournaments.models import Extension, Match, PlannedExtension


def test_every_link_in_the_table_works_for_its_visitor(league, client_of, eve):
    league.play(DAYS[0])
    league.release()
    league.play(DAYS[1])
    for client in (league.staff, client_of(eve)):
        page = lxml.html.fromstring(client.get(league.url).text)
        page.make_links_absolute(league.url)
        for url in set(page.xpath("//*[@id='season']//a/@href")):
            assert client.get(url).status_code == 200, url


@pytest.mark.database
@pytest.mark.parametrize("day", DAYS[:3], ids=["started", "draft", "future"])
def test_extra_time_is_not_replaced_unseen(league, eves_team, day):
    league.play(DAYS[0])
    url = league.cell_url(day, eves_team)
    form = form_with(league.staff.get(url), "hours") | {"hours": 24, "reason": "Mine"}
    assert league.give(day, eves_team, hours=72).status_code == 302
    refused = league.staff.post(url, form)
    assert refused.status_code == 422
    assert "has changed since you opened" in refused.text
    assert [one.hours for one in (*Extension.objects.all(), *PlannedExtension.objects.all())] == [
        72
    ]
    assert league.staff.post(url, form_with(refused, "hours")).status_code == 302
    assert [one.hours for one in (*Extension.objects.all(), *PlannedExtension.objects.all())] == [
        24
    ]


@pytest.mark.parametrize("is_skipped", [True, False], ids=["skipped", "cancelled"])
def test_a_form_for_a_run_that_is_gone_saves_nothing(league, eves_team, is_skipped):
    url, draft = league.cell_url(DAYS[0], eves_team), league.series.nights.get()
    form = form_with(league.staff.get(url), "hours") | {"reason": "Ill"}
    action = league.run_url(DAYS[0]) if is_skipped else f"{draft.get_absolute_url()}cancel/"
    league.staff.post(action, {"skip": 1})
    assert "Nothing was saved" in league.staff.post(url, form, follow=True).text
    assert not PlannedExtension.objects.exists()
    assert not Extension.objects.exists()


def test_a_team_is_added_from_its_cell(league, make_team, vic):
    league.play(DAYS[0])
    team = make_team("Larks", vic)
    url = league.cell_url(DAYS[0], team)
    assert 'id="add"' not in league.staff.get(url).text
    submit(team)
    assert league.table()["Larks"][0] == "\N{EN DASH}"
    form = form_with(league.staff.get(url), "reason")
    assert league.staff.post(url, form).status_code == 302
    assert league.staff.post(url, form).status_code == 422
    play_to_completion(upset=True)
    assert league.table(query="?column=ranks")["Larks"][0] == "1st"
    assert 'id="add"' not in league.staff.get(url).text


def test_a_baseline_is_added_to_the_latest_run_but_gets_no_extra_time(league):
    run = league.play(DAYS[0])
    url = f"{run.get_absolute_url()}teams/"
    assert url in league.staff.get(f"{run.get_absolute_url()}settings/").text
    [baseline] = make_baselines(1)
    page = league.staff.get(url)
    assert baseline.name not in page.text.partition('id="give"')[2]
    league.staff.post(url, form_with(page, "team") | {"team": baseline.pk, "confirm": 1})
    assert run.entries.filter(team=baseline).exists()


def test_counting_for_all_teams_is_offered_only_where_it_is_stored(league, bobs_team, eves_team):
    league.give(DAYS[0], eves_team, counts_for_all="on", confirm=1)
    for url in (league.cell_url(DAYS[0], bobs_team), league.cell_url(DAYS[1], eves_team)):
        assert "counts_for_all" not in league.staff.get(url).text
    league.give(DAYS[0], eves_team, hours=48, confirm=1)
    assert Extension.objects.values_list("hours", "counts_for_all").get() == (48, True)
    league.give(DAYS[0], eves_team, counts_for_all=[])
    assert not Extension.objects.get().counts_for_all


def test_a_correction_changes_the_table_and_is_not_replaced_unseen(league, eves_team):
    league.play(DAYS[0])
    assert league.table()["Early Birds"][0] == "20"
    for match in Match.objects.all():
        url, side = f"/matches/{match.pk}/ruling/", "red" if match.red.team == eves_team else "blue"
        previews = [
            form_with(league.staff.post(url, {"ruling": one, "reason": "Bug"}), "ruling")
            for one in (side, "draw")
        ]
        pages = [league.staff.post(url, one | {"publish": 1}, follow=True) for one in previews]
        assert "Nothing was saved" in pages[1].text
        assert Match.objects.get(pk=match.pk).ruling == side
    assert league.table()["Early Birds"][0] == "100"


def test_removing_a_team_from_one_run_returns_to_its_cell(league, eves_team):
    run, url = league.play(DAYS[0]), league.cell_url(DAYS[0], eves_team)
    page = lxml.html.fromstring(league.staff.get(url).text)
    [action] = page.xpath("//*[@id='entry']//form/@action")
    asked = league.staff.post(action, {"state": "disqualified", "runs": "one"})
    assert league.staff.post(action, form_with(asked, "effect")).url == url
    assert not run.entries.get(team=eves_team).is_active
    assert league.table()["Early Birds"][0] == "0 disqualified"


def test_students_see_the_pairings_of_public_runs_without_marks(league, client_of, eve, bobs_team):
    run, student = league.play(DAYS[0]), client_of(eve)
    url = league.cell_url(DAYS[0], bobs_team)
    assert student.get(url).url == run.get_absolute_url()
    assert student.get(league.cell_url(DAYS[1], bobs_team)).url == league.url
    league.release()
    assert "100 of 100" in league.staff.get(url).text
    text = student.get(url).text
    assert run.jobs.get().get_absolute_url() in text
    assert not any(piece in text for piece in ("100 of 100", "?correct", 'id="give"'))
