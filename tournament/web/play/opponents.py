"""The opponents and the default match on the *Play* page."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, replace
from typing import Any

from pacman_engine.rules import Rules
from pacman_engine.trials.comparison import OPPONENTS, TYPICAL_MATCHES
from pacman_engine.trials.ladder import LADDER, descriptions, label
from pacman_engine.trials.plan import Document
from pacman_engine.trials.records import records_of
from tournament.domain.agents import public_sources
from tournament.domain.agents.models import Agent, Team
from tournament.domain.agents.selectors import playing_agent
from tournament.domain.courses.models import AnyCourse
from tournament.pipeline.submissions.trial_ladder import changes_since, course_ladder

FIRST_LAYOUT = "meadow"
"""A small, open layout, on which the starter scores and eats an invader within 100 moves."""
_NO_LEVEL = "Submit your code to get a level."


@dataclass(frozen=True)
class Opponent:
    """A team to play against. `name` identifies it in the page's URL and in the browser's storage.

    `url` is the URL of its code. It is empty if the user's team plays against itself, and for a
    course's baseline whose code is private.
    """

    name: str
    label: str
    description: str
    url: str
    is_beaten: bool = False


def page_context(
    course: AnyCourse, rules: Rules, layouts: Collection[str], team: Team | None
) -> dict[str, Any]:
    """Return the *Play* page's context for the match settings and the comparison dialog.

    The page shows the level of `team`, so pass it only if the visitor may see that level. Browser
    matches do not change the level.
    """
    built_in, published = _built_in(rules), _published(course)
    steps = {one["opponent"]: one for one in (course_ladder(team) if team else [])}
    rungs = _course_rungs(steps, built_in, published) or {name: built_in[name] for name in LADDER}
    measured = _measured_submission(team)
    records = records_of(measured.trial.report) if measured else []
    beaten = {record.opponent for record in records if record.is_beaten}
    ladder = [replace(one, is_beaten=key in beaten) for key, one in rungs.items()]
    on_ladder = {one.name for one in ladder}
    others = [one for one in (*built_in.values(), *published.values()) if one.name not in on_ladder]
    playable = [one for one in (*ladder, *others) if one.url]
    return {
        "ladder": ladder,
        "others": others,
        "playable": playable,
        "progress": f"v{measured.version} {measured.level}." if measured else _NO_LEVEL,
        "mirror": Opponent("self", "Self", "A mirror match: your code plays both sides.", ""),
        "first_opponent": next((one for one in playable if not one.is_beaten), playable[0]).name,
        "first_layout": FIRST_LAYOUT if FIRST_LAYOUT in layouts else next(iter(layouts)),
        "usual_opponents": OPPONENTS,
        "usual_matches": TYPICAL_MATCHES,
    }


def _measured_submission(team: Team | None) -> Agent | None:
    """Return the team's active submission if it has a level on the current ladder and game."""
    agent = playing_agent(team) if team else None
    return agent if agent and agent.level and not changes_since(agent.trial) else None


def _course_rungs(
    steps: dict[str, Document], built_in: dict[str, Opponent], published: dict[int, Opponent]
) -> dict[str, Opponent]:
    """Return an opponent for each baseline on a course's own ladder."""
    agents = Agent.objects.filter(pk__in=[step["submission"] for step in steps.values()])
    digests = dict(agents.values_list("pk", "sha256"))
    rungs = {}
    for key, step in steps.items():
        private = Opponent(key, step["label"], "Its code is private. Play it in Practice.", "")
        sample = built_in.get(public_sources.sample_name(digests[step["submission"]]))
        found = sample or published.get(step["submission"]) or private
        rungs[key] = replace(found, label=step["label"])
    return rungs


def _built_in(rules: Rules) -> dict[str, Opponent]:
    teams = public_sources.baselines()
    return {
        name: Opponent(name, label(name), text, public_sources.download_url(teams[name].sha256))
        for name, text in descriptions(rules).items()
    }


def _published(course: AnyCourse) -> dict[int, Opponent]:
    return {
        agent.pk: Opponent(
            f"{agent.team.slug}-v{agent.version}",
            str(agent),
            "A published submission.",
            public_sources.download_url(agent.sha256),
        )
        for agent in public_sources.published(course)
    }
