"""Tests for the public report, the teams' private folders and the two ways to export them."""

from __future__ import annotations

import csv
import io
import json
import os
import re
from zipfile import ZipFile

import pytest
from django.core.management import CommandError, call_command
from django.db import connection
from django.db.models import Q
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from pacman_engine.match.log import TeamLog
from tests.tournament.factories import add_agent, make_teams, make_tournament, store_totals
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import play_to_completion
from tests.tournament.web.library.games import LIBRARY
from tests.tournament.web.static_report.reports import (
    all_bytes,
    broken_links,
    files_in,
    links_of,
    tournament_with_replays,
)
from tournament.core.files import store
from tournament.domain.agents.models import Check, Team
from tournament.domain.tournaments.models import HIDDEN, Fault, Match, Participant, Tournament
from tournament.results.standings.selectors import standings
from tournament.web.static_report.contents import load_contents, load_ratings
from tournament.web.static_report.folder import is_report
from tournament.web.static_report.private_files import write_private_files
from tournament.web.static_report.report import write_report
from tournament.web.tournaments.views import report as report_view

pytestmark = pytest.mark.django_db


@pytest.fixture
def cup():
    return tournament_with_replays()


@pytest.fixture
def out(tmp_path):
    return tmp_path.resolve() / "out"


def change(tournament, **fields):
    Tournament.objects.filter(pk=tournament.pk).update(**fields)
    tournament.refresh_from_db()
    store_totals(tournament)


def fault_with(marker):
    frame = {"file": "a.py", "line": 3, "function": "f", "code": f"{marker}-code", "own": True}
    texts = {"message": f"{marker}-message", "hint": f"{marker}-hint [empty-list]"}
    return {"kind": "crash", "agent": 0, "move": 4, "traceback": [frame], **texts}


def plant_private_text(tournament):
    """Give each team source code, a check report and logs with the text PRIVATE-SLUG."""
    for entry in tournament.entries.all():
        marker = f"PRIVATE-{entry.team.slug}"
        log = TeamLog().document() | {"stdout": f"{marker}-output", "fault": fault_with(marker)}
        del log["calls"]
        logs = store.put(json.dumps([log] * 3).encode())
        entry.jobs_as_first.update(first_logs=logs)
        entry.jobs_as_second.update(second_logs=logs)
        entry.team.agents.update(sha256=store.put(f"{marker}-source".encode()))
        Check.objects.create(agent=entry.agent, report={"stdout": f"{marker}-check"})


def test_every_match_can_be_watched_and_downloaded(cup, out):
    write_report(cup, out)
    assert broken_links(out) == []
    pages = list((out / "teams").iterdir())
    urls = {url for page in pages for url in links_of(page).urls}
    assert len(pages) == 4
    assert sum("match.html?" in url for url in urls) == 18
    replays = {(out / "teams" / url).read_bytes() for url in urls if "replays/" in url}
    assert replays == {store.get(match.replay_sha256) for match in Match.objects.all()}


def test_the_standings_are_the_sites_exports(cup, out, client):
    write_report(cup, out)
    for name in ("standings.csv", "standings.json"):
        assert (out / name).read_bytes() == client.get(cup.get_absolute_url() + name).getvalue()


@pytest.mark.parametrize("system", ["round_robin", "swiss", "groups", "baselines"])
def test_every_format_with_removals_annulments_rulings_and_lost_files(system, out, tmp_path):
    cup = tournament_with_replays(5, rounds=2)
    Team.objects.filter(slug="team-000").update(is_baseline=True)
    cup.entries.exclude(number=1).update(group=1)
    cup.entries.filter(number=5).update(state="disqualified")
    annulled, undecided, ruled, lost, *_ = cup.jobs.exclude(first__number=5).exclude(
        second__number=5
    )
    cup.jobs.filter(pk=annulled.pk).update(annulled="Mistake")
    undecided.matches.all().delete()
    cup.jobs.filter(pk=undecided.pk).update(state="undecided", outcome="", representative=None)
    ruled.matches.update(ruling="blue", reason="Appeal")
    lost.matches.update(replay_sha256="0" * 64)
    change(cup, system=system)
    write_report(cup, out)
    write_private_files(cup, tmp_path / "private")
    assert broken_links(out) == []
    assert broken_links(tmp_path.resolve() / "private") == []
    assert {f"teams/{team.slug}.html" for team in Team.objects.all()} <= set(
        links_of(out / "index.html").urls
    )


def test_a_team_whose_submission_was_replaced_is_rated_by_the_new_one(cup, out, tmp_path):
    entry = cup.entries.get(number=1)
    replaced = entry.replaced.create(agent=entry.agent)
    cup.entries.filter(pk=entry.pk).update(agent=add_agent(entry.team))
    late, *earlier = (job.pk for job in cup.jobs.filter(Q(first=entry) | Q(second=entry)))
    entry.jobs_as_first.filter(pk__in=earlier).update(first_replaced=replaced)
    entry.jobs_as_second.filter(pk__in=earlier).update(second_replaced=replaced)
    cup.jobs.filter(pk=late).update(extra=True)
    change(cup)
    write_report(cup, out)
    write_private_files(cup, tmp_path / "private")
    assert broken_links(out) == []
    ratings = load_ratings(load_contents(cup))
    assert set(ratings) == set(cup.entries.values_list("pk", flat=True))
    assert 0 < ratings[entry.pk].matches <= 3


def test_baselines_are_the_only_columns_if_teams_play_only_them(cup, out, client):
    Team.objects.filter(slug="team-000").update(is_baseline=True)
    change(cup, system="baselines")
    write_report(cup, out)
    on_site = client.get(f"{cup.get_absolute_url()}cross-table/").text
    for page in (on_site, (out / "cross-table.html").read_text("utf-8")):
        assert re.findall(r'scope="col" title="(.*?)"', page) == ["Team 000"]
        assert page.count('scope="row"') == 3


def test_the_report_contains_nothing_private(cup, out, make_user):
    plant_private_text(cup)
    entry, match = cup.entries.first(), Match.objects.first()
    user = make_user("private-person")
    Participant.objects.create(entry=entry, user=user, joined_at=timezone.now())
    Fault.objects.create(
        match=match, entry=match.red, side="red", agent=0, move=4, kind="crash", place="PRIVATE-"
    )
    cup.jobs.update(reason="PRIVATE-traceback")
    Match.objects.update(ruling="draw", reason="PRIVATE-ruling")
    cup.entries.filter(number=4).update(state="withdrawn", reason="PRIVATE-removal")
    change(cup, incremental=True, secret="PRIVATE-secret")
    write_report(cup, out)
    assert b"private-" not in all_bytes(out).lower()
    assert not list(out.glob("people.*"))


def test_team_names_stay_text(cup, out):
    Team.objects.filter(slug="team-000").update(name="../<script>x</script>", slug="con")
    Team.objects.filter(slug="team-001").update(name="吃豆人", slug="")
    write_report(cup, out)
    assert broken_links(out) == []
    assert not any(b"<script>x" in page.read_bytes() for page in out.rglob("*.html"))
    assert all(re.fullmatch(r"(?!con$)[\w-]+", one.stem, re.ASCII) for one in files_in(out))


def test_changes_in_rank_are_shown(cup, out):
    first, second, third, _ = (line.entry.team_id for line in standings(cup))
    ranks = {line.entry.team_id: line.rank for line in standings(cup)}
    before = {first: ranks[first] + 7, second: ranks[second], third: ranks[third] + 9}
    write_report(cup, out, previous_ranks=before)
    page = (out / "index.html").read_text("utf-8")
    assert re.findall(r'aria-label="up (\d+)"', page) == ["7", "9"]
    assert page.count(">New<") == 1


def test_an_update_keeps_unchanged_matches_and_deletes_the_others(cup, out):
    write_report(cup, out)
    before = {path: path.stat().st_ino for path in files_in(out / "pairings")}
    cup.jobs.first().matches.update(replay_sha256="0" * 64)
    write_report(cup, out)
    after = {path: path.stat().st_ino for path in files_in(out / "pairings")}
    assert len(after) == 5
    assert after.items() <= before.items()
    assert broken_links(out) == []


def test_the_number_of_queries_does_not_grow(tmp_path):
    counts = []
    for teams in (2, 6):
        cup = tournament_with_replays(teams, name=f"Cup {teams}")
        with CaptureQueriesContext(connection) as queries:
            write_report(cup, tmp_path / cup.slug)
            write_private_files(cup, tmp_path / f"{cup.slug}-private")
        counts.append(len(queries))
    assert counts[0] == counts[1]


def test_a_large_cross_table_is_split_into_pages(out):
    write_report(tournament_with_replays(33), out)
    pages = [page.read_text("utf-8") for page in out.glob("cross-table*.html")]
    assert len(pages) > 1
    assert sum(page.count('<a class="cell') for page in pages) == 33 * 32


def test_each_private_folder_has_only_its_teams_files(cup, out):
    plant_private_text(cup)
    write_private_files(cup, out)
    index = list(csv.DictReader(io.StringIO((out / "teams.csv").read_text("utf-8-sig"))))
    assert {row["team"] for row in index} == {team.name for team in Team.objects.all()}
    for folder in (row["folder"] for row in index):
        found = set(re.findall(r"PRIVATE-[\w-]+", all_bytes(out / folder).decode("latin-1")))
        kinds = ("source", "check", "output", "code", "message", "hint")
        assert found == {f"PRIVATE-{folder}-{kind}" for kind in kinds}
        assert broken_links(out / folder) == []


def test_a_private_folder_spells_the_current_name_of_its_team(cup, out):
    names = {"team-000": "Team 001", "team-001": "猫头鹰", "team-002": "../Лисы"}
    for slug, name in names.items():
        Team.objects.filter(slug=slug).update(name=name)
    write_private_files(cup, out)
    folders = [one for one in out.iterdir() if "--" in one.name]
    assert {one.name.partition("--")[0] for one in folders} == {"team-001", "猫头鹰", "лисы"}
    assert not any(map(broken_links, folders))


def test_the_report_names_the_rules_and_teams_get_the_library_with_their_code(cup, out, tmp_path):
    change(cup, rules="full-sight", library=store.put(LIBRARY.to_zip()))
    write_report(cup, out)
    assert "Rules: Full sight (agents see" in (out / "index.html").read_text("utf-8")
    assert not list(out.rglob("*.zip"))
    write_private_files(Tournament.objects.get(pk=cup.pk), tmp_path / "teams")
    library = next((tmp_path / "teams").glob("*/library.zip"))
    assert library.read_bytes() == LIBRARY.to_zip()
    assert 'href="library.zip"' in library.with_name("index.html").read_text("utf-8")


def test_a_private_page_starts_with_the_teams_own_error(rivals, out):
    cup = started_tournament(rivals)
    play_to_completion(crashes=rivals[:1])
    write_private_files(cup, out)
    own, other = ((out / team.slug / "index.html").read_text("utf-8") for team in rivals)
    assert own.count("data-needs-fix") == 1
    assert "3 matches" in own
    assert own.index("late.py, line 35") < own.index("<table")
    assert "late.py" not in other


def test_a_rejected_team_has_a_folder_only_while_it_is_included(cup, out):
    (team,) = make_teams(1)
    agent = add_agent(team, state="rejected", sha256=store.put(b"own-source"))
    report = {"fault": fault_with("own"), "warnings": ["Check this. [empty-list]"]}
    Check.objects.create(agent=agent, report=report)
    write_private_files(cup, out, agents=[agent])
    assert all(text in all_bytes(out / team.slug) for text in (b"own-source", b"own-hint"))
    assert broken_links(out / team.slug) == []
    (out / "mine").mkdir()
    write_private_files(cup, out)
    assert not (out / team.slug).exists()
    assert (out / "mine").exists()


def test_the_command_writes_public_and_private_files(out, tmp_path):
    cup, private = tournament_with_replays(2), tmp_path / "private"
    umask = os.umask(0o022)
    try:
        call_command("export_report", cup.slug, out=out, private=private, stdout=io.StringIO())
    finally:
        os.umask(umask)
    assert any(url.endswith(".gif") for url in links_of(out / "cross-table.html").urls)
    assert broken_links(out) == []
    for folder, modes in ((out, {0o644, 0o755}), (private, {0o600, 0o700})):
        assert {path.stat().st_mode & 0o777 for path in (folder, *folder.rglob("*"))} == modes


def test_the_command_refuses_bad_arguments_before_it_writes(cup, out):
    running = make_tournament("Running", state="running")
    for slug, private in (("nothing", None), (running.slug, None), (cup.slug, out / "private")):
        with pytest.raises(CommandError):
            call_command("export_report", slug, out=out, private=private)
    assert not out.exists()


def test_staff_download_a_report_with_hidden_results(cup, out, client, ada, bob):
    change(cup, shown_until=HIDDEN)
    url = f"{cup.get_absolute_url()}report.zip"
    client.force_login(bob)
    assert client.get(url).status_code == 403
    client.force_login(ada)
    assert url in client.get(cup.get_absolute_url()).text
    ZipFile(io.BytesIO(client.get(url).getvalue())).extractall(out)
    (folder,) = out.iterdir()
    assert is_report(folder)
    assert len(files_in(folder / "replays")) == 18
    assert broken_links(folder) == []


def test_a_large_report_is_not_built_in_a_request(cup, client, ada, monkeypatch):
    monkeypatch.setattr(report_view, "MAX_PAIRINGS", 5)
    client.force_login(ada)
    assert client.get(f"{cup.get_absolute_url()}report.zip").url == cup.get_absolute_url()
