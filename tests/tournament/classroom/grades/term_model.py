"""A small model of the documented grading rules. It imports nothing from the site.

In the simulated results, the older team always wins. Times are naive, on the course's clock.
"""

from dataclasses import dataclass, field
from datetime import datetime, timedelta
from fractions import Fraction
from math import floor
from typing import NamedTuple

TEAMS = range(4)
BEST_RUNS, WINDOW = 2, timedelta(hours=48)
LATEST = "the latest upload"
EXCUSED = "EX"


def to_hundredths(value):
    return Fraction(floor(value * 100 + Fraction(1, 2)), 100)


def random_part(rng, measure, most):
    """Return a part in the form of a course file, with a table that reaches `most`."""
    is_rank, size = measure == "rank", rng.randint(1, 4)
    choices = [1, 2, 3, 4] if is_rank else [0, 12.5, 25, 33.33, 33.34, 50, 66.67, 66.7, 75, 100]
    thresholds = sorted(rng.sample(choices, size), reverse=is_rank)
    marks = [*sorted(rng.randrange(100 * most) / 100 for _ in range(size - 1)), most]
    rows = [list(row) for row in zip(thresholds, marks, strict=True)]
    part = {"measure": measure, rng.choice(["steps", "lines"]): rows}
    if measure in ("matches", "opponents"):
        part |= {"against": rng.choice(["teams", "all"]), "win": rng.choice([1, 3]), "draw": 0.5}
    win_rate = 100 if size % 2 else 57.14  # Every result equals the first exactly.
    return part | ({"win_rate": win_rate} if measure == "opponents" else {})


def random_parts(rng, measures, playing=40):
    """Return parts that are worth 60 marks more than `playing`, and perhaps one of extra credit."""
    taking_part = {"measure": "participation", "marks": playing}
    parts = [taking_part, *(random_part(rng, rng.choice(measures), most) for most in (35, 25))]
    extra = random_part(rng, rng.choice(measures), 5) | {"extra_credit": True}
    return parts + [extra] * rng.randint(0, 1)


def part_marks(part, rank, percent):
    """`percent` is None for a team without a match. No match is drawn, so all shares are equal."""
    if part["measure"] == "participation":
        return part["marks"]
    sign, result = (-1, rank) if part["measure"] == "rank" else (1, percent)
    if result is None:
        return 0
    table = part.get("steps") or part["lines"]
    rows, value = [(sign * Fraction(str(at)), Fraction(str(marks))) for at, marks in table], 0
    for (at, marks), following in zip(rows, [*rows[1:], None], strict=True):
        places = 1 if at.denominator == 1 else 10 if (10 * at).denominator == 1 else 100
        shown = Fraction(floor(result * places + Fraction(1, 2)), places) if places > 1 else result
        if sign * shown >= at:
            value = marks
            if following and "lines" in part:
                value += (following[1] - marks) * max(0, sign * result - at) / (following[0] - at)
    return to_hundredths(value)


def changed(value, change, most):
    """A change was entered as a percentage of the maximum."""
    kind, percent = change or ("adjust", 0)
    marks = Fraction(percent * most, 100)
    return marks if kind == "set" else max(0, min(max(most, value), value + marks))


class Terms(NamedTuple):
    """`baselines` has the marks for beating each one, by its place in the order of age."""

    parts: list
    baselines: dict
    penalty: int = 10
    cap: int | None = None
    most: int = 100

    @property
    def marks(self):
        return self.parts, self.baselines


@dataclass(eq=False)
class Run:
    due: datetime
    column: Column | None  # None if the run is not graded
    is_hidden: bool = True
    terms: Terms | None = None
    baseline: float = 0
    game: str = ""
    has_window: bool = True
    hours: dict = field(default_factory=dict)  # by team, like the next six
    code: dict = field(default_factory=dict)
    until: dict = field(default_factory=dict)  # of the open extensions
    is_penalised: dict = field(default_factory=dict)
    extended: dict = field(default_factory=dict)  # the ends of all extensions
    chosen: dict = field(default_factory=dict)  # the code for the late window
    replaced: dict = field(default_factory=dict)  # lists of code
    team_of: dict = field(default_factory=dict)  # by student
    late_teams: set = field(default_factory=set)
    disqualified: set = field(default_factory=set)
    keeping: set = field(default_factory=set)  # the teams that keep their entry in extra time

    @property
    def gets_late_code(self):
        return self.has_window or bool(self.until.keys() - self.disqualified)

    def has_entry(self, team, uploads):
        own = self.extended.get(team)
        return team in self.code or bool(own and uploads and uploads[0][0] <= own)

    def enter(self, team, code):
        if team not in self.code:
            self.late_teams.add(team)
        elif (old := self.code[team]) != code:
            self.replaced[team] = sorted({*self.replaced.get(team, ()), old} - {code})
        self.code[team] = code


@dataclass
class Overrides:
    """A student gets at most one team's override, which stays theirs."""

    of_student: dict = field(default_factory=dict)
    of_team: dict = field(default_factory=dict)
    team_of: dict = field(default_factory=dict)
    most: int = 100

    def give_to_team(self, team, change, students):
        """Return False if nobody would get it."""
        if team not in self.of_team:
            if not (new := set(students) - self.team_of.keys()):
                return False
            self.team_of |= dict.fromkeys(new, team)
        self.of_team[team] = change
        return True

    def apply(self, who, value, most=None):
        if (own := self.of_student.get(who)) == ("excuse", 0):
            return EXCUSED
        value = changed(value, self.of_team.get(self.team_of.get(who)), most or self.most)
        return changed(value, own, most or self.most)

    @property
    def students(self):
        return {*self.of_student, *self.team_of}

    def grades(self):
        return {who: self.apply(who, 0) for who in self.students}


@dataclass(eq=False)
class Column:
    """A column of the league. `terms` are those of its next run."""

    name: str
    terms: Terms
    overrides: Overrides = field(default_factory=Overrides)
    released: dict = field(default_factory=dict)  # each student's result or None, and maximum
    final_results: dict = field(default_factory=dict)  # released, as `results` returns them


@dataclass
class Model:
    upcoming: list
    final_parts: list
    baseline: float = 1.5
    game: str = "modern"
    named: set = field(default_factory=set)  # the runs that somebody has chosen to change
    enrolled: set = field(default_factory=set)
    team_of: dict = field(default_factory=dict)
    uploads: dict = field(default_factory=lambda: {team: [] for team in TEAMS})  # (time, code)
    runs: list = field(default_factory=list)
    banned: set = field(default_factory=set)
    accommodations: dict = field(default_factory=dict)  # hours, by team
    report: Overrides = field(default_factory=Overrides)

    def graded(self, column):
        return [run for run in self.runs if run.column is column]

    def open_columns(self):
        return list(dict.fromkeys(run.column for run in self.upcoming if run.column))

    def members(self, team):
        return [who for who, own in self.team_of.items() if own == team]

    def last_played_for(self, column, team):
        latest = {who: own for run in self.graded(column) for who, own in run.team_of.items()}
        return [who for who, own in latest.items() if own == team] or self.members(team)

    def with_code(self):
        return [team for team in TEAMS if self.uploads[team]]

    def next_event(self):
        ends = [until for run in self.runs for until in run.until.values()]
        ends += [run.due + WINDOW for run in self.runs if run.has_window]
        return min([*ends, *(run.due for run in self.upcoming)], default=None)

    def pass_time(self, now):
        if self.upcoming and self.upcoming[0].due < now:
            self.start(self.upcoming.pop(0))
        for run in self.runs:
            for team in [team for team, until in run.until.items() if until < now]:
                self.end_extension(run, team)
            if run.has_window and run.due + WINDOW < now:
                self.end_window(run)

    def edit(self, column, terms, since=None):
        """The runs from `since` on get the terms. Runs with the same parts get a new maximum."""
        old, column.terms, column.overrides.most = column.terms, terms, terms.most
        has_new_marks = (old.marks, old.most) != (terms.marks, terms.most)
        for run in self.graded(column):
            if since and run.due >= since.due:
                run.terms = terms
                self.named.add(run)
            elif has_new_marks and run.terms.marks == terms.marks and run.terms.most != terms.most:
                run.terms = run.terms._replace(most=terms.most)
                self.named.add(run)

    def open_window(self, team, now):
        """Return the run to which a team can submit late, if there is one."""
        run = self.runs[-1] if self.runs else None
        is_open = run and run.has_window and run.extended.get(team, run.due) < now
        return run if is_open and team not in self.banned | run.disqualified else None

    def upload(self, team, code, now):
        self.uploads[team].append((now, code))
        run = self.open_window(team, now)
        if run and not run.has_entry(team, self.uploads[team]):
            run.chosen.setdefault(team, LATEST)

    def start(self, run):
        entrants = set(self.with_code()) - self.banned
        run.code = {team: self.uploads[team][-1][1] for team in entrants}
        run.team_of = {who: team for who, team in self.team_of.items() if team in run.code}
        run.hours |= {team: n for team, n in self.accommodations.items() if team not in self.banned}
        run.until = {team: run.due + timedelta(hours=hours) for team, hours in run.hours.items()}
        run.extended = dict(run.until)
        run.terms, run.baseline, run.game = (
            run.column and run.column.terms,
            self.baseline,
            self.game,
        )
        self.runs.append(run)

    def end_extension(self, run, team):
        del run.until[team]
        if team in run.keeping:
            return
        if self.uploads[team] and not (team in run.code and self.uploads[team][-1][0] <= run.due):
            self.enter_late(run, team, self.uploads[team][-1][1])

    def end_window(self, run):
        run.has_window = False
        for team, code in run.chosen.items():
            self.enter_late(run, team, self.uploads[team][-1][1] if code == LATEST else code)

    def enter_late(self, run, team, code):
        if team not in (run.disqualified if team in run.code else self.banned):
            run.enter(team, code)
            run.team_of = dict.fromkeys(self.members(team), team) | run.team_of
            self.named.add(run)

    def days_late(self, run, team, code=None):
        first = min(at for at, one in self.uploads[team] if one == (code or run.code[team]))
        is_penalised = run.is_penalised.get(team)
        due = run.due if is_penalised else run.extended.get(team, run.due)
        days = -((due - first) // timedelta(days=1))
        return max(0, days) if is_penalised or team in run.chosen else 0

    def penalty(self, run, team, code=None):
        """Return the percentage that lateness costs."""
        if run.terms is None:
            return 0
        return min(run.terms.penalty * self.days_late(run, team, code), run.terms.cap or 9999)

    def marks(self, run, team):
        if team in run.disqualified:
            return 0
        terms, teams = run.terms, set(run.code) - run.disqualified - run.late_teams - {team}
        earned = terms.baselines.get(run.baseline, 0) * (team < run.baseline)
        for part in terms.parts:
            others = teams if part.get("against") == "teams" else teams | {run.baseline}
            won = sum(team < other for other in others)
            earned += part_marks(part, None, Fraction(100 * won, len(others)) if others else None)
        own = max(0, earned - Fraction(self.penalty(run, team) * terms.most, 100))
        return to_hundredths(Fraction(own) * run.column.terms.most / terms.most)

    def results(self, column):
        """Return each student's league grade before overrides, with the sanctions in it."""
        public = [run for run in self.graded(column) if not run.is_hidden] or self.graded(column)
        found = {}
        for who in {who for run in public for who in run.team_of}:
            own = [(run, run.team_of[who]) for run in public if who in run.team_of]
            best = sorted((self.marks(*one) for one in own), reverse=True)[:BEST_RUNS]
            sanctions = {(run, "out") for run, team in own if team in run.disqualified}
            for run, team in own:
                percent = 0 if team in run.disqualified else self.penalty(run, team)
                sanctions |= {(run, point) for point in range(percent)}
            found[who] = to_hundredths(Fraction(sum(best), min(BEST_RUNS, len(public)))), sanctions
        return found

    def values(self, column):
        return {who: value for who, (value, _) in self.results(column).items()}

    def is_provisional(self, column):
        is_open = any(run.is_hidden or run.gets_late_code for run in self.graded(column))
        return is_open or column in self.open_columns()

    def release_league(self, column):
        """Return the grades that students see afterwards, and the students whose grade is kept.

        Only a final result can be kept. A student who has left has the result that they last saw.
        """
        results, grade, kept = self.results(column), column.overrides.apply, set()
        has_left = column.released.keys() - self.enrolled
        for who in {*results, *column.overrides.students} - has_left:
            value, sanctions = results.get(who, (None, None))
            old = column.final_results.get(who)
            is_lower = old and (grade(who, value), value) < (grade(who, old[0]), old[0])
            if is_lower and not sanctions - old[1]:
                kept |= {who} if grade(who, value) != grade(who, old[0]) else set()
                value = old[0]
            elif value is not None:
                is_final = not self.is_provisional(column)
                column.final_results[who] = (value, sanctions) if is_final else None
            column.released[who] = value, column.terms.most
        found = {
            who: grade(who, value or 0, most) for who, (value, most) in column.released.items()
        }
        return found, kept

    def allow_lowering(self, column):
        for who in self.enrolled:
            column.final_results.pop(who, None)

    def season(self, ranks):
        """Return the average rank of each team that can play a final. `ranks` is by run."""
        graded = [ranks[run] for run in self.runs if run.column]
        teams = {team for own in graded for team in own}
        return {
            team: Fraction(sum(own.get(team, len(teams)) for own in graded), len(graded))
            for team in teams - self.banned
        }

    def final_grades(self, seeds):
        """The bracket has up to four teams, and a pairing for third place."""
        halves = [half for half in (seeds[:1] + seeds[3:], seeds[1:3]) if half]
        finalists = sorted(map(min, halves))
        order = finalists + sorted({*seeds} - {*finalists})

        def marks(team):
            return sum(part_marks(one, order.index(team) + 1, None) for one in self.final_parts)

        playing = {who: marks(team) for who, team in self.team_of.items() if team in seeds}
        return dict.fromkeys(self.enrolled, 0) | playing

    def disqualified_students(self):
        return {who for r in self.runs for who, team in r.team_of.items() if team in r.disqualified}
