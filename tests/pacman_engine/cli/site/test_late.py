"""Tests of `submit --late` against the real site."""

from datetime import timedelta

import pytest
from django.utils import timezone

from pacman_engine.cli.local.new import starter
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import add_agent, enter_teams, make_tournament
from tournament.domain.agents.models import Agent, Check
from tournament.domain.tournaments.models import LateChoice

HOUR = timedelta(hours=1)


@pytest.fixture(autouse=True)
def window(gateway, bobs_team, eves_team, tmp_path, monkeypatch):
    """Bob's team has entered v1 in a tournament whose late window is open."""
    (tmp_path / "myTeam.py").write_text(starter("classic"))
    monkeypatch.chdir(tmp_path)

    def accept(seconds):
        Check.objects.update(state="done")
        Agent.objects.update(state="ready")

    monkeypatch.setattr("pacman_engine.client.submitting.sleep", accept)
    for team in (bobs_team, eves_team):
        add_agent(team, uploaded_at=timezone.now() - 2 * HOUR)
    return open_window("Cup", [bobs_team, eves_team])


def open_window(name, teams):
    now = timezone.now()
    cup = make_tournament(
        name, state="finished", submissions_close_at=now - HOUR, late_until=now + HOUR
    )
    enter_teams(cup, teams)
    cup.gradings.create(name=name, parts=parts_of(participation=10), late_penalty=35)
    return cup


def chosen():
    return list(LateChoice.objects.values_list("tournament__slug", "agent__version"))


def test_a_push_keeps_the_entry_and_says_how_to_replace_it(cli):
    done = cli("submit")
    assert (done.code, chosen()) == (0, [])
    assert all(fact in done.out for fact in ("keeps v1", "costs 3.5 marks", "submit --late"))
    assert all(fact in cli("status").out for fact in ("keeps its entry, v1", "3.5 marks"))
    for _ in range(2):
        done = cli("submit", "--late", "--yes")
        assert (done.code, done.err, chosen()) == (0, "", [("cup", 2)])
        assert "costs 3.5 marks" in done.out


@pytest.mark.parametrize("options", [["--late"], ["--yes"], ["--tournament", "cup"]])
def test_without_a_terminal_nothing_is_sent_unless_the_price_is_accepted(cli, options):
    assert (cli("submit", *options).code, Agent.objects.count()) == (2, 2)


@pytest.mark.parametrize(("answer", "choices"), [(b"y\n", 1), (b"\n", 0), (b"", 0)])
def test_a_terminal_shows_the_price_and_asks(cli, monkeypatch, answer, choices):
    monkeypatch.setattr("pacman_engine.cli.site.late.is_interactive", lambda: True)
    done = cli("submit", "--late", stdin=answer)
    assert (done.code, len(chosen())) == (0, choices)
    assert done.out.index("costs 3.5 marks") < done.out.index("[y/N]")


def test_one_of_several_windows_must_be_named(cli, bobs_team, eves_team):
    open_window("Shield", [bobs_team, eves_team])
    assert "--tournament cup or shield" in cli("submit", "--late", "--yes").err
    assert "no effect" in cli("submit", "--late", "--yes", "--tournament", "vase").err
    assert chosen() == []
    cli("submit", "--late", "--yes", "--tournament", "shield")
    assert chosen() == [("shield", 2)]
