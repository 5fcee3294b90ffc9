"""Tests for the pages, downloads, commands and background work that meet a pruned match."""

import re
from concurrent.futures import Future
from io import StringIO
from types import SimpleNamespace

import pytest
from django.core.management import CommandError, call_command
from django.utils import timezone

from tests.tournament.simulated_term import play_jobs, tick
from tournament.classroom import retention
from tournament.classroom.disputes.models import Contest
from tournament.classroom.disputes.rerun import DisputeRunner
from tournament.core.background import work_queue
from tournament.domain.tournaments.models import Match
from tournament.pipeline import job_controls
from tournament.processes.doctor import lost_files
from tournament.results import forfeits
from tournament.results.replays.models import Gif
from tournament.results.standings.selectors import entries_of, history

FILES = ("film.json", "proof.json", "notes-red.json", "debug/red/", "debug/red/?data")


def prune():
    assert retention.apply(timezone.now())


@pytest.fixture
def match(run, bobs_team):
    """Return a pruned match of Bob's team."""
    prune()
    return Match.objects.filter(job__tournament=run, faults__entry__team=bobs_team).first()


def test_exports_and_standings_do_not_change(run, client_of, ada):
    staff, base = client_of(ada), run.get_absolute_url()
    files = [
        f"{name}.{kind}" for name in ("standings", "jobs", "matches") for kind in ("csv", "json")
    ]

    def read():
        responses = [staff.get(base + name) for name in files]
        assert {response.status_code for response in responses} == {200}
        pages = [staff.get(url).text for url in (base, f"{base}statistics/", "/leaderboard/")]
        tables = [re.findall(r"(?s)<table.*?</table>", page) for page in pages]
        assert all(tables)
        return [response.getvalue() for response in responses], tables

    before = read()
    prune()
    assert read() == before


def test_the_pages_show_the_result_and_link_to_no_removed_file(match, client_of, bob, ada):
    for client in (client_of(bob), client_of(ada)):
        for url in (match.get_absolute_url(), match.job.get_absolute_url()):
            page = client.get(url).text
            assert "data-pruned" in page
            assert "30 days" in page
            assert match.evidence_digest in page
            assert not re.search(r"replay\.json|film\.json|/debug/|/gifs/|data-live", page)
    assert not Gif.objects.filter(match__job=match.job).exists()
    results = client_of(bob).get("/my-team/results/", follow=True).text
    assert match.get_absolute_url() in results
    assert f"{match.get_absolute_url()}debug/" not in results


def test_downloads_are_gone(match, client_of, ada):
    for name in (*FILES, "replay.json"):
        response = client_of(ada).get(match.get_absolute_url() + name)
        assert response.status_code == 410
        assert "no-store" in response["Cache-Control"]


def test_a_pruned_practice_match_stays_private_and_shows_its_result(practice, client_of, bob, eve):
    prune()
    url = practice.matches.get().get_absolute_url()
    for page in (url, practice.get_absolute_url()):
        text = client_of(bob).get(page).text
        assert "data-pruned" in text
        assert "7 points" in text
    for name in FILES:
        assert client_of(bob).get(url + name).status_code == 410
        assert client_of(eve).get(url + name).status_code == 403


def test_the_cached_cross_table_stops_offering_gifs(run, anonymous):
    url = f"{run.get_absolute_url()}cross-table/"
    assert "data-film" in anonymous.get(url).text
    prune()
    assert "data-film" not in anonymous.get(url).text


def test_forfeits_keep_their_source_line_but_have_no_links(match, run, bobs_team):
    own = next(one for one in history(entries_of(bobs_team)) if one.entry.tournament == run)
    (error,) = forfeits.in_tournament(own).errors
    assert (error.place, error.matches, error.url, error.debug_url) == (
        "late.py line 35",
        6,
        "",
        "",
    )


def test_no_gif_is_rendered_for_a_pruned_match(match, client_of, ada):
    client_of(ada).post(f"{match.get_absolute_url()}picture/")
    assert not Gif.objects.filter(match=match).exists()
    work_queue.run("gifs", Gif.objects.create(match=match).pk)
    assert not Gif.objects.filter(match=match).exists()


def test_doctor_does_not_regard_pruned_files_as_lost(match):
    assert lost_files.lost_files() == {}
    assert lost_files.regenerate() == lost_files.RegenerationCounts(0, 0, 0)


def test_a_report_has_the_results_and_warns_about_the_replays(match, run, tmp_path):
    errors, out = StringIO(), tmp_path / "report"
    options = {"out": out, "private": tmp_path / "private", "stderr": errors, "stdout": StringIO()}
    call_command("export_report", run.slug, **options)
    assert "3 pairings" in errors.getvalue()
    assert (out / "matches.csv").exists()
    assert not (out / "replays").exists()
    assert not Gif.objects.filter(match__job__tournament=run).exists()
    with pytest.raises(CommandError, match="only copies"):
        call_command("export_report", run.slug, **options)


@pytest.mark.parametrize("is_same", [True, False])
def test_a_dispute_compares_the_evidence_digest(match, is_same, client_of, bob):
    client_of(bob).post(f"{match.get_absolute_url()}contest/", {"reason": "Odd"})
    task = Future()
    evidence = {"evidence_digest": match.evidence_digest if is_same else "other"}
    task.set_result({"matches": [{"replay": {"faults": [], "evidence": evidence}}]})
    runner = DisputeRunner(SimpleNamespace(submit_task=lambda *_, **__: task))
    while runner.step():
        pass
    assert Contest.objects.get().is_same is is_same
    assert Contest.objects.get().answer in client_of(bob).get(match.get_absolute_url()).text


def test_a_rerun_restores_the_replays(match, run, anonymous):
    assert 'id="reproduce"' in anonymous.get(match.get_absolute_url()).text
    job_controls.requeue(job=match.job, actor=None)
    play_jobs()
    tick()
    url = match.job.matches.first().get_absolute_url()
    assert anonymous.get(f"{url}replay.json").status_code == 200


def test_pages_state_the_period_only_if_one_is_set(run, settings, client_of, bob, ada):
    for days in (30, None):
        settings.RETENTION_DAYS = days
        match = Match.objects.filter(job__tournament=run).first()
        pages = [
            client_of(bob).get(url) for url in (match.get_absolute_url(), "/my-team/practice/")
        ]
        for page in (*pages, client_of(ada).get(f"{run.series.get_absolute_url()}settings/")):
            assert ("data-retention" in page.text) is bool(days)
