"""The sentences with which the tournament form says what will happen, and when."""

from __future__ import annotations

from calendar import day_name

from django.utils import timezone

from pacman_engine.rules import Rules
from pacman_engine.rules.text import title
from tournament.classroom.marks.text import plain
from tournament.classroom.series.schedule_text import describe_schedule
from tournament.core.plurals import counted
from tournament.domain.games.labels import difference_note
from tournament.domain.tournaments.deadlines import format_moment
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.settings_table import SCORING
from tournament.results.standings.scoring import BY_PAIRINGS
from tournament.web.grades.marks_form import MarksForm
from tournament.web.series.forms import SeriesForm
from tournament.web.tournaments.forms import CHOSEN, TournamentForm
from tournament.web.tournaments.late_window_text import late_window_text
from tournament.web.tournaments.ranking_rules import RankingRules
from tournament.web.tournaments.release_fields import AT_A_TIME, WEEKLY

_PLAYS = {
    System.ROUND_ROBIN: "a round robin",
    System.SWISS: "a Swiss tournament",
    System.GROUPS: "in groups and a final",
    System.BASELINES: "against the baselines",
    System.KNOCKOUT: "a knockout",
}


def form_summary(form: TournamentForm, marks: MarksForm | None = None) -> str:
    """Describe the planned tournament in a few sentences. `marks` is None if it is not graded."""
    teams = "The selected teams" if form.value("field") == CHOSEN else "All teams"
    grade = f", and {_grade(form, marks)}" if marks else ""
    if _has_qualification(form):
        teams = f"The {form.value('top')} highest seeds"
        grade += grade and ", or 0 if their team does not qualify"
    elif marks and marks["absent_get_zero"].value():
        grade += ", and the others get 0"
    plays = f"{teams} play {_PLAYS[form.value('system')]}{_when(form)}.{_scoring(form)}"
    return f"{plays} {_release(form)}{grade}.{late_window_text(form, marks)} {_game(form)}"


def _scoring(form: TournamentForm) -> str:
    """Return a sentence on how points are awarded, or "" for the default scoring or a knockout."""
    rules = RankingRules(Tournament(**{name: form.value(name) for name in SCORING}))
    is_usual = rules.scoring == BY_PAIRINGS or form.value("system") == System.KNOCKOUT
    return "" if is_usual else f" {rules.points}"


def _game(form: TournamentForm) -> str:
    entered = form.game_fields
    note = difference_note(entered.differences(form.choices.game_fields))
    return f"Rules: {title(Rules.named(entered.rules))}. {note}".rstrip()


def _has_qualification(form: TournamentForm) -> bool:
    return form.value("system") == System.KNOCKOUT and bool(form.value("top"))


def _when(form: TournamentForm) -> str:
    if isinstance(form, SeriesForm):
        if not (form.dates and form.run_days):
            return ", but no future date is chosen"
        schedule, runs = describe_schedule(form.dates), len(form.run_days)
        return f" {schedule[0].lower()}{schedule[1:]} ({counted(runs, 'run')})"
    deadline = _moment(form, "submissions_close_at")
    if deadline and form.value("starts_itself"):
        return f" right after the deadline on {deadline}"
    return " when you start it" + (f", with the code they have by {deadline}" if deadline else "")


def _release(form: TournamentForm) -> str:
    choice, results = form.value("release"), "Results"
    if form.releases_at_once:
        return "Results are shown as they come in"
    if form.value("freeze"):
        results = f"Results after {_moment(form, 'frozen_at') or 'now'}"
    if choice == WEEKLY and (day := form.value("publish_weekday")) is not None:
        at = form.value("publish_time")
        return f"{results} are released on {day_name[day]}s at {at:%H:%M}"
    if choice == AT_A_TIME and (moment := _moment(form, "public_at")):
        return f"{results} are released on {moment}"
    return f"{results} stay hidden until you release them"


def _grade(form: TournamentForm, marks: MarksForm) -> str:
    who = "" if _has_qualification(form) else " who takes part"
    scheme = marks.scheme
    grade = f"each student{who} gets {f'up to {plain(scheme.most)} marks' if scheme else 'a grade'}"
    if scheme and any(part.is_extra_credit for part in scheme.parts):
        grade += " plus extra credit"
    if not isinstance(form, SeriesForm):
        return grade
    runs = str(marks["best_runs"].value() or "1").strip()
    best = "from their best run" if runs == "1" else f"as the average of their best {runs} runs"
    is_limited = marks["first_day"].value() or marks["last_day"].value()
    return f"{grade} {best}{' on the graded days' if is_limited else ''}"


def _moment(form: TournamentForm, name: str) -> str:
    moment = form.value(name)
    return format_moment(moment, timezone.get_current_timezone()) if moment else ""
