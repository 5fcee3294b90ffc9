"""The message that tells an instructor when submitted engines differ from the course's rules."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

from pacman_engine.rules import CLASSIC, Rules
from pacman_engine.rules.options import PRESETS
from pacman_engine.rules.text import changes_phrase
from pacman_engine.teams.engine_copies.signs import EngineCopy


class RulesNotice(NamedTuple):
    """A message for the instructor, in three parts.

    `finding` describes the most common differing engine, and `rest` any other engines. `suggestion`
    is the rules to switch to, if any.
    """

    finding: str
    suggestion: Rules | None
    rest: str


def rules_notice(
    engines: Sequence[EngineCopy | None], in_use: Rules, own: EngineCopy | None = None
) -> RulesNotice | None:
    """Summarise the submitted engines whose rules differ from `in_use`, or return None.

    `engines` has one item per submission. Unchanged engines are not reported, because a course can
    change its rules without handing out a new engine. Differing rules are not suggested if `in_use`
    or the standard rules are more common, because the difference is then probably a student's
    experiment. If the instructor's `own` engine differs, only that engine is reported.
    """
    if own and own.rules != CLASSIC.name and not own.may_play(in_use):
        finding = (
            f"The course's own files contain an engine {_description(own.rules, own.problem)}."
        )
        return RulesNotice(finding, None if own.problem else _suggestion(own.rules, in_use), "")
    copies = [one for one in engines if one]
    agreeing = sum(one.may_play(in_use) for one in copies)
    groups = Counter((one.rules, one.problem) for one in copies if not one.may_play(in_use))
    standard = groups.pop((CLASSIC.name, ""), 0)
    if not groups:
        return None
    ((name, problem), count), *others = groups.most_common()
    submissions = f"{len(engines)} submission{'s' * (len(engines) != 1)}"
    finding = f"{count} of {submissions} {_contain(count)} an engine {_description(name, problem)}."
    rest = []
    is_outnumbered = max(agreeing, standard) > count
    if is_outnumbered:
        usual = max(agreeing, standard)
        kind = "rules in use" if usual == agreeing else "standard rules"
        rest.append(f"However, {usual} contain one with the {kind}.")
    if others:
        (second, size), more = others[0], sum(size for _, size in others[1:])
        rest.append(f"Another {size} {_contain(size)} one {_description(*second)}.")
        rest += [f"Other rules occur in {more} more."] if more else []
    suggestion = None if problem or is_outnumbered else _suggestion(name, in_use)
    return RulesNotice(finding, suggestion, " ".join(rest))


def _contain(count: int) -> str:
    return "contains" if count == 1 else "contain"


def _description(name: str, problem: str) -> str:
    if problem:
        return f"whose rules are not supported: {problem}"
    return f"with {'full sight' if name == 'full-sight' else changes_phrase(Rules.named(name))}"


def _suggestion(name: str, in_use: Rules) -> Rules:
    """Return the preset `name`, or else `in_use` with the options that `name` specifies."""
    found = Rules.named(name)
    return found if name in PRESETS else in_use.changed(found.options)
