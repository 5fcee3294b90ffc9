"""Planning of the changes that importing a download would make to a course. Nothing is saved."""

from __future__ import annotations

import hashlib
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from enum import StrEnum
from itertools import chain, count

from django.db.models import Model
from django.utils.crypto import salted_hmac

from tournament.classroom.submission_downloads.contents import Download, FoundTeam
from tournament.classroom.submission_downloads.personal_names import personal_names_in
from tournament.classroom.tables.import_questions import Question, Questions, examples, field_name
from tournament.classroom.tables.team_cells import with_suffix
from tournament.classroom.teams.personal_names import People, is_named_after
from tournament.domain.accounts.names import same_name_key
from tournament.domain.accounts.personal_names import TeamNames, is_numbered_group, neutral_name
from tournament.domain.agents.models import Team
from tournament.domain.agents.states import AgentState
from tournament.domain.courses.models import Course
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.models import Tournament

from .closed_tournaments import closed_tournaments, deadline_choices
from .course_state import CourseState, key_digest
from .destinations import NEW_BASELINE, NO_MEMBERS, SKIP, Destination, from_code
from .people_matching import PersonMatch, SubmitterMatcher
from .team_matching import Suggestion, suggest

# A platform may use another time zone than the course. Code is not replaced within this margin.
_TIME_ZONE_MARGIN = timedelta(days=1)
_NAME_SALT = "tournament.submission_import.names"


class Outcome(StrEnum):
    """The effect of an import on one submission. The values are labels."""

    UNDECIDED = "Answer needed"
    NEW_TEAM = "New team"
    NEW_SUBMISSION = "New submission"
    SKIPPED = "Skipped"
    UNCHANGED = "Unchanged"


@dataclass(eq=False)
class Step:
    """The planned change for one submission. `new_name` is the name of the team to create.

    `submitted_at` is the time that the download states, if it states one.
    """

    found: FoundTeam
    matches: Sequence[PersonMatch]
    suggestion: Suggestion
    submitted_at: datetime | None
    destination: Destination = SKIP
    outcome: Outcome = Outcome.UNDECIDED
    note: str = ""
    new_name: str = ""
    is_neutral: bool = False  # True if `new_name` replaces the name in the download
    is_chosen: bool = False  # True if the instructor chose the destination

    @property
    def id(self) -> str:
        """The name of the form field for this submission's destination."""
        return field_name("team", key_digest(self.found))

    @property
    def adds_submission(self) -> bool:
        return self.outcome in (Outcome.NEW_TEAM, Outcome.NEW_SUBMISSION)

    def misses(self, tournament: Tournament) -> bool:
        """Return True if the submission is undated or later than the tournament's past deadline."""
        cutoff = deadlines.cutoff(tournament)
        return not (self.submitted_at and cutoff and self.submitted_at <= cutoff)

    @property
    def submitted_text(self) -> str:
        return f"{self.submitted_at:%-d %b %Y, %H:%M %Z}" if self.submitted_at else ""

    @property
    def may_be_on_time(self) -> bool:
        """True if the download says nothing about when the submission was made."""
        return not (self.submitted_at or self.found.late)

    def send_to(self, destination: Destination, note: str = "") -> None:
        self.destination, self.note = destination, note
        if destination.is_skipped:
            self.outcome = Outcome.SKIPPED
        else:
            self.outcome = Outcome.NEW_SUBMISSION if destination.team else Outcome.NEW_TEAM


@dataclass
class Plan:
    """All the changes that an import would make, and the questions that it raises.

    The new submissions count as on time for the tournament `on_time_for`. Those that are late
    according to the download do so only if `includes_late` is set.
    """

    state: CourseState
    steps: list[Step]
    questions: list[Question] = field(default_factory=list)
    on_time_for: Tournament | None = None
    includes_late: bool = False
    team_names: TeamNames = TeamNames.GROUPS

    @property
    def counts(self) -> Counter[Outcome]:
        return Counter(step.outcome for step in self.steps)

    @property
    def additions(self) -> list[Step]:
        return [step for step in self.steps if step.adds_submission]

    @property
    def retired(self) -> list[Team]:
        """The memberless teams to retire, because their submitters now submit for another team."""
        decided = [one for one in self.steps if one.outcome != Outcome.UNDECIDED]
        moved = [one for one in decided if not one.destination.is_skipped]
        before = {row.team_id for one in moved if (row := self.state.earlier(one.found))}
        used = {one.destination.team for one in moved}
        playing = (
            t for t in self.state.teams.values() if t.plays_without_members and not t.retired
        )
        return [team for team in playing if team.pk in before and team not in used]

    def backdated_for(self, step: Step) -> Tournament | None:
        """Return the tournament to whose deadline the submission is backdated, if any."""
        counts = self.includes_late or step.may_be_on_time
        tournament = self.on_time_for
        return tournament if tournament and counts and step.misses(tournament) else None

    @property
    def unanswered(self) -> list[Question]:
        return [question for question in self.questions if not question.answer]

    @property
    def digest(self) -> str:
        """The SHA-256 hex digest of the plan, used to check that it still matches the preview."""
        steps = [
            (step.id, step.outcome, step.destination.code, step.new_name, step.note)
            for step in self.steps
        ]
        summary = (steps, self.on_time_for and self.on_time_for.pk, self.includes_late)
        return hashlib.sha256(ascii(summary).encode()).hexdigest()


def plan_import(course: Course, download: Download, answers: Mapping[str, str]) -> Plan:
    """Plan the import of a download, given the instructor's answers so far. Saves nothing."""
    state, questions = CourseState(course), Questions(answers)
    index = SubmitterMatcher(state.people, state.merges)
    plan = Plan(state, [], questions.asked)
    for found in download.teams:
        matches = [] if found.baseline else index.match(found)
        at = found.submitted_at
        if at:
            at = at.astimezone(course.zone) if at.tzinfo else at.replace(tzinfo=course.zone)
        plan.steps.append(Step(found, matches, suggest(found, matches, state), at))
    _choose_destinations(plan, questions, answers)
    _resolve_duplicates(plan, questions)
    _compare_with_existing(plan, questions)
    if answers.get("names") in set(TeamNames):
        plan.team_names = TeamNames(answers["names"])
    _name_new_teams(plan)
    _choose_deadline(plan, questions)
    return plan


def choices_for(step: Step, state: CourseState, *more: Destination | None) -> dict[str, str]:
    """Return {code: label} for the submission's suggested destinations and those in `more`."""
    options = (*step.suggestion.options, *filter(None, more), NO_MEMBERS, SKIP)
    return {one.code: one.label for one in options if one.is_possible(state)}


def _choose_destinations(plan: Plan, questions: Questions, answers: Mapping[str, str]) -> None:
    unmatched = []
    for step in plan.steps:
        suggestion, name = step.suggestion, step.found.name
        chosen = _chosen(step, answers, plan.state)
        if suggestion.doubt:
            text = f"{suggestion.doubt} What should happen to the submission “{name}”?"
            questions.ask(step.id, f"“{name}”", text, choices_for(step, plan.state, chosen))
        if chosen:
            step.send_to(chosen, "your choice")
            step.is_chosen = True
        elif suggestion.doubt:
            continue
        elif suggestion.options:
            step.send_to(suggestion.options[0], suggestion.evidence)
        elif plan.state.students:
            unmatched.append(step)
        else:
            step.send_to(NO_MEMBERS)
    if unmatched:
        answer = questions.ask(
            "unmatched",
            "the submissions that match nobody",
            "These submissions match no student and no team:"
            f" {examples(step.found.name for step in unmatched)}."
            " To assign one yourself, select Change in its row below.",
            {NO_MEMBERS.code: "Create teams without members", SKIP.code: "Skip these submissions"},
        )
        for step in unmatched if answer else ():
            step.send_to(SKIP if answer == SKIP.code else NO_MEMBERS)


def _chosen(step: Step, answers: Mapping[str, str], state: CourseState) -> Destination | None:
    chosen, earlier = from_code(answers.get(step.id, ""), state), state.earlier(step.found)
    if earlier and earlier.team_id and earlier.sha256 == step.found.sha256:
        team = state.teams[earlier.team_id]
        if not state.sizes[team.pk] and chosen == (
            NEW_BASELINE if team.is_baseline else NO_MEMBERS
        ):
            return None  # another import has already created this team
    return chosen


def _resolve_duplicates(plan: Plan, questions: Questions) -> None:
    claims: dict[Model, list[Step]] = defaultdict(list)
    for step in plan.additions:
        for claimed in filter(None, (step.destination.team, *step.destination.joining)):
            claims[claimed].append(step)
    for owner, claimants in claims.items():
        rivals = [step for step in claimants if step.adds_submission]
        if len(rivals) < 2:
            continue
        kept = rivals[0].id
        if len({(step.found.sha256, step.destination) for step in rivals}) > 1:
            kept = questions.ask(
                field_name("duplicate", " ".join(step.id for step in rivals)),
                f"the submissions for {owner}",
                f"There are {len(rivals)} submissions for {owner}. Which one should be imported?",
                {step.id: _describe(step) for step in rivals},
            )
        for step in rivals:
            if not kept:
                step.outcome = Outcome.UNDECIDED
            elif step.id != kept:
                step.send_to(SKIP, f"another submission is used for {owner}")


def _describe(step: Step) -> str:
    found, at = step.found, f", {step.submitted_text}" if step.submitted_at else ""
    return f"{found.name} ({found.path}{at}{', late' if found.late else ''})"


def _compare_with_existing(plan: Plan, questions: Questions) -> None:
    """Leave out code that a team already has, and ask before replacing code that may be newer."""
    doubtful = []
    for step in plan.additions:
        team = step.destination.team
        if team is None or not (versions := plan.state.versions[team.pk]):
            continue
        earlier = plan.state.earlier(step.found)
        earlier = earlier if earlier and earlier.team_id == team.pk else None
        is_decided = earlier and earlier.sha256 == step.found.sha256 and not step.is_chosen
        if is_decided or step.found.sha256 == versions[0].sha256:
            step.outcome = Outcome.UNCHANGED
            continue
        newest = next((one for one in versions if one.state != AgentState.REJECTED), versions[0])
        at, last_time = step.submitted_at, earlier and earlier.submitted_at
        if at and last_time and at != last_time and newest.is_imported:
            is_newer = at > last_time
        elif any(one.sha256 == step.found.sha256 for one in versions):
            is_newer = False
        else:
            is_newer = newest.is_imported or bool(
                at and at > newest.uploaded_at + _TIME_ZONE_MARGIN
            )
        if not is_newer:
            doubtful.append((step, f"{team} v{newest.version}"))
    if doubtful:
        _ask_about_newer(doubtful, questions)


def _ask_about_newer(doubtful: Sequence[tuple[Step, str]], questions: Questions) -> None:
    choices = {
        "keep": "Keep the submission on the site",
        "replace": "Import the download's code as the newest submission",
    }
    common = "each"
    if len(doubtful) > 1:
        common = questions.ask(
            "newer",
            "the newer submissions on the site",
            "These submissions on the site may be newer than the download:"
            f" {examples(version for _, version in doubtful)}.",
            choices | {"each": "Decide for each team"},
        )
    for step, version in doubtful:
        answer = common
        if common == "each":
            text = f"{version} on the site may be newer than “{step.found.name}” in the download."
            answer = questions.ask(field_name("newer", step.id + version), version, text, choices)
        if answer == "replace":
            step.note = f"replaces {version}"
        else:
            step.outcome = Outcome.UNCHANGED if answer else Outcome.UNDECIDED
            step.note = f"{version} may be newer"


def _name_new_teams(plan: Plan) -> None:
    teams = plan.state.teams.values()
    taken = {key for team in teams for key in (team.name_key, team.former_key)}
    people = People(plan.state.people)
    personal = personal_names_in([step.found for step in plan.steps])
    for step in plan.steps:
        if step.outcome != Outcome.NEW_TEAM:
            continue
        if _needs_neutral_name(step, plan.team_names, people, personal):
            # The site's secret key gives the preview and the import the same unguessable name.
            # Another algorithm would give the same download other names.
            identity = f"{plan.state.course.pk} {key_digest(step.found)}"
            secret = salted_hmac(_NAME_SALT, identity, algorithm="sha1")
            step.new_name, step.is_neutral = neutral_name(secret.hexdigest(), taken), True
            continue
        name = step.found.name
        names = chain([name], (with_suffix(name, str(number)) for number in count(2)))
        step.new_name = next(one for one in names if same_name_key(one) not in taken)
        taken.add(same_name_key(step.new_name))


def _needs_neutral_name(step: Step, choice: TeamNames, people: People, personal: set[str]) -> bool:
    if step.destination.is_new_baseline or choice == TeamNames.DOWNLOAD:
        return False
    name = step.found.name
    # A doubtful match counts too: a name that resembles a student's is probably that student's.
    matched = [one for match in step.matches for one in match.candidates]
    return (
        choice == TeamNames.NEUTRAL
        or name in personal
        or people.are_in(name)
        or (not step.found.people and people.share_a_word(name))
        or is_named_after(name, [*matched, *step.destination.joining])
        or (bool(matched) and not step.found.people and not is_numbered_group(name))
    )


def _choose_deadline(plan: Plan, questions: Questions) -> None:
    course, steps = plan.state.course, plan.additions
    closed = {
        key: one
        for key, one in closed_tournaments(course).items()
        if any(step.misses(one) for step in steps)
    }
    if len(closed) == 1 and all(step.submitted_at for step in steps):
        (plan.on_time_for,) = closed.values()
    elif closed:
        answer = questions.ask(
            "deadline",
            "the deadline",
            f"The deadline has passed for {examples(closed.values())}."
            " Should these submissions count?",
            deadline_choices(course, closed),
        )
        plan.on_time_for = closed.get(answer)
    if (tournament := plan.on_time_for) is None:
        return
    late = [
        f"{step.found.name} ({step.submitted_text})" if step.submitted_at else step.found.name
        for step in steps
        if step.misses(tournament) and not step.may_be_on_time
    ]
    if late:
        answer = questions.ask(
            "late",
            "the late submissions",
            f"According to the download, these submissions are late for {tournament}:"
            f" {examples(late)}. Should they count?",
            {"late": "Import them, but count them as late", "count": "Count them as on time"},
        )
        plan.includes_late = answer == "count"
