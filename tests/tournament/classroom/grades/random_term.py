"""A random term, which makes each change both on the site and in `term_model`.

The facts depend only on the seed, so a term can be repeated with other release times.
"""

from datetime import datetime, time, timedelta
from decimal import Decimal
from random import Random
from zoneinfo import ZoneInfo

import pytest

from tests.tournament.classroom.grades import term_model as rules
from tests.tournament.classroom.grades.term_model import EXCUSED, TEAMS, Model, Run
from tests.tournament.factories import add_agent
from tests.tournament.pipeline.real_tournament import LAYOUTS, started_tournament
from tests.tournament.simulated_term import play_quickly, play_to_completion
from tournament.classroom import release
from tournament.classroom.courses import members
from tournament.classroom.grades import (
    calculated,
    disqualifications,
    override_services,
    schemes,
    selectors,
)
from tournament.classroom.grades.calculation import calculate_grades
from tournament.classroom.grades.gradebook.cells import Columns, load_cells
from tournament.classroom.grades.manual import services as manual
from tournament.classroom.grades.models import Grading
from tournament.classroom.people import merge_plan, merging
from tournament.classroom.series import removals, run_extensions
from tournament.classroom.series import services as schedule
from tournament.classroom.series.planned_deadlines import FutureRun
from tournament.classroom.teams import assignment
from tournament.core.errors import Refusal
from tournament.domain.agents.models import Check, Team
from tournament.domain.courses.enrolment import appoint
from tournament.domain.tournaments.models import HIDDEN
from tournament.pipeline import controls
from tournament.pipeline.planning import extensions

ZONE = ZoneInfo("Europe/Berlin")
THURSDAY, FRIDAY = 3, 4
LEADS = ("s0", "s1", "s2", "s3")  # they stay in their teams, because an empty team does not play
MOVERS = ("m0", "m1", "unregistered")
ON_ROSTER = ("unregistered", "teamless")
ACCOUNTS = (*LEADS, "m0", "m1", "second-account")
STUDENTS = (*LEADS, *MOVERS, "teamless")
CHANGES = [("set", 55), ("adjust", 15), ("adjust", -45)]


class Term:
    """`releases` is the probability that staff release something after a change."""

    def __init__(self, course, monday, weeks, *, clock, staff, ada, users, seed, releases):
        self.course, self.clock, self.staff, self.ada = course, clock, staff, ada
        self.random, self.timing, self.releases = Random(seed), Random(seed), releases
        self.users, self.address = users, {who: f"{who}@uni.example" for who in STUDENTS}
        self.set_clock(datetime.combine(monday, time(9, 3)))
        first = datetime.combine(monday + timedelta(days=THURSDAY), time(12))
        tables = Random(f"tables {seed}")
        self.model = Model(
            [Run(first + timedelta(weeks=week)) for week in range(weeks)],
            rules.random_parts(tables, ["matches", "opponents", "tournament-points"]),
            rules.random_parts(tables, ["rank"]),
        )
        ranked_by = tables.choice(["pairings", "matches"])
        self.series = schedule.create_series(
            course=course,
            name="League",
            at=time(12),
            weekdays=[THURSDAY],
            first_day=monday,
            last_day=monday + timedelta(weeks=weeks, days=-1),
            pattern={"layouts": LAYOUTS, "length": 24, "rounds": 1, "ranked_by": ranked_by},
            shown_until=HIDDEN,
        )
        self.league = Grading(course=course, series=self.series, name="League")
        marks = {"parts": self.model.parts, "best_runs": rules.BEST_RUNS}
        schemes.save(grading=self.league, late_penalty=rules.PENALTY, **marks)
        self.report = manual.create(course=course, name="Report", maximum=Decimal(100), actor=ada)
        self.teams = [
            Team.objects.create(course=course, name=f"Team {n}", slug=f"t{course.pk}-{n}")
            for n in TEAMS
        ]
        for who in STUDENTS:
            self.enrol(who)
        for team, who in [*enumerate(LEADS), *enumerate(MOVERS, 1)]:
            self.put(who, team)
        for team in (0, 2, 3):
            self.upload(team, "a")

    # The course of the term

    def play_league(self):
        facts = [self.upload, self.extend, self.give_hours, self.move_deadlines, self.change_team]
        facts += [self.remove_or_return, self.mark_student, self.mark_team, self.merge]
        facts += [self.override, self.disqualify_or_reinstate]
        while self.model.upcoming:
            for fact in self.random.sample(facts, len(facts)):
                self.wait(self.random.choice([0, 0, 24]))
                fact()
                self.release_at_random()
        while self.model.next_event():
            self.wait(24)
        self.release_league()
        self.release_report()

    def correct_final_grades(self):
        """Only here may a released grade be kept. Lowering those leaves what the facts give."""
        for fact in (self.disqualify_or_reinstate, self.extend, self.override) * 2:
            fact()
            self.wait(self.random.choice([0, 48]))
            self.release_league()
        self.wait(48)
        self.model.final_results.clear()
        self.release_league(lower=["all"])

    def play_final(self):
        teams, top = self.model.with_code(), self.random.choice([2, 8])
        qualifier = self.play("Qualifier")
        out = teams.pop(self.random.randrange(len(teams)))
        entry = qualifier.entries.get(team=self.teams[out])
        controls.remove_entry(entry=entry, state="disqualified", reason="", actor=self.ada)
        final = self.play(
            "Final", system="knockout", top=top, third_place=True, seeded_from=qualifier.slug
        )
        column = schemes.unsaved_for(final)
        schemes.save(grading=column, parts=self.model.final_parts)
        self.release(column, self.model.final_grades(teams[:top]))
        marked = disqualifications.of_course(self.course.pk)
        expected = self.model.disqualified_students() | {*self.model.members(out)}
        assert set(marked) == {self.person(who).pk for who in expected}

    def play(self, name, **fields):
        tournament = started_tournament([], name=name, course=self.course, **fields)
        play_to_completion(play_quickly)
        tournament.refresh_from_db()
        return tournament

    def set_clock(self, now):
        self.now = now
        self.clock.move_to(now.replace(tzinfo=ZONE).timestamp(), tick=False)

    def wait(self, hours=0):
        """Let time pass. Deadlines fall between two changes, never at one."""
        end = self.now + timedelta(hours=hours, minutes=10)
        while (event := self.model.next_event()) and event < end:
            self.set_clock(event + timedelta(minutes=2, seconds=30))
            for _ in range(2):  # a late team's pairings are created in the first pass
                play_to_completion(play_quickly)
            self.model.pass_time(self.now)
        self.set_clock(end)

    # Facts about people

    def person(self, who):
        address = self.address[who]
        return self.course.enrolments.get(
            **{"email" if who in ON_ROSTER else "user__email": address}
        )

    def enrol(self, who):
        if who in ON_ROSTER:
            self.staff.force_login(self.ada)  # a session lasts less than a term
            url = f"/courses/{self.course.slug}/instructor/people/import/"
            page = self.staff.post(url, {"text": f"Name,Email\nAl {who},{self.address[who]}"})
            form = page.context["form"].data.dict() | {"import": page.context["plan"].digest}
            self.staff.post(url, form)
        else:
            appoint(course=self.course, user=self.users[who], role="student", by=self.ada)
        self.model.enrolled.add(who)

    def put(self, who, team):
        assignment.move(course=self.course, user=self.person(who).user, to=self.teams[team])
        self.model.team_of[who] = team

    def change_team(self):
        if movers := sorted(self.model.enrolled.intersection(MOVERS)):
            self.put(self.random.choice(movers), self.random.choice(TEAMS))

    def remove_or_return(self):
        for who in self.random.sample([*MOVERS, "teamless"], 2):
            if who in self.model.enrolled:
                members.remove(person=self.person(who), by=self.ada)
                self.model.enrolled.remove(who)
                self.model.team_of.pop(who, None)
            else:
                self.enrol(who)

    def merge(self):
        user = self.users["second-account"]
        if user.email not in self.address.values() and self.random.random() < 0.4:
            who = self.random.choice(LEADS)
            appoint(course=self.course, user=user, role="student", by=self.ada)
            pair = {"kept": user.enrolments.get(course=self.course), "duplicate": self.person(who)}
            seen = merge_plan.plan_merge(**pair).digest
            merging.merge(**pair, answers={}, seen=seen, actor=self.ada)
            self.address[who] = user.email

    # Facts about submissions and deadlines

    def upload(self, team=None, code=None):
        team = self.random.choice(TEAMS) if team is None else team
        code = code or self.random.choice("abcd")
        self.wait()
        Check.objects.create(agent=add_agent(self.teams[team], sha256=code * 64), state="done")
        self.model.uploads[team].append((self.now, code))

    def tournament_of(self, run):
        return self.series.nights.get(night=run.due.date())

    def extend(self):
        """Give a team extra time for the last run until a fixed time, or change its penalty."""
        team, is_penalised = self.random.choice(TEAMS), self.random.random() < 0.7
        if not self.model.runs or team in self.model.banned | self.model.runs[-1].disqualified:
            return
        run = self.model.runs[-1]
        cup = self.tournament_of(run)
        if extension := cup.extensions.filter(team=self.teams[team]).first():
            extensions.set_penalty(extension=extension, applies=is_penalised, actor=self.ada)
        else:
            run.until[team] = until = self.now + timedelta(hours=30, minutes=5)
            given = {"until": until.replace(tzinfo=ZONE), "is_penalised": is_penalised}
            extensions.extend(
                tournament=cup, team=self.teams[team], reason="Asked", actor=self.ada, **given
            )
        run.is_penalised[team] = is_penalised
        self.upload(team)

    def give_hours(self):
        team = self.random.choice(TEAMS)
        if not self.model.upcoming or team in self.model.banned:
            return
        run = self.random.choice(self.model.upcoming[:2])
        run.hours[team] = self.random.choice([24, 48, 96])
        run.is_penalised[team] = self.random.random() < 0.7
        run_extensions.extend(
            run=FutureRun(self.series, run.due.date()),
            team=self.teams[team],
            hours=run.hours[team],
            is_penalised=run.is_penalised[team],
            reason="Ill",
            actor=self.ada,
        )

    def move_deadlines(self):
        if not self.model.upcoming or self.now.weekday() in (THURSDAY, FRIDAY):
            return
        weekday, hour = self.random.choice([THURSDAY, FRIDAY]), self.random.choice([2, 12, 22])
        schedule.change(series=self.series, actor=self.ada, weekdays=[weekday], at=time(hour))
        for run in self.model.upcoming:
            run.due = (run.due + timedelta(days=weekday - run.due.weekday())).replace(hour=hour)

    def disqualify_or_reinstate(self):
        if not self.model.runs:
            return
        run, banned = self.random.choice(self.model.runs), self.model.banned
        team = self.random.choice(sorted(run.disqualified or run.code))
        entry = self.tournament_of(run).entries.get(team=self.teams[team])
        is_out = team in run.disqualified
        in_all_runs = team in banned if is_out else not banned and self.random.random() < 0.5
        if is_out:
            (removals if in_all_runs else controls).reinstate(entry=entry, actor=self.ada)
            play_to_completion(play_quickly)
        else:
            remove = removals.remove if in_all_runs else controls.remove_entry
            remove(entry=entry, state="disqualified", reason="", actor=self.ada)
        changed = [one.disqualified for one in self.model.runs if team in one.code]
        for found in [banned, *changed] if in_all_runs else [run.disqualified]:
            (found.discard if is_out else found.add)(team)

    # Marks that staff enter

    def save(self, column, target, change):
        given, (kind, value) = {"grading": column, "target": target}, change
        seen = override_services.version_of(override_services.override_of(**given))
        override_services.save(
            **given, kind=kind, value=value, comment="Agreed", actor=self.ada, seen=seen
        )

    def save_for_team(self, column, overrides, change, students_of):
        team = self.random.choice(TEAMS)
        if overrides.give_to_team(team, change, students_of(team)):
            self.save(column, self.teams[team], change)
        else:
            with pytest.raises(Refusal):
                self.save(column, self.teams[team], change)

    def mark_student(self):
        candidates = [who for who in (*STUDENTS, *["teamless"] * 5) if who in self.model.enrolled]
        who, change = self.random.choice(candidates), self.random.choice([("excuse", 0), *CHANGES])
        self.save(self.report, self.person(who), change)
        self.model.report.of_student[who] = change

    def mark_team(self):
        change = ("set", self.random.randrange(101))
        self.save_for_team(self.report, self.model.report, change, self.model.members)

    def override(self):
        who, change = self.random.choice(sorted(self.model.enrolled)), self.random.choice(CHANGES)
        if self.random.random() < 0.5:
            self.save_for_team(self.league, self.model.league, change, self.model.last_played_for)
        else:
            self.save(self.league, self.person(who), change)
            self.model.league.of_student[who] = change

    # Releases, and the comparison with the model

    def release_at_random(self):
        assert self.by_student(calculate_grades(self.league)) == self.model.values()
        if self.timing.random() >= self.releases:
            return
        if self.model.runs and self.timing.random() < 0.6:
            self.release_league(is_partial=self.timing.random() < 0.3)
        elif self.model.report.grades({}):
            self.release_report()

    def release_league(self, *, is_partial=False, **options):
        """A partial release leaves the latest run hidden, unless it is the only one."""
        runs = (self.model.runs[:-1] if is_partial else []) or self.model.runs
        hidden = [self.tournament_of(run) for run in runs if run.is_hidden]
        for run in runs:
            run.is_hidden = False
        expected, current = (
            self.model.release_league(),
            self.model.league.grades(self.model.values()),
        )
        kept = {who for who, value in expected.items() if value != current[who]}
        self.release(self.league, expected, hidden, kept, **options)
        with_results = self.league.grades.exclude(entry=None)
        provisional = {who for who in self.model.values() if not self.model.final_results[who]}
        assert set(self.by_student(with_results.filter(is_provisional=True))) == provisional

    def release_report(self):
        self.release(self.report, self.model.report.grades({}))

    def release(self, column, expected, runs=(), kept=(), **options):
        later = release.after_release(Grading.objects.get(pk=column.pk), runs)
        seen = selectors.preview_of(later, calculate_grades(later)).digest
        release.release(runs=runs, actor=self.ada, grading=column, seen=seen, **options)
        assert self.by_student(column.grades.all()) == expected
        calculated.refresh(column)
        assert not Grading.objects.get(pk=column.pk).has_unpublished_changes
        cells = load_cells(Columns.of(self.course))
        for who, value in expected.items():
            person = self.person(who)
            own = selectors.own_grades(person.user_id, self.course)
            assert [shown(one) for one in own if one.grading == column] == [value]
            cell = cells[person.pk][column.pk]
            assert (shown(cell), cell.is_outdated, cell.is_kept) == (value, False, who in kept)

    def by_student(self, grades):
        names = {address: who for who, address in self.address.items()}
        return {names[one.person.address]: shown(one) for one in grades}

    def released(self):
        columns = self.course.gradings.all()
        return {one.name: self.by_student(selectors.published(one)) for one in columns}


def shown(grade):
    return EXCUSED if grade.is_excused else grade.value
