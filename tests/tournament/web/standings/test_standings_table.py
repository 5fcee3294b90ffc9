"""Tests for the columns that the site's standings and a report's standings share."""

import re

import pytest
from django.template.loader import render_to_string

from tournament.domain.agents.models import Agent, Team
from tournament.domain.tournaments.models import Entry
from tournament.results.standings.points import Tally
from tournament.results.standings.selectors import StandingsLine
from tournament.web.standings.rating_plots import Axis
from tournament.web.standings.standings_rows import report_row, site_row
from tournament.web.standings.standings_table import report_table, site_table

TALLY = Tally(jobs=4, won=2, drawn=1, void=1, score=-7)


def line(**fields):
    team = Team(pk=1, name="Owls", slug="owls")
    entry = Entry(team=team, agent=Agent(version=3), **fields)
    return StandingsLine(entry, TALLY, 2, 1 if entry.is_active else None, opponents=12)


def on_site(shown):
    table = site_table("", [site_row(shown, "swiss", likely_ranks=(1, 2))])
    return render_to_string("tournaments/_standings_table.html", {"table": table})


def in_report(shown):
    axis = Axis(0, 0)
    table = report_table("", [report_row(shown, "owls.html", None, axis, None)])
    context = {"table": table, "axis": axis, "offline": True}
    return render_to_string("tournaments/_standings_table.html", context)


def cells_by_heading(html):
    cells = re.findall(r"<t[hd] [^>]*>(.*?)</t[hd]>", html, re.S)
    texts = [" ".join(re.sub(r"<[^>]*>", "", cell).split()) for cell in cells]
    half = len(texts) // 2
    return dict(zip(texts[:half], texts[half:], strict=True))


def test_the_site_and_the_report_pick_their_columns():
    shared = {
        "Points": "7 (12)",
        "Won": "2",
        "Drawn": "1",
        "Lost": "0",
        "Score": "\N{MINUS SIGN}7",
        "Forfeits": "2",
    }
    assert cells_by_heading(on_site(line())) == shared | {
        "Rank": "1 likely 1\N{EN DASH}2",
        "Team": "Owls v3 2 won, 1 drawn, 0 lost, 1 void · 2 forfeits",
        "Pairings": "4 1 void",
    }
    assert cells_by_heading(in_report(line())) == shared | {
        "Rank": "1",
        "Team": "Owls 2 won, 1 drawn, 0 lost, 1 void",
        "Rating": "Unrated",
        "95% interval": "",
    }


@pytest.mark.parametrize("render", [on_site, in_report])
def test_a_removed_team_has_no_figures_and_no_reason(render):
    _, team, *figures = cells_by_heading(render(line(state="withdrawn", reason="Left"))).values()
    assert set(figures) == {"\N{EN DASH}"}
    assert "Left" not in team
