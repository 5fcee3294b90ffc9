"""A random term, which makes each change both on the site and in `term_model`.

The facts depend only on the seed, so a term can be repeated with other release times.

Besides the model's arithmetic, it checks what people intend: a run's marks change only through an
action that names the run, equal results under equal parts get equal marks, every preview equals
what then happens, and following the yellow button succeeds and changes something.
"""

import re
from datetime import datetime, time, timedelta
from decimal import Decimal
from functools import partial
from random import Random
from zoneinfo import ZoneInfo

import lxml.html
import pytest

from pacman_engine.teams.upload.archive import builtin_team
from tests.tournament.classroom.grades import term_model as rules
from tests.tournament.classroom.grades.publishing import confirm_release
from tests.tournament.classroom.grades.term_model import (
    EXCUSED,
    LATEST,
    TEAMS,
    Column,
    Model,
    Run,
    Terms,
)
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
from tournament.classroom.grades.comparison.causes import causes_of
from tournament.classroom.grades.comparison.regrade import effect_of
from tournament.classroom.grades.comparison.steps import UNKNOWN
from tournament.classroom.grades.gradebook.cells import Columns, load_cells
from tournament.classroom.grades.manual import services as manual
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.results.late_penalties import penalties_of
from tournament.classroom.grades.results.run_results import results_of
from tournament.classroom.people import merge_plan, merging
from tournament.classroom.series import removals, run_extensions
from tournament.classroom.series import services as schedule
from tournament.classroom.series.planned_deadlines import FutureRun
from tournament.classroom.teams import assignment
from tournament.core.errors import Refusal
from tournament.core.files import store
from tournament.domain.agents.models import Check, Team
from tournament.domain.courses.enrolment import appoint
from tournament.domain.games.selectors import game_of
from tournament.domain.tournaments.models import HIDDEN, Job, Tournament
from tournament.domain.tournaments.seed_sources import season_key
from tournament.pipeline import controls
from tournament.pipeline.games import change_game
from tournament.pipeline.planning import accommodations, extensions, late_entry
from tournament.pipeline.planning.drafts import create_tournament
from tournament.pipeline.planning.start import start_tournament
from tournament.pipeline.submissions import late_choices
from tournament.pipeline.submissions.uploads_during_start import submitting
from tournament.results.standings.selectors import standings
from tournament.web.grades.scheme_forms import GradingForm

ZONE = ZoneInfo("Europe/Berlin")
THURSDAY, FRIDAY = 3, 4
LEADS = ("s0", "s1", "s2", "s3")  # they stay in their teams, because an empty team does not play
MOVERS = ("m0", "m1", "unregistered")
ON_ROSTER = ("unregistered", "teamless")
ACCOUNTS = (*LEADS, "m0", "m1", "second-account")
STUDENTS = (*LEADS, *MOVERS, "teamless")
SHARES = ["matches", "opponents", "tournament-points"]
CHANGES = [("set", 55), ("adjust", 15), ("adjust", -45)]


class Term:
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
        ranked_by = tables.choice(["pairings", "matches"])
        window = {"late_hours": 48}
        self.series = schedule.create_series(
            course=course,
            name="League",
            at=time(12),
            weekdays=[THURSDAY],
            first_day=monday,
            last_day=monday + timedelta(weeks=len(weeks), days=-1),
            pattern={"layouts": LAYOUTS, "length": 24, "rounds": 1, "ranked_by": ranked_by}
            | window,
            shown_until=HIDDEN,
        )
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
            schemes.save(grading=grading, best_runs=rules.BEST_RUNS, **fields)
        self.run_marks = {}
        for who in STUDENTS:
            self.enrol(who)
        for team, who in [*enumerate(LEADS), *enumerate(MOVERS, 1)]:
            self.put(who, team)
        for team in (0, 2, 3):
            self.upload(team, "a")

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
        self.release_ungraded_runs()
        teams, top = self.model.with_code(), self.random.choice([2, 8])
        qualifier = self.play("Qualifier")
        out = teams.pop(self.random.randrange(len(teams)))
        entry = qualifier.entries.get(team=self.teams[out])
        controls.remove_entry(entry=entry, state="disqualified", reason="", actor=self.ada)
        knockout = {"system": "knockout", "top": top, "third_place": True, "layouts": LAYOUTS}
        final = create_tournament(
            course=self.course, name="Final", actor=None, seeded_from=qualifier.slug, **knockout
        )
        column = schemes.unsaved_for(final)
        schemes.save(grading=column, parts=self.model.final_parts)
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
        schemes.save(grading=(column := schemes.unsaved_for(final)), parts=self.model.final_parts)
        self.wait(2)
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
            for _ in range(2):  # a late team's pairings are created in the first pass
                play_to_completion(self.play_league_jobs)
            self.model.pass_time(self.now)
        self.set_clock(end)

    def play_league_jobs(self):
        days = [
            run.due.date() for run in (*self.model.runs, *self.model.upcoming) if not run.column
        ]
        if self.upsets:
            play_quickly(Job.objects.filter(tournament__night__in=days), upset=True)
        play_quickly()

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
        with submitting(self.teams[team]):
            agent = add_agent(self.teams[team], sha256=code * 64)
            Check.objects.create(agent=agent, state="done")
        self.model.upload(team, code, self.now)
        return agent

    def act_in_the_window(self):
        """A team uploads. Usually that is for next week, but it may choose the late window."""
        team, code = self.random.choice(TEAMS), self.random.choice("abcdefgh")
        agent, intent = self.upload(team, code), self.random.choice(["", "", "use", "use", "undo"])
        if not (run := self.model.open_window(team, self.now)) or team not in run.code:
            return
        given = {"slug": self.tournament_of(run).slug, "user": self.ada}
        if intent == "use" and code != run.code[team]:
            (offer,) = (one for one in penalties_of(agent) if one.tournament.slug == given["slug"])
            late_choices.choose(agent=agent, **given)
            run.chosen[team] = code
            self.check_price(offer, run, team, code)
        elif intent and run.chosen.get(team, LATEST) != LATEST:
            late_choices.withdraw(team=self.teams[team], **given)
            del run.chosen[team]

    def act_in_extra_time(self):
        """A team with an entry uploads. The code replaces that entry, unless the team keeps it."""
        cases = [(run, team) for run in self.model.runs for team in run.until]
        cases = [(run, team) for run, team in cases if team in {*run.code} - run.disqualified]
        if not cases:
            return
        (run, team), code = self.random.choice(cases), self.random.choice("ijklmn")
        agent, keeps = self.upload(team, code), self.random.random() < 0.5
        if team in run.until and code != run.code[team]:
            slug = self.tournament_of(run).slug
            (offer,) = (one for one in penalties_of(agent) if one.tournament.slug == slug)
            assert offer.needs_choice == (team in run.keeping)
            self.check_price(offer, run, team, code)
            if keeps:
                late_choices.withdraw(team=self.teams[team], slug=slug, user=self.ada)
                run.keeping.add(team)

    def check_price(self, offer, run, team, code):
        marks = run.column and self.model.penalty(run, team, code) * run.column.terms.most / 100
        assert f"costs {marks:g} mark" in offer.message if marks else "costs" not in offer.message

    def restore(self):
        settled = [run for run in self.model.runs if not (run.has_window or run.until)]
        cases = [
            (run, team, code)
            for run in settled
            for team, codes in run.replaced.items()
            for code in codes
            if team not in run.disqualified
        ]
        if not (cases and self.model.upcoming):
            return
        run, team, code = self.random.choice(cases)
        cup = self.tournament_of(run)
        entry, jobs = cup.entries.get(team=self.teams[team]), cup.jobs.count()
        version = entry.replaced.get(agent__sha256=code * 64).agent.version
        late_entry.restore(entry=entry, version=version, actor=self.ada)
        play_to_completion(play_quickly)
        assert cup.jobs.count() == jobs
        run.enter(team, code)
        self.model.named.add(run)

    def tournament_of(self, run):
        return self.series.nights.get(night=run.due.date())

    def extend(self):
        """Give a team extra time for the last run until a fixed time, or change its penalty."""
        team, is_penalised = self.random.choice(TEAMS), self.random.random() < 0.7
        if not self.model.runs or team in self.model.banned | self.model.runs[-1].disqualified:
            return
        run = self.model.runs[-1]
        cup = self.tournament_of(run)
        if team in run.chosen or team in self.model.accommodations:
            return
        self.model.named.add(run)
        if extension := cup.extensions.filter(team=self.teams[team]).first():
            extensions.set_penalty(extension=extension, applies=is_penalised, actor=self.ada)
        else:
            run.until[team] = run.extended[team] = until = self.now + timedelta(hours=30, minutes=5)
            given = {"until": until.replace(tzinfo=ZONE), "is_penalised": is_penalised}
            extensions.extend(
                tournament=cup, team=self.teams[team], reason="Asked", actor=self.ada, **given
            )
        run.is_penalised[team] = is_penalised
        self.upload(team)

    def give_hours(self):
        team = self.random.choice(TEAMS)
        if not self.model.upcoming or team in {*self.model.banned, *self.model.accommodations}:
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

    def accommodate(self):
        """One team's lead gets more time at every deadline."""
        model, hours = self.model, self.random.choice([24, 72])
        free = [team for team in TEAMS if not any(team in run.hours for run in model.upcoming)]
        if free and not model.accommodations:
            team = self.random.choice(free)
            holder = self.person(LEADS[team])
            accommodations.grant(holder=holder, hours=hours, reason="Agreed", actor=self.ada)
            model.accommodations[team] = hours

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
        self.model.named.update(self.model.runs if in_all_runs else [run])
        changed = [one.disqualified for one in self.model.runs if team in one.code]
        for found in [banned, *changed] if in_all_runs else [run.disqualified]:
            (found.discard if is_out else found.add)(team)

    # Facts about the terms

    def fields_of(self, terms):
        steps = [[self.baselines[age].pk, marks] for age, marks in terms.baselines.items()]
        return {
            "parts": [*terms.parts, {"measure": "best-baseline", "steps": steps}],
            "maximum": Decimal(terms.most),
            "late_penalty": Decimal(terms.penalty),
            "late_penalty_cap": terms.cap and Decimal(terms.cap),
        }

    def edit_marks(self):
        choice = self.random.choice
        if not (columns := [one for one in self.model.open_columns() if one not in self.slips]):
            return
        column = choice(columns)
        changes = {
            "parts": rules.random_parts(self.random, SHARES, 30),
            "penalty": choice([5, 10, 20]),
            "cap": choice([None, 15]),
            "most": choice([100, 200]),
        }
        terms = column.terms._replace(**dict(self.random.sample(list(changes.items()), 2)))
        self.save_terms(column, terms, choice([None, None, None, *self.model.graded(column)[:2]]))

    def slip_or_correct(self):
        """Staff type 3 marks for taking part instead of 30, and notice it after a run."""
        for column, (intended, index) in list(self.slips.items()):
            if runs := self.model.graded(column)[index:]:
                del self.slips[column]
                self.save_terms(column, column.terms._replace(parts=intended), runs[0])
                return
        for column in self.model.open_columns()[:1]:
            if column not in self.slips and self.random.random() < 0.6:
                first, *others = column.terms.parts
                self.slips[column] = column.terms.parts, len(self.model.graded(column))
                self.save_terms(
                    column, column.terms._replace(parts=[first | {"marks": 3}, *others])
                )

    def replace_baseline(self):
        """The new baseline gets the top marks, although earlier runs could not play it."""
        if not self.model.upcoming or self.random.random() < 0.5:
            return
        old, new = self.model.baseline, max(self.model.baseline, len(TEAMS) - 0.5) + 1
        Team.objects.filter(pk=self.baselines[old].pk).update(retired=True)
        self.model.baseline, self.baselines[new] = new, self.add_team(new)
        for column in self.model.open_columns():
            marks = dict.fromkeys(column.terms.baselines, 4) | {new: 10}
            self.save_terms(column, column.terms._replace(baselines=marks))

    def save_terms(self, column, terms, since=None):
        """`since` is the first run to regrade."""
        grading, fields, day = (
            self.leagues[column],
            self.fields_of(terms),
            since and since.due.date(),
        )
        before = self.with_hidden_runs(grading)
        effect = effect_of(Grading.objects.get(pk=grading.pk), fields, day)
        schemes.save(grading=grading, regrade_from=day, **fields)
        self.model.edit(column, terms, since)
        shown = {name: row.after for row in effect.rows for name in row.students}
        assert before | shown == self.with_hidden_runs(grading)

    def with_hidden_runs(self, grading):
        later = release.after_release(grading, self.series.nights.all())
        later.loaded_sources = None
        grades = calculate_grades(later)
        return {str(one.person): one.value for one in grades if not one.person.has_left}

    def change_game(self):
        self.model.game = "classic" if self.model.game == "modern" else "modern"
        notices = self.person(LEADS[0]).user.notices
        before = notices.count()
        change_game(self.course, self.ada, rules=self.model.game)
        assert notices.count() == before + 1

    # Marks that staff enter

    def save(self, column, target, change):
        given, (kind, value) = {"grading": column, "target": target}, change
        seen = override_services.version_of(override_services.override_of(**given))
        value = value * column.most / 100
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
        column, grading = self.random.choice(list(self.leagues.items()))
        if self.random.random() < 0.5:
            students_of = partial(self.model.last_played_for, column)
            self.save_for_team(grading, column.overrides, change, students_of)
        else:
            self.save(grading, self.person(who), change)
            column.overrides.of_student[who] = change

    # Releases, and the comparison with the model

    def check_runs(self):
        """Check that the runs that nobody has named have kept their percentages."""
        cups = {run: self.tournament_of(run) for run in self.model.runs}
        results = {one: results_of(list(cups.values()), own) for one, own in self.leagues.items()}
        for run, cup in cups.items():
            entered = dict(cup.entries.values_list("team", "agent__sha256"))
            assert {team: entered[self.teams[team].pk][0] for team in run.code} == run.code
            assert cup.rules == run.game
            for column, own in results.items():
                marks = {team: own[cup.pk][self.teams[team].pk].marks for team in run.code}
                if column is run.column:
                    self.check_marks(run, marks)
                else:
                    assert set(marks.values()) == {None}
        self.model.named.clear()

    def check_marks(self, run, marks):
        shares = {team: float(100 * value / run.column.terms.most) for team, value in marks.items()}
        if run in self.run_marks and run not in self.model.named:
            assert shares == pytest.approx(self.run_marks[run], abs=0.0101)
        self.run_marks[run] = shares
        assert marks == {team: self.model.marks(run, team) for team in run.code}

    def check_reasons(self, column, rows):
        """The reasons that the release showed account for each change, and students get them."""
        stored = {one.person_id: one for one in column.grades.all()}
        days = {str(run.pk): f"{run.night:%-d %b} " for run in self.series.nights.all()}
        for row in rows:
            if row.is_kept or not (row.old and row.new):
                continue
            steps, grade = causes_of(row), stored[row.person.pk]
            assert sum(step.effect for step in steps) == grade.value - row.old.value
            assert not any(UNKNOWN.lower() in step.text.lower() for step in steps)
            old, new = row.old.run_marks or {}, grade.run_marks or {}
            for run in {*old, *new} if row.old.most == grade.most else ():
                is_listed = any(step.text.startswith(days[run]) for step in steps)
                assert is_listed or old.get(run) == new.get(run)
            if steps:
                assert [one["text"] for one in grade.changes["steps"]] == [s.text for s in steps]

    def release_at_random(self):
        for column, grading in self.leagues.items():
            assert self.by_student(calculate_grades(grading)) == self.model.values(column)
        if self.timing.random() >= self.releases:
            return
        if self.timing.random() < 0.4:
            self.follow_yellow_button()
        elif self.model.runs and self.timing.random() < 0.6:
            if column := self.timing.choice(self.model.runs).column:
                self.release_league(column, is_partial=self.timing.random() < 0.3)
        elif self.model.report.grades():
            self.release_report()

    def follow_yellow_button(self):
        """Release what the dashboard asks for, with each page's defaults, until it asks no more."""
        self.staff.force_login(self.ada)
        for grading in self.course.gradings.all():
            calculated.refresh(grading)
        while re.search("/(release|publish)/", url := self.yellow_button()):
            before = self.public_state()
            confirm_release(self.staff, url)
            assert self.public_state() != before, url
            for run in (one for one in self.model.runs if one.is_hidden):
                run.is_hidden = self.tournament_of(run).withholds
                assert run.is_hidden or not run.gets_late_code
            for column, grading in self.leagues.items():
                # The page leaves out the teams that have extra time, which the model does not know.
                if self.public_state()[1][grading.pk] != before[1][grading.pk]:
                    self.release_league(column, runs=[])
                calculated.refresh(grading)
        assert all(run.gets_late_code for run in self.model.runs if run.is_hidden)
        for column, grading in self.leagues.items():
            runs = self.model.graded(column)
            if runs and not any(run.gets_late_code for run in runs):
                assert not selectors.preview_of(Grading.objects.get(pk=grading.pk)).differs

    def yellow_button(self):
        page = lxml.html.fromstring(self.staff.get(f"/courses/{self.course.slug}/instructor/").text)
        return "".join(page.xpath("//main//a[contains(@class, 'button-main')]/@href"))

    def public_state(self):
        fields = ("person", "value", "reason", "is_provisional")
        grades = {one.pk: {*one.grades.values_list(*fields)} for one in self.course.gradings.all()}
        return {one.pk for one in self.course.tournaments.all() if one.withholds}, grades

    def release_ungraded_runs(self):
        runs = [run for run in self.model.runs if run.is_hidden and not run.column]
        release.release(runs=list(map(self.tournament_of, runs)), actor=self.ada)
        for run in runs:
            run.is_hidden = False

    def release_league(self, column, *, runs=None, is_partial=False, lowers=False):
        """A partial release leaves the column's latest run hidden, unless it is the only one."""
        model, grading, graded = self.model, self.leagues[column], self.model.graded(column)
        runs = ((graded[:-1] if is_partial else []) or graded) if runs is None else runs
        hidden = [self.tournament_of(run) for run in runs if run.is_hidden]
        for run in runs:
            run.is_hidden = False
        if lowers:
            model.allow_lowering(column)
        former = [one.user.notices for one in self.course.enrolments.filter(has_left=True)]
        notices = [one.count() for one in former]
        expected, kept = model.release_league(column)
        self.release(grading, expected, hidden, kept, lower=["all"] * lowers)
        assert [one.count() for one in former] == notices
        with_results = {who for who, (result, _) in column.released.items() if result is not None}
        provisional = {who for who in with_results if not column.final_results[who]}
        assert set(self.by_student(grading.grades.filter(is_provisional=True))) == provisional

    def release_report(self):
        self.release(self.report, self.model.report.grades())

    def release(self, column, expected, runs=(), kept=(), **options):
        later = release.after_release(Grading.objects.get(pk=column.pk), runs)
        preview = selectors.preview_of(later, calculate_grades(later))
        release.release(runs=runs, actor=self.ada, grading=column, seen=preview.digest, **options)
        if column.series_id:
            lowered = [row.without_keeping() for row in preview.rows]
            self.check_reasons(column, lowered if options.get("lower") else preview.rows)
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
        """A student who has left keeps an earlier release's grade, and is therefore left out."""
        return {
            one.name: self.by_student(one.grades.filter(person__has_left=False))
            for one in self.course.gradings.all()
        }


def shown(grade):
    return EXCUSED if grade.is_excused else grade.value
