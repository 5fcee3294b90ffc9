"""The copies of a course's single and repeating tournaments."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import UTC, date, datetime, timedelta
from typing import Any

from django.utils import timezone

from tournament.classroom.release import Source
from tournament.classroom.series.clock_changes import clock_change, existing_time
from tournament.classroom.series.models import Series
from tournament.core.plurals import listed
from tournament.domain.agents.models import Team
from tournament.domain.games.comparison import GameFields
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import HIDDEN, Tournament
from tournament.domain.tournaments.seed_sources import season_in, season_key
from tournament.domain.tournaments.settings_table import SETTINGS, Kind
from tournament.domain.tournaments.visibility_settings import results_setting

from . import intentions
from .columns import ColumnCopy
from .dates import Shift, ShiftedDate

_WEEK = timedelta(weeks=1)
_FOR_SELECTED_TEAMS = (
    "It was for selected teams. The copy does not start until you select teams, or start it for"
    " all teams."
)
_TIMES = [name for name, one in SETTINGS.items() if one.kind in (Kind.TIME, Kind.DEADLINE)]


@dataclass(frozen=True)
class NextTerm:
    """The facts about the next course that decide what a tournament's copy can keep.

    `baselines` has the old IDs of the copied baselines. `tournaments` has the `seed_key` of each
    copied tournament or series.
    """

    shift: Shift
    holidays: Collection[date]
    game: GameFields
    retired_layouts: Collection[str]
    baselines: Collection[int]
    tournaments: Collection[str]


@dataclass
class TournamentCopy:
    """The planned copy of a tournament or series. `problems` block copying, but `warnings` do not.

    `settings` are `Tournament` fields, and still use the former course's IDs and slugs. `own` has
    the name, dates and visibility, which a series stores outside its `pattern`.
    """

    source: Source
    settings: dict[str, Any] = field(default_factory=dict)
    own: dict[str, Any] = field(default_factory=dict)
    runs: list[date] = field(default_factory=list)
    dates: list[ShiftedDate] = field(default_factory=list)
    columns: list[ColumnCopy] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    problems: list[str] = field(default_factory=list)

    @property
    def results(self) -> str:
        return results_setting(self.own["shown_until"])

    @property
    def digest_values(self) -> list[object]:
        columns = [one.digest_values for one in self.columns]
        return [key_of(self.source), self.settings, self.own, self.warnings, columns]


def key_of(source: Source) -> str:
    return f"{source._meta.model_name}-{source.pk}"


def first_date(source: Source, shift: Shift) -> date | None:
    """Return the day of `source`'s first deadline, or else of its planned release of results."""
    if isinstance(source, Series):
        return min([*_regular_days(source), *_extra_days(source)[0]])
    moment = source.submissions_close_at or intentions.tournament_visibility(source).public_at
    return shift.local(moment).date() if moment else None


def copy_tournament(tournament: Tournament, term: NextTerm) -> TournamentCopy:
    copy = TournamentCopy(tournament)
    stored = vars(tournament)
    settings = {name: stored[name] for name in (*SETTINGS, "limits") if name in stored}
    visibility = intentions.tournament_visibility(tournament)
    settings |= visibility._asdict() | {"starts_itself": intentions.starts_itself(tournament)}
    for name in filter(settings.get, _TIMES):
        settings[name] = _shifted(copy, SETTINGS[name].label, settings[name], term)
    selected = None if tournament.all_ready else list(tournament.teams.all())
    if selected is not None:
        settings["starts_itself"] = False
        copy.warnings.append(_FOR_SELECTED_TEAMS)
    if results_setting(tournament.shown_until) == "frozen":
        copy.warnings.append("Its results were frozen. The copy hides all of them.")
    copy.own = {name: settings.pop(name) for name in ("name", *visibility._fields)}
    copy.own["hides_if_graded"] = tournament.hides_if_graded
    _adopt(copy, settings, selected, term)
    return copy


def copy_series(series: Series, term: NextTerm) -> TournamentCopy:
    """Plan a series' copy. Holidays and moved runs belong to the old term, so they are dropped."""
    copy, shift = TournamentCopy(series), term.shift
    regular, (extra, moved) = _regular_days(series), _extra_days(series)
    planned = sorted(map(shift.day, {*regular, *extra}))
    skipped = [day for day in planned if day in term.holidays]
    copy.runs = [day for day in planned if day not in skipped]
    kept = ("name", "at", "weekdays", "publish_weekday", "publish_time", "hides_if_graded")
    copy.own = {name: getattr(series, name) for name in kept} | {
        "also": [shift.day(day).isoformat() for day in extra],
        "without": [day.isoformat() for day in skipped],
    }
    if regular:
        for name, label, day in (
            ("first_day", "First day", regular[0]),
            ("last_day", "Last day", regular[-1]),
        ):
            copy.own[name] = shift.day(day)
            copy.dates.append(ShiftedDate(label, day, shift.day(day)))
    old_skipped = _skipped_days(series)
    rows = (
        ShiftedDate("Skipped dates", old_skipped, skipped),
        ShiftedDate("Extra dates", extra, list(map(shift.day, extra))),
        ShiftedDate("Replacement dates", moved, None),
    )
    copy.dates += [row for row in rows if row.old or row.new]
    if old_skipped and not term.holidays:
        copy.warnings.append("Skipped dates are not copied. Enter the new term's holidays.")
    _check_runs(copy, series, term)
    until, public_at = intentions.series_visibility(series)
    if until and until != HIDDEN:
        until = _shifted(copy, SETTINGS["frozen_at"].label, until, term)
    public_at = public_at and _shifted(copy, SETTINGS["public_at"].label, public_at, term)
    copy.own |= {"shown_until": until, "public_at": public_at}
    selected = list(Team.objects.filter(pk__in=series.teams)) if series.teams else None
    copy.own["needs_teams"] = bool(selected) or series.awaits_teams
    if copy.own["needs_teams"]:
        copy.warnings.append(_FOR_SELECTED_TEAMS)
    _adopt(copy, series.pattern, selected, term)
    return copy


def _regular_days(series: Series) -> list[date]:
    return Series(
        first_day=series.first_day, last_day=series.last_day, weekdays=series.weekdays
    ).days


def _skipped_days(series: Series) -> list[date]:
    return [day for day in _regular_days(series) if day.isoformat() in series.without]


def _extra_days(series: Series) -> tuple[list[date], list[date]]:
    """Return the extra dates in two lists: additional runs, and replacements for skipped ones."""
    extra = sorted(set(series.days) - set(_regular_days(series)))
    skipped = _skipped_days(series)
    moved = [day for day in extra if any(abs(day - other) < _WEEK for other in skipped)]
    return [day for day in extra if day not in moved], moved


def _shifted(copy: TournamentCopy, label: str, old: datetime, term: NextTerm) -> datetime:
    new, label = term.shift.moment(old), label.replace(" at", " time")
    copy.dates.append(ShiftedDate(label, term.shift.local(old), existing_time(new)))
    copy.warnings += filter(None, [clock_change(label, new)])
    if new.date() in term.holidays:
        copy.warnings.append(f"The {label.lower()} is on a holiday.")
    if new <= timezone.now():
        copy.problems.append(_in_the_past(label, new))
    return new.astimezone(UTC)


def _check_runs(copy: TournamentCopy, series: Series, term: NextTerm) -> None:
    zone = term.shift.new_zone
    deadlines = [datetime.combine(day, series.at, zone) for day in copy.runs]
    if not deadlines:
        copy.problems.append("Every run is on a holiday. Change the holidays, or leave it out.")
        return
    if deadlines[0] <= timezone.now():
        copy.problems.append(_in_the_past("first deadline", deadlines[0]))
    copy.warnings += filter(None, (clock_change("deadline", one) for one in deadlines))
    if series.publish_time is not None:
        releases = (
            datetime.combine(day, series.publish_time, zone)
            for day in _days_between(copy.runs[0], copy.runs[-1] + _WEEK)
            if day.weekday() == series.publish_weekday
        )
        copy.warnings += filter(None, (clock_change("weekly release", one) for one in releases))


def _days_between(first: date, last: date) -> Iterator[date]:
    return (first + timedelta(days=number) for number in range((last - first).days + 1))


def _in_the_past(label: str, moment: datetime) -> str:
    return (
        f"The {label.lower()} would be on {moment:%-d %B %Y at %H:%M}, which has passed. Choose a"
        " later first day, or leave this tournament out."
    )


def seed_key(source: Tournament | Series) -> str:
    """Return the `seeded_from` value with which a tournament takes its seeds from `source`."""
    return season_key(source.pk) if isinstance(source, Series) else source.slug


def _adopt(
    copy: TournamentCopy, settings: Mapping[str, Any], selected: list[Team] | None, term: NextTerm
) -> None:
    """Set `copy.settings`, dropping the teams, layouts and seeds that the next course lacks."""
    copy.settings = dict(settings)
    if selected is not None:
        copy.settings["baselines"] = [team.pk for team in selected if team.is_baseline]
    _keep_baselines(copy, term)
    _keep_layouts(copy, term)
    if (slug := settings.get("seeded_from")) and slug not in term.tournaments:
        copy.settings["seeded_from"] = ""
        season = Series.objects.filter(pk=season_in(slug) or 0).first()
        source = season or Tournament.objects.filter(slug=slug).first() or "a deleted tournament"
        copy.warnings.append(
            f"Its seeds came from {source}, which is not copied. They will come from the"
            " leaderboard, unless you choose a tournament before the start."
        )


def _keep_baselines(copy: TournamentCopy, term: NextTerm) -> None:
    chosen = copy.settings.get("baselines")
    if chosen is None:
        return
    kept = copy.settings["baselines"] = [key for key in chosen if key in term.baselines]
    if lost := [team.name for team in Team.objects.filter(pk__in=set(chosen) - set(kept))]:
        copy.warnings.append(f"It loses {listed(lost)}. The new course gets only active baselines.")
    if not kept and copy.settings.get("system") == System.BASELINES:
        copy.settings["baselines"] = None
        copy.warnings.append("All baselines will play instead.")


def _keep_layouts(copy: TournamentCopy, term: NextTerm) -> None:
    layouts = copy.settings.get("layouts", ())
    if lost := [name for name in layouts if name in term.retired_layouts]:
        kept = [name for name in layouts if name not in lost]
        copy.settings["layouts"] = kept or term.game.layouts
        copy.warnings.append(f"Retired layouts are left out: {listed(lost)}.")
    if differences := term.game.replaced(copy.settings).differences(term.game):
        copy.warnings.append(f"It differs from the course's game in its {listed(differences)}.")
