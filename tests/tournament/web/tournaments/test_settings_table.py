"""Tests that the form, the REST API and `run` agree on every row of the table of settings."""

from functools import reduce

import pytest

from tests.tournament.factories import make_tournament
from tests.tournament.simulated_term import FORM
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.settings_table import KNOCKOUT, SCORING, SETTINGS
from tournament.pipeline.planning.drafts import create_tournament
from tournament.pipeline.planning.setting_choices import SettingChoices, stored_settings
from tournament.pipeline.planning.setting_validation import validate
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import flag, parse_options
from tournament.processes.run.tournament_settings import tournament_settings
from tournament.web.api.problems import Problem
from tournament.web.api.tournament_settings import NewTournament, validated_settings
from tournament.web.tournaments.forms import TournamentForm

NUMBERS = [one for one in SETTINGS.values() if one.range and one.flag]


def through_the_form(values, course):
    form = TournamentForm(FORM | values, course=course)
    return form.values() if form.is_valid() else None


def through_the_api(values, course):
    body = {"name": "Cup", "limits": {}}
    for name, value in values.items():
        (body["limits"] if SETTINGS[name].is_limit else body)[SETTINGS[name].api.name] = value
    try:
        return validated_settings(NewTournament.model_validate(body), course)
    except Problem:
        return None


def through_run(values, course):
    flags = [f"{flag(SETTINGS[name].flag.option)}={value}" for name, value in values.items()]
    try:
        return tournament_settings(parse_options(["teams", *flags], "pacman-tournament"))
    except RunError:
        return None


@pytest.mark.parametrize("read", [through_the_form, through_the_api, through_run])
def test_a_number_is_accepted_exactly_within_its_range(course, read):
    for setting in NUMBERS:
        low, high = setting.range
        others = {"move": 60, "warning": 0.01}
        if setting.name in KNOCKOUT:
            others["system"] = "knockout"
        if setting.name in SCORING:
            others |= {"win_points": 100, "draw_points": 0}
        for value in (low, high):
            fields = read(others | {setting.name: value}, course)
            path = ("limits", setting.name) if setting.is_limit else (setting.name,)
            assert reduce(dict.get, path, fields) == value, setting.name
        for value in (low - 1, high + 1):
            assert read(others | {setting.name: value}, course) is None, setting.name


def test_the_page_shows_every_setting(settings, rivals, client_of, ada):
    settings.PYMW_INTERFACE = "boinc"
    draft = make_tournament(layouts=["meadow"])
    page = client_of(ada).get(f"{draft.get_absolute_url()}settings/").text
    names = ["release" if name == "results" else name for name in SETTINGS]
    names.remove("frozen_at")  # shown only where a freeze is stored
    assert [name for name in names if f'id="id_{name}"' not in page] == []


def test_a_draft_gives_back_every_setting(settings, rivals):
    settings.PYMW_INTERFACE = "boinc"
    choices = SettingChoices(FIRST)
    given = {"name": "Cup", "teams": [team.pk for team in rivals], "mazes": [7], "move": 2.5}
    draft = create_tournament(actor=None, course=FIRST, **validate(given, choices))
    stored = stored_settings(draft)
    assert stored | {"teams": sorted(stored["teams"])} == choices.defaults | given
