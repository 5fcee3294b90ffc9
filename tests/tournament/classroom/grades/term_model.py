"""A small model of the documented grading rules. It imports nothing from the site.

In the simulated results, the older team always wins. Times are naive, on the course's clock.
"""

from dataclasses import dataclass, field
from datetime import datetime, timedelta
from fractions import Fraction
from math import floor

TEAMS = range(4)
PENALTY, BEST_RUNS = 10, 2
EXCUSED = "EX"


def to_hundredths(value):
    return Fraction(floor(value * 100 + Fraction(1, 2)), 100)


def random_part(rng, measure, most):
    """Return a part in the form of a course file, with a table that reaches `most`."""
    is_rank, size = measure == "rank", rng.randint(1, 4)
    choices = [1, 2, 3, 4] if is_rank else [0, 12.5, 25, 33.33, 33.34, 50, 66.67, 75, 100]
    thresholds = sorted(rng.sample(choices, size), reverse=is_rank)
    marks = [*sorted(rng.randrange(100 * most) / 100 for _ in range(size - 1)), most]
    rows = [list(row) for row in zip(thresholds, marks, strict=True)]
    part = {"measure": measure, rng.choice(["steps", "lines"]): rows}
    if measure in ("matches", "opponents"):
        part |= {"against": rng.choice(["teams", "all"]), "win": rng.choice([1, 3]), "draw": 0.5}
    win_rate = 100 if size % 2 else 57.14  # Every result equals the first exactly.
    return part | ({"win_rate": win_rate} if measure == "opponents" else {})


def random_parts(rng, measures):
    """Return parts that are worth 100 marks, and perhaps one of extra credit."""
    playing = {"measure": "participation", "marks": 40}
    parts = [playing, *(random_part(rng, rng.choice(measures), most) for most in (35, 25))]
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
        if sign * result >= at:
            value = marks
            if following and "lines" in part:
                value += (following[1] - marks) * (sign * result - at) / (following[0] - at)
    return to_hundredths(value)


def changed(value, change):
    kind, marks = change or ("adjust", 0)
    return marks if kind == "set" else max(0, min(max(100, value), value + marks))


@dataclass(eq=False)
class Run:
    due: datetime
    is_hidden: bool = True
    hours: dict = field(default_factory=dict)  # by team, like the next three
    code: dict = field(default_factory=dict)
    until: dict = field(default_factory=dict)  # of the open extensions
    is_penalised: dict = field(default_factory=dict)
    team_of: dict = field(default_factory=dict)  # by student
    late_teams: set = field(default_factory=set)
    disqualified: set = field(default_factory=set)


@dataclass
class Overrides:
    """A student gets at most one team's override, which stays theirs."""

    of_student: dict = field(default_factory=dict)
    of_team: dict = field(default_factory=dict)
    team_of: dict = field(default_factory=dict)

    def give_to_team(self, team, change, students):
        """Return False if nobody would get it."""
        if team not in self.of_team:
            if not (new := set(students) - self.team_of.keys()):
                return False
            self.team_of |= dict.fromkeys(new, team)
        self.of_team[team] = change
        return True

    def apply(self, who, value):
        if (own := self.of_student.get(who)) == ("excuse", 0):
            return EXCUSED
        return changed(changed(value, self.of_team.get(self.team_of.get(who))), own)

    def grades(self, results):
        values = dict.fromkeys([*self.of_student, *self.team_of], 0) | results
        return {who: self.apply(who, value) for who, value in values.items()}


@dataclass
class Model:
    upcoming: list
    parts: list
    final_parts: list
    enrolled: set = field(default_factory=set)
    team_of: dict = field(default_factory=dict)
    uploads: dict = field(default_factory=lambda: {team: [] for team in TEAMS})  # (time, code)
    runs: list = field(default_factory=list)
    banned: set = field(default_factory=set)
    league: Overrides = field(default_factory=Overrides)
    report: Overrides = field(default_factory=Overrides)
    final_results: dict = field(default_factory=dict)  # released, as `results` returns them

    def members(self, team):
        return [who for who, own in self.team_of.items() if own == team]

    def last_played_for(self, team):
        latest = {who: own for run in self.runs for who, own in run.team_of.items()}
        return [who for who, own in latest.items() if own == team] or self.members(team)

    def with_code(self):
        return [team for team in TEAMS if self.uploads[team]]

    def next_event(self):
        ends = [until for run in self.runs for until in run.until.values()]
        return min([*ends, *(run.due for run in self.upcoming)], default=None)

    def pass_time(self, now):
        if self.upcoming and self.upcoming[0].due < now:
            self.start(self.upcoming.pop(0))
        for run in self.runs:
            for team in [team for team, until in run.until.items() if until < now]:
                self.end_extension(run, team)

    def start(self, run):
        entrants = set(self.with_code()) - self.banned
        run.code = {team: self.uploads[team][-1][1] for team in entrants}
        run.team_of = {who: team for who, team in self.team_of.items() if team in run.code}
        run.until = {team: run.due + timedelta(hours=hours) for team, hours in run.hours.items()}
        self.runs.append(run)

    def end_extension(self, run, team):
        del run.until[team]
        is_out = team in (run.disqualified if team in run.code else self.banned)
        if not self.uploads[team] or is_out:
            return
        uploaded_at, code = self.uploads[team][-1]
        if team in run.code and uploaded_at <= run.due:
            return
        if team not in run.code:
            run.late_teams.add(team)
        run.code[team] = code
        run.team_of = dict.fromkeys(self.members(team), team) | run.team_of

    def days_late(self, run, team):
        first = min(at for at, code in self.uploads[team] if code == run.code[team])
        days = -((run.due - first) // timedelta(days=1))
        return max(0, days) if run.is_penalised.get(team) else 0

    def marks(self, run, team):
        if team in run.disqualified:
            return 0
        opponents = set(run.code) - run.disqualified - run.late_teams - {team}
        won = sum(team < other for other in opponents)
        percent = Fraction(100 * won, len(opponents)) if opponents else None
        earned = sum(part_marks(part, None, percent) for part in self.parts)
        return max(0, earned - PENALTY * self.days_late(run, team))

    def results(self):
        """Return each student's league grade before overrides, with the sanctions in it."""
        public = [run for run in self.runs if not run.is_hidden] or self.runs
        found = {}
        for who in {who for run in public for who in run.team_of}:
            own = [(run, run.team_of[who]) for run in public if who in run.team_of]
            best = sorted((self.marks(*one) for one in own), reverse=True)[:BEST_RUNS]
            sanctions = {(run, "out") for run, team in own if team in run.disqualified}
            for run, team in own:
                days = 0 if team in run.disqualified else self.days_late(run, team)
                sanctions |= {(run, day) for day in range(days)}
            found[who] = to_hundredths(Fraction(sum(best), min(BEST_RUNS, len(public)))), sanctions
        return found

    def values(self):
        return {who: value for who, (value, _) in self.results().items()}

    @property
    def is_provisional(self):
        return self.next_event() is not None or any(run.is_hidden for run in self.runs)

    def release_league(self):
        """Return the grades that students see afterwards. Only a final result can be kept."""
        values, grade = {}, self.league.apply
        for who, (value, sanctions) in self.results().items():
            old = self.final_results.get(who)
            is_lower = old and (grade(who, value), value) < (grade(who, old[0]), old[0])
            if is_lower and not sanctions - old[1]:
                value = old[0]
            else:
                self.final_results[who] = None if self.is_provisional else (value, sanctions)
            values[who] = value
        return self.league.grades(values)

    def final_grades(self, finalists):
        def marks(team):
            return sum(part_marks(one, finalists.index(team) + 1, None) for one in self.final_parts)

        playing = {who: marks(team) for who, team in self.team_of.items() if team in finalists}
        return dict.fromkeys(self.enrolled, 0) | playing

    def disqualified_students(self):
        return {who for r in self.runs for who, team in r.team_of.items() if team in r.disqualified}
