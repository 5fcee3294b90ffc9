"""The changes that happen in a random term. Each is made on the site and in `term_model`."""

from datetime import time, timedelta
from decimal import Decimal
from functools import partial
from zoneinfo import ZoneInfo

import pytest

from tests.tournament.classroom.grades import term_model as rules
from tests.tournament.classroom.grades.term_model import (
    LATEST,
    TEAMS,
)
from tests.tournament.factories import add_agent
from tests.tournament.simulated_term import play_quickly, play_to_completion
from tournament.classroom import release
from tournament.classroom.courses import members
from tournament.classroom.grades import (
    grading_services,
    override_services,
)
from tournament.classroom.grades.calculation import calculate_grades
from tournament.classroom.grades.comparison.regrade import effect_of
from tournament.classroom.grades.models import Grading
from tournament.classroom.grades.results.late_penalties import penalties_of
from tournament.classroom.people import merge_plan, merging
from tournament.classroom.series import removals, run_extensions
from tournament.classroom.series import services as schedule
from tournament.classroom.series.planned_deadlines import FutureRun
from tournament.classroom.teams import assignment
from tournament.core.errors import Refusal
from tournament.domain.agents.models import Check, Team
from tournament.domain.courses.enrolment import appoint
from tournament.pipeline import entry_controls
from tournament.pipeline.games import change_game
from tournament.pipeline.planning import accommodations, extensions, late_entry
from tournament.pipeline.submissions import late_choices
from tournament.pipeline.submissions.uploads_during_start import submitting

ZONE = ZoneInfo("Europe/Berlin")
THURSDAY, FRIDAY = 3, 4
LEADS = ("s0", "s1", "s2", "s3")  # they stay in their teams, because an empty team does not play
MOVERS = ("m0", "m1", "unregistered")
ON_ROSTER = ("unregistered", "teamless")
ACCOUNTS = (*LEADS, "m0", "m1", "second-account")
STUDENTS = (*LEADS, *MOVERS, "teamless")
SHARES = ["matches", "opponents", "tournament-points"]
CHANGES = [("set", 55), ("adjust", 15), ("adjust", -45)]


class Facts:
    """A part of `random_term.Term`, which sets the attributes."""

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
            (removals if in_all_runs else entry_controls).reinstate(entry=entry, actor=self.ada)
            play_to_completion(play_quickly)
        else:
            remove = removals.remove if in_all_runs else entry_controls.remove_entry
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
        effect = effect_of(Grading.objects.get(pk=grading.pk), fields, day, reprices=bool(day))
        grading_services.save(grading=grading, regrade_from=day, reprices=bool(day), **fields)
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
