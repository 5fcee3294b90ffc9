"""Builds a `Download` with distinct teams from the results of reading each submission."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from pacman_engine.teams.engine_copies.signs import EngineCopy
from tournament.classroom.submission_downloads.accounting import Leftovers
from tournament.classroom.submission_downloads.contents import Download, FoundTeam, Person, Skipped
from tournament.classroom.submission_downloads.copies import copy_warnings
from tournament.classroom.submission_downloads.names import distinct_names, valid_name
from tournament.classroom.submission_downloads.submission import Submission
from tournament.classroom.submission_downloads.timestamps import sort_key
from tournament.classroom.submission_downloads.tree import printable
from tournament.core.plurals import listed
from tournament.domain.accounts.names import same_name_key


@dataclass(frozen=True)
class Outcome:
    """The result of reading one submission: its files' hashes, or the `reason` it cannot play."""

    submission: Submission
    sha256: str = ""
    files: Mapping[str, str] = field(default_factory=dict)
    reason: str = ""
    main: str = ""
    other_agents: tuple[str, ...] = ()
    is_starter: bool = False
    engine: EngineCopy | None = None


def summarise(
    outcomes: Sequence[Outcome],
    formats: tuple[str, ...],
    warnings: Sequence[str],
    leftovers: Leftovers,
) -> Download:
    current, skipped = _without_duplicates(outcomes)
    # Broken submissions take part in the naming, so that fixing one does not rename its namesake.
    playing_keys = {_key(one.submission) for one in current if not one.reason}
    named = [one for one in current if not one.reason or _key(one.submission) not in playing_keys]
    names, namesakes = distinct_names([one.submission for one in named])
    keys = Counter(_key(one.submission) for one in named)
    teams = [
        _team(one, name, keys[_key(one.submission)] > 1)
        for one, name in zip(named, names, strict=True)
        if not one.reason
    ]
    name_of = {id(one): name for one, name in zip(named, names, strict=True)}
    skipped += [
        _skipped(one, _full_reason(one), name_of.get(id(one), "")) for one in current if one.reason
    ]
    messages = [
        *warnings,
        _several_agents_warning([one.submission for one in named if not one.reason]),
    ]
    messages += [_unsearched_note(one) for one in named if not one.reason]
    messages.append(_starter_warning({name_of[id(one)]: one for one in named if one.is_starter}))
    messages += copy_warnings(one.submission for one in named if not one.reason)
    for group in namesakes:
        if playing := [
            f"{names[at]} is {named[at].submission.path}" for at in group if not named[at].reason
        ]:
            shared = valid_name(named[group[0]].submission.name)
            messages.append(
                f"{len(group)} submissions have the name {shared}, so they were given distinct "
                f"names: {'; '.join(playing)}."
            )
    return Download(
        teams=tuple(sorted(teams, key=lambda team: same_name_key(team.name))),
        skipped=tuple(sorted([*skipped, *leftovers.skipped], key=lambda one: one.path)),
        formats=formats,
        warnings=tuple(printable(message) for message in messages if message),
        superseded=tuple(old for one in outcomes for old in one.submission.superseded),
        ignored=tuple(leftovers.ignored),
        engines=tuple(one.engine for one in named if not one.submission.baseline),
        own_engine=next(
            (one.engine for one in current if one.submission.baseline and one.engine), None
        ),
    )


def _full_reason(outcome: Outcome) -> str:
    return " ".join(
        filter(None, (outcome.reason, _unsearched_note(outcome), outcome.submission.advice))
    )


def _unsearched_note(outcome: Outcome) -> str:
    """Return a warning if an archive was assumed to be one team but has several agents, or ""."""
    found = outcome.submission
    if not (found.unsearched and outcome.other_agents):
        return ""
    return (
        f"{found.path} was read as one team, because it could not be searched for teams. "
        f"{found.unsearched}"
    )


def _several_agents_warning(playing: Sequence[Submission]) -> str:
    doubtful = [one for one in playing if one.warning]
    if len(doubtful) < 2:
        return "".join(one.warning for one in doubtful)
    return (
        f"{listed([one.path for one in doubtful])} contain several agents and were each read as "
        "one team. If one contains several teams, move them into a download of their own."
    )


def _starter_warning(teams: Mapping[str, Outcome]) -> str:
    def others(outcome: Outcome, text: str) -> str:
        return text.format(", ".join(outcome.other_agents)) if outcome.other_agents else ""

    if len(teams) == 1:
        ((name, one),) = teams.items()
        also = others(one, " It also has {}.")
        return f"{name} plays with {one.main}, which looks like unchanged starter code.{also}"
    # Teams with another agent come first, because they may have meant that one.
    ordered = sorted(teams.items(), key=lambda item: not item[1].other_agents)
    names = listed([name + others(one, " (also has {})") for name, one in ordered])
    return (
        names and f"{len(teams)} teams play with what looks like unchanged starter code: {names}."
    )


def _key(submission: Submission) -> str:
    return f"baseline:{submission.key}" if submission.baseline else submission.key


def _without_duplicates(outcomes: Sequence[Outcome]) -> tuple[list[Outcome], list[Skipped]]:
    """Skip a submitter's duplicate and older submissions. An undated one never counts as older."""
    by_submitter: dict[tuple[str, str], list[Outcome]] = defaultdict(list)
    for one in outcomes:
        by_submitter[_key(one.submission), one.submission.name].append(one)
    current, skipped = [], []
    for group in by_submitter.values():
        newest = max(group, key=lambda one: sort_key(one.submission.submitted_at)).submission
        seen: dict[str, Outcome] = {}
        for one in group:
            if one.submission.submitted_at not in (None, newest.submitted_at):
                skipped.append(_skipped(one, f"A newer submission replaces it: {newest.path}."))
            elif one.sha256 and (first := seen.setdefault(one.sha256, one)) is not one:
                skipped.append(_skipped(one, f"It is a duplicate of {first.submission.path}."))
            else:
                current.append(one)
    return current, skipped


def _skipped(outcome: Outcome, reason: str, name: str = "") -> Skipped:
    found = outcome.submission
    people = _people(found) if name and not found.baseline else None
    return Skipped(
        found.path, printable(reason.strip()), found.other_paths, name, outcome.other_agents, people
    )


def _people(found: Submission) -> tuple[Person, ...]:
    return tuple(replace(one, name=printable(one.name)) for one in found.people)


def _team(outcome: Outcome, name: str, shares_key: bool) -> FoundTeam:
    found = outcome.submission
    return FoundTeam(
        key=printable(f"{_key(found)}:{name}" if shares_key else _key(found)),
        name=name,
        path=found.path,
        sha256=outcome.sha256,
        files=outcome.files,
        people=_people(found),
        remarks=found.remarks,
        submitted_at=found.submitted_at,
        late=found.late,
        baseline=found.baseline,
        former_key=found.former_key,
        main=outcome.main,
        other_agents=outcome.other_agents,
    )
