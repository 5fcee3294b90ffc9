"""Operators' scripts import the models by the paths that earlier releases had."""

from importlib import import_module

import pytest
from django.apps import apps

RELEASED_APPS = (
    "accounts agents contests courses grades layouts notices practice ratings replays series"
    " standings tournaments volunteers"
)


@pytest.mark.parametrize("label", RELEASED_APPS.split())
def test_the_released_path_imports_the_models_of_the_app(label):
    assert import_module(f"tournament.{label}.models") is apps.get_app_config(label).models_module


def test_every_app_with_models_has_the_short_path():
    for app in apps.get_app_configs():
        if app.name.startswith("tournament.") and app.models_module:
            assert import_module(f"tournament.{app.label}.models") is app.models_module


def test_every_form_of_the_import_statement_works():
    import tournament.agents.models
    from tournament.accounts.models import User
    from tournament.contests import models

    assert tournament.agents.models.Team is apps.get_model("agents", "Team")
    assert User is apps.get_model("accounts", "User")
    assert models.Contest is apps.get_model("contests", "Contest")


def test_other_modules_of_a_moved_app_are_not_found():
    with pytest.raises(ModuleNotFoundError):
        import_module("tournament.accounts.views")
