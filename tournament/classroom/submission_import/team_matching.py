"""Suggesting the team that an imported submission belongs to, without the database."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from tournament.classroom.submission_downloads.contents import FoundTeam
from tournament.classroom.teams.membership import size_limit_text
from tournament.domain.agents.models import ImportedSubmitter

from .course_state import CourseState, name_digest
from .destinations import NEW_BASELINE, SKIP, Destination, for_people
from .people_matching import PersonMatch

MAX_CANDIDATES = 8


@dataclass(frozen=True)
class Suggestion:
    """The likely destinations of a submission. There are none if it matches nobody.

    `doubt` explains why the instructor must decide. Without a doubt, there is at most one option.
    """

    options: Sequence[Destination] = ()
    doubt: str = ""
    evidence: str = ""


def suggest(found: FoundTeam, matches: Sequence[PersonMatch], state: CourseState) -> Suggestion:
    fresh = _from_course(found, matches, state)
    earlier = state.earlier(found)
    return _from_earlier(earlier, fresh, found, matches, state) if earlier else fresh


def _from_course(
    found: FoundTeam, matches: Sequence[PersonMatch], state: CourseState
) -> Suggestion:
    named = [Destination(team) for team in state.teams_named(found)]
    several = "Several teams have this name, or had it before." if len(named) > 1 else ""
    if found.baseline:
        return Suggestion(named or [NEW_BASELINE], several)
    people = [match.person for match in matches if match.person]
    options = for_people(people, state)
    if doubts := [match.doubt for match in matches if match.doubt]:
        likeliest = [match.candidates[0] for match in matches if match.candidates]
        guesses = [likeliest] + [
            [*people, one]
            for match in matches
            if match.doubt
            for one in match.candidates[:MAX_CANDIDATES]
        ]
        possible = [option for guess in guesses for option in for_people(guess, state)]
        return Suggestion([*possible, *options, *named], " ".join(doubts))
    if not people:
        # Any student can give a team the name of a person, and would then see that person's code.
        is_person = any(one.email or one.login or one.student_id for one in found.people)
        if is_person and any(one.team and state.sizes[one.team.pk] for one in named):
            return Suggestion(named, "A team has this name, but the submitter is not a member.")
        return Suggestion(named, several, "by team name" if named else "")
    if len(options) > 1:
        return Suggestion(options + named, "The submitters are not all in the same team.")
    (only,) = options
    if named and Destination(only.team) not in named:
        joined = [Destination(one.team, only.joining) for one in named]
        doubt = "A team has this name, but the submitter is not a member."
        return Suggestion(options + joined + named, doubt)
    if not only.is_possible(state):
        return Suggestion((), size_limit_text(state.course))
    return Suggestion(options)


def _from_earlier(
    earlier: ImportedSubmitter,
    fresh: Suggestion,
    found: FoundTeam,
    matches: Sequence[PersonMatch],
    state: CourseState,
) -> Suggestion:
    """Suggest the team that the last import chose, and ask if the people or code have changed."""
    team = state.teams.get(earlier.team_id or 0)
    same = Destination(team) if team else SKIP
    people = [match.person for match in matches if match.person]
    added = [one for one in people if str(one.pk) not in earlier.people]
    is_same_code = earlier.sha256 == found.sha256
    remembered = Suggestion([same], evidence="as in the last import")
    if team is None:
        if is_same_code and not added:
            return remembered
        doubt = "You skipped this submission before, but its code or the roster has changed."
        return Suggestion(fresh.options, doubt)
    options = [same, *fresh.options]
    joining = tuple(one for one in added if not state.team_of(one))
    larger = Destination(team, joining)
    if earlier.name != name_digest(found):
        doubt = f"This submitter had a different name when you imported it for {team}."
        return Suggestion([larger, *options], doubt)
    for one in added if is_same_code else people:
        now = state.team_of(one)
        if now and now.pk not in (team.pk, earlier.people.get(str(one.pk))):
            return Suggestion(options, f"This was imported for {team}, but {one} is now in {now}.")
    if not joining or team.is_baseline:
        return remembered
    if state.sizes[team.pk] or not larger.is_possible(state):
        return Suggestion([larger, *options], f"{joining[0]} is not a member of {team}.")
    return Suggestion([larger], evidence=remembered.evidence)
