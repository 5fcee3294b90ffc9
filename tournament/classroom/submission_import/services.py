"""Applying a planned import, and uploading on behalf of one team. Each is one transaction."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from django.utils import timezone

from pacman_engine.teams.upload.archive import TeamArchive
from tournament.classroom.tables.import_questions import PREVIEW_OUTDATED
from tournament.classroom.teams import assignment, membership
from tournament.core.database.transactions import atomically
from tournament.core.errors import Refusal
from tournament.core.files import store
from tournament.core.plurals import counted
from tournament.domain.accounts.models import User
from tournament.domain.accounts.personal_names import TeamNames
from tournament.domain.agents.models import Agent, CourseEvent, ImportedSubmitter, Team
from tournament.domain.courses import enrolment
from tournament.domain.courses.models import Course
from tournament.domain.tournaments import deadlines
from tournament.domain.tournaments.models import Tournament
from tournament.pipeline.submissions import late_choices
from tournament.pipeline.submissions.uploads import first_report

from .closed_tournaments import closed_tournaments
from .course_state import key_digest, name_digest
from .import_plan import Outcome, Plan, Step, plan_import
from .staff_submissions import StaffSubmission, add_submissions, lock_teams
from .staging import StagedDownload


def import_submissions(
    *, course: Course, staged: StagedDownload, answers: Mapping[str, str], seen: str, by: User
) -> str:
    """Import a download into the course, discard the download, and return a summary.

    `seen` is the digest of the plan that the instructor previewed. Raises Refusal if the plan has
    changed since, if a question is unanswered, or if the course is archived.
    """

    def confirmed_plan() -> Plan:
        plan = plan_import(course, staged.download, answers)
        if plan.unanswered:
            subject = plan.unanswered[0].subject
            raise Refusal(f"Nothing was imported. Answer the question about {subject} first.")
        if plan.digest != seen:
            raise Refusal(PREVIEW_OUTDATED)
        return plan

    def change() -> str:
        enrolment.lock(course)
        plan = confirmed_plan()
        _apply(plan, staged, by)
        summary = _summary(plan, len(staged.download.skipped))
        backdated_for = next(filter(None, map(plan.backdated_for, plan.additions)), None)
        sentence = f"Imported {staged.filename}: {summary}{_deadline_note(backdated_for)}"
        CourseEvent.objects.create(course=course, actor=by, sentence=sentence)
        return summary

    for step in confirmed_plan().additions:  # copying is slow, so it is done without any locks
        staged.copy_to_store(step.found)
    summary = atomically(change)
    staged.discard()
    return summary


def upload_for_team(
    *,
    team: Team,
    by: User,
    filename: str,
    archive: TeamArchive,
    deadline: str = "",
    late: Sequence[str] = (),
    keep: Sequence[str] = (),
) -> Agent:
    """Store `archive` as the team's next submission, and record that in the activity log.

    `deadline` is the ID of a closed tournament for which the upload counts as on time, or "".
    `late` and `keep` list the tournaments that it should or should not enter late. Raises Refusal
    if the course is archived or if the upload would change nothing.
    """
    sha256, report = store.put(archive.to_zip()), first_report(archive)

    def chosen(agent: Agent) -> Agent:
        for slug in late:
            late_choices.store_choice(agent, slug, by, timezone.now())
        return agent

    def change() -> Agent:
        course = enrolment.lock(team.course_id)
        lock_teams(course, [team])
        on_time_for = closed_tournaments(course).get(deadline)
        newest = team.agents.first()
        is_repeat = newest and newest.added_by_id and newest.sha256 == sha256
        cutoff = on_time_for and deadlines.cutoff(on_time_for)
        if newest and is_repeat and (not cutoff or newest.uploaded_at <= cutoff):
            if not late:
                raise Refusal(f"This code has already been uploaded as {newest}.")
            return chosen(newest)
        late_choices.keep_playing(team, keep, by, timezone.now())
        submission = StaffSubmission(team, sha256, report, on_time_for)
        (agent,) = add_submissions([submission], by=by, filename=filename, is_imported=False)
        sentence = f"Uploaded a submission on behalf of a team.{_deadline_note(on_time_for)}"
        CourseEvent.objects.create(course=course, actor=by, sentence=sentence, agent=agent)
        return chosen(agent)

    return atomically(change)


def _apply(plan: Plan, staged: StagedDownload, by: User) -> None:
    course = plan.state.course
    teams = {step: step.destination.team for step in plan.steps if step.destination.team}
    for is_baseline in (False, True):
        new = [s for s in plan.steps if s.new_name and s.destination.is_new_baseline == is_baseline]
        names = [step.new_name for step in new]
        private = {step.new_name: step.found.name for step in new if step.is_neutral}
        made = membership.create_empty_teams(
            course, names, is_baseline=is_baseline, private_names=private
        )
        teams.update(zip(new, made, strict=True))
    moves = {one.user: team for step, team in teams.items() for one in step.destination.joining}
    assignment.apply_moves(course, moves)
    lock_teams(course, [*teams.values(), *plan.retired])
    Team.objects.filter(pk__in=[team.pk for team in plan.retired]).update(retired=True)
    confirmed = [teams[step].pk for step in plan.steps if _confirms_name(plan, step)]
    Team.objects.filter(pk__in=confirmed).update(is_name_confirmed=True)
    submissions = [
        StaffSubmission(
            teams[step],
            step.found.sha256,
            staged.reports[step.found.key],
            plan.backdated_for(step),
            step.submitted_at,
        )
        # IDs are public, so they must not follow the order of people's names.
        for step in sorted(plan.additions, key=lambda one: teams[one].pk)
    ]
    add_submissions(submissions, by=by, filename=staged.filename, is_imported=True)
    rows = [_outcome_row(plan, step, teams.get(step)) for step in plan.steps]
    earlier = filter(None, (plan.state.earlier(step.found) for step in plan.steps))
    ImportedSubmitter.objects.filter(pk__in=[row.pk for row in earlier]).delete()
    ImportedSubmitter.objects.bulk_create(rows, 200)


def _confirms_name(plan: Plan, step: Step) -> bool:
    """Return True if staff chose a new team's name, or if it is that of a platform's group."""
    is_settled = plan.team_names == TeamNames.DOWNLOAD or bool(step.found.people)
    return bool(step.new_name) and is_settled


def _outcome_row(plan: Plan, step: Step, team: Team | None) -> ImportedSubmitter:
    earlier = plan.state.earlier(step.found)
    people = dict(earlier.people) if earlier else {}
    for person in (one for match in step.matches for one in match.candidates):
        own = plan.state.team_of(person)
        # A move to another team is asked about when the code next changes, so it is not noted yet.
        if step.outcome != Outcome.UNCHANGED or str(person.pk) not in people:
            people[str(person.pk)] = own.pk if own else None
    times = (step.submitted_at, earlier.submitted_at if earlier else None)
    return ImportedSubmitter(
        course=plan.state.course,
        key=key_digest(step.found),
        name=name_digest(step.found),
        team=team,
        sha256=step.found.sha256,
        submitted_at=max(filter(None, times), default=None),
        people=people,
    )


def _summary(plan: Plan, unreadable: int) -> str:
    counts, added = plan.counts, len(plan.additions)
    teams = counts[Outcome.NEW_TEAM]
    return (
        f"{counted(added, 'new submission')}, {counted(teams, 'new team')},"
        f" {counts[Outcome.UNCHANGED]} unchanged, {counts[Outcome.SKIPPED] + unreadable} skipped."
    )


def _deadline_note(tournament: Tournament | None) -> str:
    return f" Counted as on time for {tournament}." if tournament else ""
