"""A random term, in which every grade must equal that of a small model of the documented rules.

The model imports nothing from the site. In the simulated results, the older team always wins.
"""

from dataclasses import dataclass, field
from datetime import date, timedelta
from fractions import Fraction
from math import floor
from zoneinfo import ZoneInfo

import pytest
from django.db import transaction
from hypothesis import Phase, settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    initialize,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)

from tests.tournament.factories import add_agent
from tests.tournament.pipeline.real_tournament import started_tournament
from tests.tournament.simulated_term import play_quickly, play_to_completion, utc
from tournament.classroom.grades import calculated, override_services, selectors, services
from tournament.classroom.grades.calculation import calculate_grades
from tournament.classroom.grades.gradebook.cells import Columns, load_cells
from tournament.classroom.grades.models import Grading
from tournament.classroom.people import merge_plan, merging
from tournament.classroom.series import removals
from tournament.classroom.series.models import Series
from tournament.core import cache
from tournament.domain.agents.models import Check, Membership, Team
from tournament.domain.courses.models import Course
from tournament.domain.tournaments.models import HIDDEN
from tournament.pipeline import controls
from tournament.pipeline.planning import extensions

ZONE = ZoneInfo("Europe/Berlin")
START = utc("2026-10-24 09:00")  # the clocks go back on the next morning
TEAMS, STUDENTS = range(4), ("s0", "s1", "s2", "s3", "newcomer")
PLAYING, POINTS, PENALTY, BEST_RUNS = 40, 60, 10, 2
teams, runs, codes = st.sampled_from(TEAMS), st.integers(0, 2), st.sampled_from("ab")


def to_hundredths(value):
    return Fraction(floor(value * 100 + Fraction(1, 2)), 100)


@dataclass
class Run:
    due: object
    is_hidden: bool
    code: dict  # by team, like the next two
    until: dict = field(default_factory=dict)  # of the open extensions
    is_penalised: dict = field(default_factory=dict)
    team_of: dict = field(default_factory=dict)  # by student
    late_teams: set = field(default_factory=set)
    disqualified: set = field(default_factory=set)


@dataclass
class Model:
    team_of: dict
    uploads: dict = field(default_factory=lambda: {team: [] for team in TEAMS})  # (time, code)
    runs: list = field(default_factory=list)
    banned: set = field(default_factory=set)
    overrides: dict = field(default_factory=dict)
    published: dict = field(default_factory=dict)  # (grade before overrides, sanctions)

    def entrants(self):
        return [team for team in TEAMS if self.uploads[team] and team not in self.banned]

    def start(self, now, is_hidden):
        run = Run(now, is_hidden, {team: self.uploads[team][-1][1] for team in self.entrants()})
        run.team_of = {who: team for who, team in self.team_of.items() if team in run.code}
        self.runs.append(run)

    def end_extensions(self, now):
        for run in self.runs:
            for team in [team for team, until in run.until.items() if until < now]:
                del run.until[team]
                is_out = team in (run.disqualified if team in run.code else self.banned)
                if not self.uploads[team] or is_out:
                    continue
                uploaded_at, code = self.uploads[team][-1]
                if team in run.code and uploaded_at <= run.due:
                    continue
                if team not in run.code:
                    run.late_teams.add(team)
                run.code[team] = code
                members = {who: own for who, own in self.team_of.items() if own == team}
                run.team_of = members | run.team_of

    def days_late(self, run, team):
        first = min(at for at, code in self.uploads[team] if code == run.code[team])
        first, due = (one.astimezone(ZONE).replace(tzinfo=None) for one in (first, run.due))
        return max(0, -((due - first) // timedelta(days=1))) if run.is_penalised.get(team) else 0

    def marks(self, run, team):
        if team in run.disqualified:
            return 0
        opponents = set(run.code) - run.disqualified - run.late_teams - {team}
        share = Fraction(sum(team < other for other in opponents), len(opponents) or 1)
        return max(0, PLAYING + to_hundredths(POINTS * share) - PENALTY * self.days_late(run, team))

    def results(self):
        """Return each student's grade before overrides, with the sanctions in it."""
        public = [run for run in self.runs if not run.is_hidden] or self.runs
        found = {}
        for who in {who for run in public for who in run.team_of}:
            own = [(run, run.team_of[who]) for run in public if who in run.team_of]
            best = sorted((self.marks(*one) for one in own), reverse=True)[:BEST_RUNS]
            sanctions = {(id(run), "out") for run, team in own if team in run.disqualified}
            for run, team in own:
                days = 0 if team in run.disqualified else self.days_late(run, team)
                sanctions |= {(id(run), day) for day in range(days)}
            found[who] = to_hundredths(Fraction(sum(best), min(BEST_RUNS, len(public)))), sanctions
        return found

    def publish(self):
        for who, (value, sanctions) in self.results().items():
            old = self.published.get(who)
            is_lower = old and (self.grade(who, value), value) < (self.grade(who, old[0]), old[0])
            if not is_lower or sanctions - old[1]:
                self.published[who] = value, sanctions
        values = dict.fromkeys(self.overrides, 0) | {k: v[0] for k, v in self.published.items()}
        return {who: self.grade(who, value) for who, value in values.items()}

    def grade(self, who, value):
        kind, marks = self.overrides.get(who, ("adjust", 0))
        return marks if kind == "set" else max(0, min(100, value + marks))

    def rename(self, old, new):
        for table in (
            self.team_of,
            self.overrides,
            self.published,
            *(r.team_of for r in self.runs),
        ):
            if old in table:
                table[new] = table.pop(old)


class Term(RuleBasedStateMachine):
    def __init__(self, clock, ada, users):
        super().__init__()
        self.savepoint = transaction.savepoint()
        cache.clear_all()
        self.clock, self.ada, self.users, self.account = clock, ada, users, {}
        self.now = START - timedelta(hours=1)
        clock.move_to(self.now, tick=False)
        self.teams = [Team.objects.create(name=f"Team {n}", slug=f"t{n}") for n in TEAMS]
        self.model, self.runs = Model({}), []
        self.series = Series.objects.create(course_id=self.teams[0].course_id, name="S", at="02:00")
        self.grading = Grading.objects.create(
            course_id=self.series.course_id,
            series=self.series,
            name="Term",
            for_playing=PLAYING,
            for_points=POINTS,
            late_penalty=PENALTY,
            best_runs=BEST_RUNS,
        )

    def teardown(self):
        transaction.savepoint_rollback(self.savepoint)

    def person(self, who):
        return self.users[self.account.get(who, who)].enrolments.get()

    def step(self, hours=0):
        """Let time pass. Extensions end between two steps, never at one."""
        self.now += timedelta(hours=hours, minutes=10)
        self.clock.move_to(self.now, tick=False)
        if any(until < self.now for run in self.model.runs for until in run.until.values()):
            play_to_completion(play_quickly)
        self.model.end_extensions(self.now)

    @initialize(is_hidden=st.booleans(), late_team=teams, code=codes, is_open=st.booleans())
    def begin(self, is_hidden, late_team, code, is_open):
        """Start with a run and a late upload, which random steps alone would rarely reach."""
        for team in TEAMS:
            self.add_member(STUDENTS[team], team)
        for team in (0, 2, 3):
            self.upload(team, "a", 0)
        self.start_run(is_hidden)
        self.extend(late_team, True, code, wait=not is_open)

    def add_member(self, who, team):
        Membership.objects.create(team=self.teams[team], user=self.person(who).user)
        self.model.team_of[self.account.get(who, who)] = team

    @rule(team=teams, code=codes, hours=st.sampled_from([0, 24]))
    def upload(self, team, code, hours):
        self.step(hours)
        Check.objects.create(agent=add_agent(self.teams[team], sha256=code * 64), state="done")
        self.model.uploads[team].append((self.now, code))

    @precondition(lambda self: len(self.runs) < 3 and len(self.model.entrants()) > 1)
    @rule(is_hidden=st.booleans())
    def start_run(self, is_hidden):
        self.step()
        if len(self.model.entrants()) > 1:
            number = len(self.runs) + 1
            fields = {"series": self.series, "night": date(2026, 10, number)}
            hidden = HIDDEN if is_hidden else None
            self.runs.append(
                started_tournament([], name=f"R{number}", shown_until=hidden, **fields)
            )
            play_to_completion(play_quickly)
            self.model.start(self.now, is_hidden)

    @rule(run=runs)
    def publish_results(self, run):
        self.step()
        controls.set_visibility(tournament=self.runs[run % len(self.runs)], actor=self.ada)
        self.model.runs[run % len(self.runs)].is_hidden = False

    @rule(team=teams, is_penalised=st.booleans(), code=st.none() | codes, wait=st.booleans())
    def extend(self, team, is_penalised, code, wait):
        self.step()
        run, cup = self.model.runs[-1], self.runs[-1]
        if extension := cup.extensions.filter(team=self.teams[team]).first():
            extensions.set_penalty(extension=extension, applies=is_penalised, actor=self.ada)
        else:
            run.until[team] = until = self.now + timedelta(hours=30, minutes=5)
            given = {"until": until, "reason": "asked", "is_penalised": is_penalised}
            extensions.extend(tournament=cup, team=self.teams[team], actor=self.ada, **given)
        run.is_penalised[team] = is_penalised
        if code:
            self.upload(team, code, 24)
        self.step(30 * wait)

    @precondition(lambda self: self.account.get("newcomer", "newcomer") not in self.model.team_of)
    @rule(team=teams)
    def join(self, team):
        self.step()
        self.add_member("newcomer", team)

    @rule(run=runs, team=teams, in_all_runs=st.booleans())
    def disqualify_or_reinstate(self, run, team, in_all_runs):
        self.step()
        cup, own = self.runs[run % len(self.runs)], self.model.runs[run % len(self.runs)]
        entry = cup.entries.filter(team=self.teams[team]).first()
        assert bool(entry) == (team in own.code)
        if not entry:
            return
        is_out = team in own.disqualified
        in_all_runs = team in self.model.banned if is_out else in_all_runs
        if is_out:
            (removals if in_all_runs else controls).reinstate(entry=entry, actor=self.ada)
            play_to_completion(play_quickly)
        else:
            remove = removals.remove if in_all_runs else controls.remove_entry
            remove(entry=entry, state="disqualified", reason="", actor=self.ada)
        changed = [run.disqualified for run in self.model.runs if team in run.code]
        for found in [self.model.banned, *changed] if in_all_runs else [own.disqualified]:
            (found.discard if is_out else found.add)(team)

    @precondition(lambda self: not self.account)
    @rule(who=st.sampled_from(STUDENTS))
    def merge(self, who):
        self.step()
        pair = {"kept": self.users["real"].enrolments.get(), "duplicate": self.person(who)}
        merging.merge(**pair, answers={}, seen=merge_plan.plan_merge(**pair).digest, actor=self.ada)
        self.account[who] = "real"
        self.model.rename(who, "real")

    @rule(
        who=st.sampled_from(STUDENTS),
        change=st.sampled_from([("set", 55), ("adjust", 15), ("adjust", -45)]),
    )
    def override(self, who, change):
        given = {"grading": self.grading, "target": self.person(who)}
        seen = override_services.version_of(override_services.override_of(**given))
        kind, value = change
        override_services.save(
            **given, kind=kind, value=value, comment="Agreed", actor=self.ada, seen=seen
        )
        self.model.overrides[self.account.get(who, who)] = change

    @precondition(lambda self: not all(run.is_hidden for run in self.model.runs))
    @rule()
    def publish(self):
        self.step()
        grading = Grading.objects.get()
        seen = selectors.preview_of(grading, calculated.refresh(grading)).digest
        services.publish(grading=grading, seen=seen, actor=self.ada)
        expected = self.model.publish()
        assert {one.person.user.username: one.value for one in grading.grades.all()} == expected
        results, cells = self.model.results(), load_cells(Columns.of(grading.course))
        for who, value in expected.items():
            user = self.users[who]
            assert [one.value for one in selectors.own_grades(user.pk, grading.course)] == [value]
            cell = cells[user.enrolments.get().pk][grading.pk]
            is_kept = value != self.model.grade(who, results.get(who, [0])[0])
            assert (cell.value, cell.is_outdated, cell.is_kept) == (value, False, is_kept)

    @invariant()
    def calculated_grades_match(self):
        found = {one.person.user.username: one.value for one in calculate_grades(self.grading)}
        assert found == {who: value for who, (value, _) in self.model.results().items()}


@pytest.mark.parametrize("examples", [2, pytest.param(30, marks=pytest.mark.slow)])
def test_every_grade_of_a_random_term_follows_the_rules(
    examples, clock, ada, make_user, runtime_image
):
    Course.objects.update(time_zone=ZONE.key)
    users = {name: make_user(name) for name in (*STUDENTS, "real")}
    run_state_machine_as_test(
        lambda: Term(clock, ada, users),
        settings=settings(
            max_examples=examples,
            stateful_step_count=20,
            derandomize=True,
            database=None,
            phases=[Phase.generate],
        ),
    )
