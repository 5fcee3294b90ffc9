"""Tests for Unicode in names: meaningful joiners are kept, and invisible characters are not."""

from __future__ import annotations

from typing import Any

import pytest
from django.apps import apps
from django.core.exceptions import ValidationError

from tournament.classroom.teams.membership import NAME_TAKEN, create_team
from tournament.core.errors import Refusal
from tournament.domain.accounts.names import clean_title, same_name_key
from tournament.domain.accounts.rekey_names import renew_keys
from tournament.domain.agents.models import Team
from tournament.domain.courses.models import FIRST
from tournament.domain.layouts.models import CourseLayout

pytestmark = pytest.mark.database

BOARD = "%%%%\n%12%\n%%%%"


@pytest.mark.parametrize(
    "name",
    [
        "\U0001f469\u200d\U0001f4bb",  # a woman and a laptop
        "\U0001f9d1\U0001f3fd\u200d\U0001f680 Crew",  # with a skin tone
        "\U0001f3f3\ufe0f\u200d\U0001f308 Crew",  # with a variation selector
        "\U0001f3f4\U000e0067\U000e0062\U000e0073\U000e0063\U000e0074\U000e007f Scots",
        "\U0001fae9 newer than this Python",
        "\u0645\u06cc\u200c\u0631\u0648\u06cc\u0645",  # Persian for "we go"
        "\u0dc1\u0dca\u200d\u0dbb\u0dd3",  # Sinhala for "Sri"
        "\u09b0\u200d\u09cd\u09af\u09be\u09ac",  # Bengali
        "\u845b\U000e0100\u57ce",  # Japanese, with a character variant
    ],
)
def test_joiners_in_scripts_and_emoji_are_kept(name: str) -> None:
    assert clean_title(name, max_length=40) == name


@pytest.mark.parametrize(
    "name",
    ["Ra\u200dts", "Ra\u200cts", "Rats\u200d", "Ra\u00adts", "Rats \u3164", "Rats \u2800",
     "\u0645\u06cc\u200c\u200c\u0631", "\U0001f98a\u200d", "\U0001f98a\u200dRats",
     "Rats\U000e0061"],
)  # fmt: skip
def test_other_invisible_characters_are_rejected(name: str) -> None:
    with pytest.raises(ValidationError, match="invisible"):
        clean_title(name, max_length=40)


def test_a_redundant_variation_selector_is_removed() -> None:
    assert clean_title("Rats\ufe0f \u2122\ufe0f", max_length=40) == "Rats TM"


@pytest.mark.django_db
def test_name_uniqueness_is_the_same_on_every_database(make_user: Any) -> None:
    names = ["Rats \U0001f98a", "Rats \U0001f43a", "R\u00e4ts", "Rats", "\u0645\u06cc\u200c\u0631"]
    for number, name in enumerate(names):
        create_team(user=make_user(f"u{number}"), name=name, course=FIRST)
        CourseLayout.objects.create(name=name, name_key=same_name_key(name), text=BOARD)
    assert Team.objects.count() == len(names)
    for name in ("RATS \U0001f98a", "R\u00c4TS", "\u0645\u06cc\u0631"):
        with pytest.raises(Refusal, match=NAME_TAKEN):
            create_team(user=make_user(f"late{len(name)}"), name=name, course=FIRST)


@pytest.mark.django_db
def test_the_migration_recomputes_old_name_keys() -> None:
    former = ["owls \u2764\ufe0f", "rats \u2764\ufe0f", "rats \u2764"]
    for number, name in enumerate(former):
        team = Team.objects.create(name=str(number), slug=str(number))
        Team.objects.filter(pk=team.pk).update(name=name, name_key=name)
    renew_keys("agents", "Team")(apps, None)
    keys = list(Team.objects.order_by("slug").values_list("name_key", flat=True))
    assert keys == ["owls \u2764", *former[1:]]
