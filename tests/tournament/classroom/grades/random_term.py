"""A random term, which makes each change both on the site and in `term_model`.

The facts depend only on the seed, so a term can be repeated with other release times.

Besides the model's arithmetic, it checks what people intend: a run's marks change only through an
action that names the run, equal results under equal parts get equal marks, every preview equals
what then happens, and following the yellow button succeeds and changes something.
"""

from datetime import datetime, time, timedelta
from decimal import Decimal
from random import Random

from pacman_engine.teams.upload.archive import builtin_team
from tests.tournament.classroom.grades import term_model as rules
from tests.tournament.classroom.grades.term_facts import (
    LEADS,
    MOVERS,
    SHARES,
    STUDENTS,
    THURSDAY,
    ZONE,
    Facts,
)
from tests.tournament.classroom.grades.term_model import (
    TEAMS,
    Column,
    Model,
    Run,
    Terms,
)
from tests.tournament.classroom.grades.term_releases import Releases
from tests.tournament.factories import add_agent
from tests.tournament.pipeline.real_tournament import LAYOUTS, started_tournament
from tests.tournament.simulated_term import finish_rechecks, play_quickly, play_to_completion
from tournament.classroom.grades import (
    disqualifications,
    grading_services,
)
from tournament.classroom.grades.manual import services as manual
from tournament.classroom.grades.models import Grading
from tournament.classroom.series import services as schedule
from tournament.core.files import store
from tournament.domain.agents.models import Check, Team
from tournament.domain.games.selectors import game_of
from tournament.domain.tournaments.models import HIDDEN, Job, Tournament
from tournament.domain.tournaments.seed_sources import season_key
from tournament.pipeline import entry_controls
from tournament.pipeline.planning.drafts import create_tournament
from tournament.pipeline.planning.start import start_tournament
from tournament.results.standings.selectors import standings
from tournament.web.grades.grading_forms import GradingForm


class Term(Facts, Releases):
    """`weeks` has a letter for the column of each run, or "-" for a run that is not graded.

    `releases` is the probability that staff release something after a change. In a term that has
    `upsets`, the newer teams win the runs that are not graded.
    """

    def __init__(
        self, course, monday, weeks, *, clock, staff, ada, users, seed, releases, upsets=False
    ):
        self.upsets, self.slips = upsets, {}
        self.course, self.clock, self.staff, self.ada = course, clock, staff, ada
        self.random, self.timing, self.releases = Random(seed), Random(seed), releases
        self.users, self.address = users, {who: f"{who}@uni.example" for who in STUDENTS}
        self.set_clock(datetime.combine(monday, time(9, 3)))
        first = datetime.combine(monday + timedelta(days=THURSDAY), time(12))
        tables = Random(f"tables {seed}")
        columns = {
            name: Column(name, Terms(rules.random_parts(tables, SHARES, 30), {1.5: 10}))
            for name in sorted({*weeks} - {"-"})
        }
        self.model = Model(
            [Run(first + timedelta(weeks=n), columns.get(name)) for n, name in enumerate(weeks)],
            rules.random_parts(tables, ["rank"]),
        )
        self.series = self.create_league(monday, len(weeks), tables.choice(["pairings", "matches"]))
        self.leagues = {
            one: Grading(course=course, series=self.series, name=name)
            for name, one in columns.items()
        }
        self.report = manual.create(course=course, name="Report", maximum=Decimal(100), actor=ada)
        course.teams.update(retired=True)  # the baselines of the former course
        self.model.game = game_of(course).rules
        by_age = {age: self.add_team(age) for age in sorted([*TEAMS, self.model.baseline])}
        self.teams, self.baselines = [by_age.pop(team) for team in TEAMS], by_age
        for column, grading in self.leagues.items():
            start, end = weeks.index(column.name), weeks.rindex(column.name) + 1
            fields = self.fields_of(column.terms) | {
                "first_day": monday + timedelta(weeks=start) if start else None,
                "last_day": monday + timedelta(weeks=end, days=-1) if weeks[end:] else None,
            }
            grading_services.save(grading=grading, best_runs=rules.BEST_RUNS, **fields)
        self.run_marks = {}
        for who in STUDENTS:
            self.enrol(who)
        for team, who in [*enumerate(LEADS), *enumerate(MOVERS, 1)]:
            self.put(who, team)
        for team in (0, 2, 3):
            self.upload(team, "a")

    def create_league(self, monday, weeks, ranked_by):
        game = {"layouts": LAYOUTS, "length": 24, "rounds": 1, "ranked_by": ranked_by}
        return schedule.create_series(
            course=self.course,
            name="League",
            at=time(12),
            weekdays=[THURSDAY],
            first_day=monday,
            last_day=monday + timedelta(weeks=weeks, days=-1),
            pattern=game | {"late_hours": 48},
            shown_until=HIDDEN,
        )

    def add_team(self, age):
        """Older teams win. A baseline's age is not a whole number."""
        names = {
            "name": f"Team {age} of {self.course}",
            "slug": f"t{self.course.pk}-{round(10 * age)}",
        }
        team = Team.objects.create(course=self.course, is_baseline=age not in TEAMS, **names)
        if team.is_baseline:
            code = store.put(builtin_team("baseline").to_zip())
            Check.objects.create(agent=add_agent(team, sha256=code), state="done")
        return team

    # The course of the term

    def play_league(self):
        facts = [self.upload, self.extend, self.give_hours, self.move_deadlines, self.change_team]
        facts += [self.remove_or_return, self.mark_student, self.mark_team, self.merge]
        facts += [self.override, self.disqualify_or_reinstate, self.restore]
        facts += [self.edit_marks, self.replace_baseline, self.change_game]
        facts += [self.accommodate, self.slip_or_correct, self.act_in_extra_time]
        while self.model.upcoming:
            for fact in self.random.sample(facts, len(facts)):
                self.wait(self.random.choice([0, 0, 24]))
                fact()
                if self.model.runs and self.model.runs[-1].has_window:
                    self.act_in_the_window()
                self.check_runs()
                self.release_at_random()
        while self.model.next_event():
            self.wait(24)
        self.check_runs()
        for column in self.leagues:
            self.release_league(column, lowers=True)
        self.release_report()

    def correct_final_grades(self):
        """Only here may a released grade be kept. Lowering those leaves what the facts give."""
        for fact in (self.disqualify_or_reinstate, self.extend, self.override) * 2:
            fact()
            self.wait(self.random.choice([0, 48]))
            for column in self.leagues:
                self.release_league(column)
        self.wait(48)
        for column in self.leagues:
            self.release_league(column, lowers=True)

    def play_final(self):
        finish_rechecks()
        self.release_ungraded_runs()
        teams, top = self.model.with_code(), self.random.choice([2, 8])
        qualifier = self.play("Qualifier")
        out = teams.pop(self.random.randrange(len(teams)))
        entry = qualifier.entries.get(team=self.teams[out])
        entry_controls.remove_entry(entry=entry, state="disqualified", reason="", actor=self.ada)
        knockout = {"system": "knockout", "top": top, "third_place": True, "layouts": LAYOUTS}
        final = create_tournament(
            course=self.course, name="Final", actor=None, seeded_from=qualifier.slug, **knockout
        )
        column = grading_services.unsaved_for(final)
        grading_services.save(grading=column, parts=self.model.final_parts)
        previewed = [row.value for row in GradingForm(None, grading=column).preview.rows]
        start_tournament(tournament=final, actor=None)
        play_to_completion(play_quickly)
        expected = self.model.final_grades(teams[:top])
        self.release(Grading.objects.get(pk=column.pk), expected)
        assert previewed == [expected[LEADS[team]] for team in teams[:top]]
        marked = disqualifications.of_course(self.course.pk)
        expected = self.model.disqualified_students() | {*self.model.members(out)}
        assert set(marked) == {self.person(who).pk for who in expected}

    def play_final_from_the_season(self):
        """Runs that are not graded may still be hidden."""
        ranks = {run: self.ranks_in(run) for run in self.model.runs}
        averages, top = self.model.season(ranks), self.random.choice([2, 3, 4])
        self.wait(24)
        final = create_tournament(
            course=self.course,
            name="Final of the season",
            actor=None,
            system="knockout",
            top=top,
            third_place=True,
            layouts=LAYOUTS,
            seeded_from=season_key(self.series.pk),
            submissions_close_at=(self.now + timedelta(hours=1)).replace(tzinfo=ZONE),
            starts_itself=True,
            shown_until=HIDDEN,
        )
        Tournament.objects.filter(pk=final.pk).update(secret="the same in every term")
        grading_services.save(
            grading=(column := grading_services.unsaved_for(final)), parts=self.model.final_parts
        )
        self.wait(2)
        finish_rechecks()
        play_to_completion(play_quickly)
        seeds = [self.teams.index(one.team) for one in final.entries.order_by("number")]
        assert [averages[team] for team in seeds] == sorted(averages.values())[:top]
        if self.model.accommodations.keys() & seeds:
            self.follow_yellow_button()
            assert not column.grades.exists()
            self.wait(max(self.model.accommodations.values()))
            play_to_completion(play_quickly)
        self.follow_yellow_button()
        assert self.by_student(column.grades.all()) == self.model.final_grades(seeds)

    def ranks_in(self, run):
        lines = standings(self.tournament_of(run).in_full())
        return {self.teams.index(one.entry.team): one.rank for one in lines if one.rank}

    def play(self, name, **fields):
        tournament = started_tournament([], name=name, course=self.course, **fields)
        play_to_completion(play_quickly)
        tournament.refresh_from_db()
        return tournament

    def set_clock(self, now):
        self.now = now
        readings = (now.replace(tzinfo=ZONE, fold=fold).timestamp() for fold in (0, 1))
        self.clock.move_to(max(readings), tick=False)  # they differ when the clocks change

    def wait(self, hours=0):
        """Let time pass. Deadlines fall between two changes, never at one."""
        end = self.now + timedelta(hours=hours, minutes=10)
        while (event := self.model.next_event()) and event < end:
            self.set_clock(event + timedelta(minutes=2, seconds=30))
            self.catch_up()
            self.model.pass_time(self.now)
        self.set_clock(end)

    def catch_up(self):
        finish_rechecks()
        for _ in range(2):  # a late team's pairings are created in the first pass
            play_to_completion(self.play_league_jobs)
            self.confirm_retired_baselines()

    def confirm_retired_baselines(self):
        """The instructor keeps their marks for the earlier runs, and lets the next one start."""
        for run in self.series.nights.filter(state="starting"):
            if keys := [one.key for one in run.obstacles if one.key.startswith("baselines-")]:
                start_tournament(tournament=run, actor=self.ada, confirmed=keys)
                play_to_completion(self.play_league_jobs)

    def play_league_jobs(self):
        days = [
            run.due.date() for run in (*self.model.runs, *self.model.upcoming) if not run.column
        ]
        if self.upsets:
            play_quickly(Job.objects.filter(tournament__night__in=days), upset=True)
        play_quickly()
