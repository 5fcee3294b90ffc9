"""Template tags and filters that give a shared component its display data."""

from __future__ import annotations

from django import template

from tournament.web.common.check_steps import CheckSteps
from tournament.web.common.deadline_item import closing_words
from tournament.web.common.failure_card import failure_card

register = template.Library()
register.filter("check_steps", lambda steps: CheckSteps(steps))
register.filter("closing_words", closing_words)
register.simple_tag(failure_card)
