"""The cards that explain one team's play: its style, layouts, map, time usage and changes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property

from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.limits import TimeLimits
from tournament.core.plurals import counted
from tournament.results.statistics import findings
from tournament.results.statistics.overview import MIN_MATCHES_FOR_STYLE, Overview, TeamStatistics
from tournament.results.statistics.sums import Record, add_up
from tournament.results.statistics.team_maps import TeamMap
from tournament.web.common.seconds import format_seconds
from tournament.web.common.time_plot import format_percent
from tournament.web.statistics.cards import Bar, Card, percent, segments
from tournament.web.statistics.layout_cards import MAX_LAYOUTS
from tournament.web.statistics.links import Link, Links
from tournament.web.statistics.map_card import MapChart, MapPicture
from tournament.web.statistics.style_cards import WITHOUT_FORFEITS
from tournament.web.statistics.style_strips import StyleStrips, differences_text
from tournament.web.statistics.text import (
    failure_text,
    layout_label,
    matches,
    record_text,
    weak_layout_text,
    weakness_text,
)

_MAX_WEAKNESSES = 2
_TIMEOUTS = (FaultKind.MOVE_TIME, FaultKind.WARNINGS, FaultKind.TOTAL_TIME)
_RESULT_KEY = (("Won", "good"), ("Drawn", "quiet"), ("Lost", "lost"), ("Forfeited", "bad"))


@dataclass(frozen=True)
class Coach:
    """The cards for `own`, which is one of the teams of `overview`."""

    overview: Overview
    own: TeamStatistics
    links: Links

    @cached_property
    def weak_layouts(self) -> list[findings.Weakness]:
        return findings.weak_layouts(self.overview, self.own)

    @cached_property
    def layouts(self) -> list[str]:
        """The layouts that are shown, the weak ones first, and then those with the most deaths."""
        weak, records = [one.name for one in self.weak_layouts], self.own.layouts
        order = sorted(records, key=lambda name: (-records[name].deaths, -records[name].matches))
        return list(dict.fromkeys([*weak, *order]))[:MAX_LAYOUTS]

    @property
    def mapped_layouts(self) -> list[str]:
        """Layouts on which the team has only forfeits come last."""
        records = self.own.layouts
        return sorted(
            self.layouts, key=lambda name: records[name].forfeited == records[name].matches
        )

    def pictures(self, maps: Sequence[TeamMap]) -> list[MapPicture]:
        return [MapPicture(one, self.links, self.overview.team_of_entry) for one in maps]

    def public_cards(self, maps: MapChart) -> list[Card]:
        return [*filter(None, (self._style_card(), self._results_card(), self._map_card(maps)))]

    def private_cards(self, previous: TeamStatistics | None) -> list[Card]:
        """Return the cards for the team and the staff. `previous` is the submission before."""
        return [*filter(None, (self._changes_card(previous), self._time_card()))]

    def _style_card(self) -> Card:
        own, title = self.own, "Style"
        if own.played_out < MIN_MATCHES_FOR_STYLE:
            finding = (
                f"A style needs {matches(MIN_MATCHES_FOR_STYLE)} that were played to the end and"
                f" counted, and {own.team} has {own.played_out}."
            )
            return Card("style", title, finding)
        ranked = [one for one in self.overview.teams if not one.team.is_baseline]
        rivals = (one for one in ranked if one.played_out >= MIN_MATCHES_FOR_STYLE)
        rival = next((one for one in rivals if one is not own), None)
        finding = "There is no other team to compare with yet."
        if rival:
            name = str(rival.team)
            if rival is ranked[0]:
                name += (
                    ", the top team" if self.overview.is_single else ", which has the best record"
                )
            finding = f"No habit of {own.team} clearly differs from those of {name}."
            if differences := differences_text(own, rival):
                finding = f"Compared with {name}, {own.team} {differences}."
        names = own.team.name, rival.team.name if rival else ""
        chart = StyleStrips(names, own, rival, self.overview.teams)
        note = f"From {matches(own.played_out)}. Each grey dot is a team. {WITHOUT_FORFEITS}"
        return Card("style", title, finding, chart=chart, note=note)

    def _results_card(self) -> Card:
        own, sentences, links = self.own, list[str](), list[Link]()
        for one in self.weak_layouts[:_MAX_WEAKNESSES]:
            sentences.append(weak_layout_text(one))
            text = f"Matches on {layout_label(one.name)}"
            links += self.links.examples(own, text, layout=one.name)
        if colour := findings.weak_colour(own):
            other = "as red" if colour.name == "blue" else "as blue"
            sentences.append(weakness_text(colour, f"as {colour.name}", other))
            links += self.links.examples(own, f"Matches as {colour.name}", colour=colour.name)
        failures = findings.failures(self.overview, own)
        failing = [name for one in failures for name in one.layouts]
        sentences += map(failure_text, failures)
        sentences = sentences or ["These matches show no clear weakness on a layout or a colour."]
        if forfeits := own.record.forfeited:
            total = f"It forfeited {forfeits:,} of its {matches(own.record.matches)}."
            sentences += [] if failures else [total]
            links += self.links.examples(own, "Forfeited matches", result="forfeited")
        weak = {*failing, *(one.name for one in self.weak_layouts)}
        colours = [
            self._bar(
                f"As {side}", record, own.colours, bool(colour and colour.name == side), colour=side
            )
            for side, record in own.colours.items()
        ]
        shown = {name: own.layouts[name] for name in sorted(self.layouts)}
        layouts = [
            self._bar(layout_label(name), record, shown, name in weak, layout=name)
            for name, record in shown.items()
        ]
        if rest := [record for name, record in own.layouts.items() if name not in shown]:
            others = add_up(Record, rest)
            layouts.append(self._bar(f"{len(rest):,} more", others, {"": others}, False))
        return Card(
            *("results", "Layouts and colours", " ".join(sentences), [colours, layouts]),
            key=_RESULT_KEY,
            links=links,
            note="Matches won, drawn and lost. A few losses can be luck, and are no weakness.",
        )

    def _bar(
        self,
        label: str,
        record: Record,
        group: Mapping[str, Record],
        is_finding: bool,
        **filters: str,
    ) -> Bar:
        """Return a bar on the scale of the longest in `group`, so that few matches look few."""
        longest = max(1, *(one.matches for one in group.values()))
        numbers = (
            record.won,
            record.drawn,
            record.lost + record.void - record.forfeited,
            record.forfeited,
        )
        parts = zip(numbers, (look for _, look in _RESULT_KEY), strict=True)
        text = record_text(record) + f", {record.forfeited:,} forfeited" * bool(record.forfeited)
        url = self.links.match_list(self.own, **filters)
        return Bar(label, text, segments(parts, longest), url, is_finding=is_finding)

    def _map_card(self, chart: MapChart) -> Card | None:
        if not self.own.played_out:
            return None
        finding = " ".join(one.description for one in chart.pictures)
        finding = finding or "No match on this layout was played to the end."
        note = "The stronger the yellow, the more often an agent was there. Circles count deaths."
        title = f"Where {self.own.team} goes and is caught"
        return Card("map", title, finding, chart=chart, note=note, is_wide=True)

    def _time_card(self) -> Card | None:
        own, limits = self.own, TimeLimits.parse(self.overview.main.limits)
        slowest, startup = own.slowest, own.slowest_startup
        timeouts = sum(own.faults[kind] for kind in _TIMEOUTS)
        if slowest is None and not timeouts:
            return None
        sentences = [f"Slow moves forfeited {matches(timeouts)}."] if timeouts else []
        bars, links = [], []
        if slowest:
            sentences.append(
                f"The slowest completed move took {format_seconds(slowest.seconds)}, which is"
                f" {format_percent(slowest.seconds / limits.move)} of the limit."
            )
            bar = _time_bar("Slowest move", slowest.seconds, limits.move)
            bars.append(bar._replace(tick=percent(limits.warning / limits.move)))
            if url := slowest.match and self.links.watch(slowest.match, slowest.move):
                links.append(Link("Watch the slowest move", url))
        if own.seconds_per_move is not None:
            bars.append(_time_bar("Average move", own.seconds_per_move, limits.move))
        if startup is not None:
            bars.append(_time_bar("Slowest start-up", startup, limits.startup))
        note = (
            f"A move that takes more than {format_seconds(limits.warning)} earns a warning, and an"
            f" agent forfeits with {counted(limits.warnings, 'warning')}."
        )
        finding = " ".join(sentences)
        return Card("time", "Time limit", finding, [bars], links=links, note=note, is_private=True)

    def _changes_card(self, previous: TeamStatistics | None) -> Card | None:
        own = self.own
        if previous is None:
            return None
        now, before = f"v{own.version}", f"v{previous.version}"
        differences = differences_text(own, previous)
        finding = (
            f"Compared with {before}, {now} {differences}."
            if differences
            else f"No habit has clearly changed from {before} to {now}."
        )
        note = (
            f"Matches won, drawn and lost: {record_text(own.record)} with {now}, and"
            f" {record_text(previous.record)} with {before}. The opponents may have changed too."
        )
        chart = StyleStrips((now, before), own, previous)
        return Card("changes", f"Since {before}", finding, chart=chart, note=note, is_private=True)


def _time_bar(label: str, seconds: float, limit: float) -> Bar:
    text = f"{format_seconds(seconds)} of {format_seconds(limit)}"
    return Bar(label, text, segments([(seconds, "accent")], limit))


def comparison_card(overview: Overview, teams: tuple[int, int]) -> Card:
    one, other = map(overview.of_team, teams)
    if not (one and other and min(one.played_out, other.played_out) >= MIN_MATCHES_FOR_STYLE):
        needed = f"{matches(MIN_MATCHES_FOR_STYLE)} of the same game that were played to the end"
        return Card("style", "Styles", f"To compare their styles, both teams need {needed}.")
    differences = differences_text(one, other)
    finding = (
        f"Compared with {other.team}, {one.team} {differences}."
        if differences
        else "No habit clearly differs between the two teams."
    )
    sources = (f"{matches(t.played_out)} of {t.team} v{t.version}" for t in (one, other))
    note = f"From {' and '.join(sources)}, against all opponents. {WITHOUT_FORFEITS}"
    chart = StyleStrips((one.team.name, other.team.name), one, other, overview.teams)
    return Card("style", "Styles", finding, chart=chart, note=note)
