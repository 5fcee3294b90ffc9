"""The teams of the `run` command, and the names under which the public report shows them.

A neutral name is stored in the private database, so later runs with the same folder keep it.
"""

from __future__ import annotations

import hashlib
import os
import secrets
from collections.abc import Sequence

from tournament.classroom.submission_downloads.contents import FoundTeam
from tournament.classroom.submission_downloads.personal_names import (
    is_certainly_a_group,
    personal_names_in,
)
from tournament.classroom.teams import membership
from tournament.classroom.teams.personal_names import taken_names
from tournament.core.files import store
from tournament.core.plurals import listed
from tournament.domain.accounts.names import same_name_key, unique_slug
from tournament.domain.accounts.personal_names import TeamNames, neutral_name
from tournament.domain.agents.models import Team
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import FIRST, Course
from tournament.domain.tournaments.models import Tournament
from tournament.processes.run.options import Options


def teams_for(found: Sequence[FoundTeam], options: Options) -> list[Team]:
    """Return each submission's team, creating the missing ones. Call this in a transaction.

    The team of an earlier run keeps its public name, unless `--team-names` is given.
    """
    course = lock(FIRST)
    teams = {same_name_key(team.known_as): team for team in Team.objects.all()}
    taken = taken_names(Team.objects.all()) | {same_name_key(one.name) for one in found}
    secret, new, renamed = _secret(found, options.seed), {}, {}
    personal = personal_names_in(found)
    for one in found:
        team = teams.get(same_name_key(one.name))
        name = one.name
        if _is_neutral(one, team, options.team_names, personal):
            has_one = team and team.private_name
            name = team.name if team and has_one else neutral_name(secret + one.name, taken)
        if team is None:
            new[name] = one
            continue
        private_name = "" if name == one.name else one.name
        if same_name_key(name) != team.name_key:
            renamed[team] = name
        if (team.name, team.private_name, team.is_baseline) != (name, private_name, one.baseline):
            team.name, team.private_name, team.is_baseline = name, private_name, one.baseline
            team.save()
    membership.store_names(renamed, {})
    teams |= _create(course, new)
    return [teams[same_name_key(one.name)] for one in found]


def _is_neutral(found: FoundTeam, team: Team | None, choice: str, personal: set[str]) -> bool:
    if found.baseline or choice == TeamNames.DOWNLOAD:
        return False
    if team and not choice:
        return bool(team.private_name)
    return choice == TeamNames.NEUTRAL or found.name in personal


def _secret(found: Sequence[FoundTeam], seed: str) -> str:
    """Return the secret from which new neutral names are derived.

    Names affect the draw, so the same seed must give the same names. A seed may be easy to guess,
    so the secret also depends on the whole class's code, which no student has.
    """
    if not seed:
        return secrets.token_hex()
    digest = hashlib.sha256(os.fsencode(seed))
    for sha256 in sorted(one.sha256 for one in found):
        digest.update(store.get(sha256))
    return digest.hexdigest()


def _create(course: Course, new: dict[str, FoundTeam]) -> dict[str, Team]:
    """Create teams with these public names, and return them by their names in the download."""
    private = {name: one.name for name, one in new.items() if name != one.name}
    made = membership.create_empty_teams(course, list(new), private_names=private)
    slugs = membership.taken_slugs(Team.objects.all())
    for team in made:
        team.is_baseline = new[team.name].baseline
        if team.private_name:  # This slug names the team's private folder.
            team.former_slugs = [unique_slug(team.private_name, slugs, "team")]
    Team.objects.bulk_update(made, ["is_baseline", "former_slugs"], 200)
    return {same_name_key(team.known_as): team for team in made}


def report_lines(path: str, found: Sequence[FoundTeam], tournament: Tournament) -> list[str]:
    """Return the report's location. It is called safe only if no name in it can be a person's."""
    shown = dict(tournament.entries.values_list("team__name", "team__private_name"))
    kept = [one.name for one in found if one.name in shown and not is_certainly_a_group(one)]
    personal = personal_names_in(found)
    replaced = personal.intersection(shown.values())
    if people := [name for name in kept if name in personal]:
        return [
            f"Report (shows people's names): {path}",
            f"  To replace {listed(people)} with neutral names, use --team-names groups.",
        ]
    lines = [
        f"Report (shows team names):     {path}"
        if kept
        else f"Report (safe to publish):      {path}"
    ]
    if kept:
        lines.append(f"  If any of these is a person, use --team-names neutral: {listed(kept)}")
    if doubtful := [one.name for one in found if one.name in replaced and not one.people]:
        lines.append(
            f"  Neutral names replace {listed(doubtful)}. If no name in the download is a "
            "person's, use --team-names download."
        )
    return lines
