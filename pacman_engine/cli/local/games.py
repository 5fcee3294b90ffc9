"""The `play --games` command, which plays many matches and prints one table of win rates."""

from __future__ import annotations

import argparse
import signal
import sys
import threading
from collections.abc import Generator, Iterator, Mapping
from contextlib import closing, contextmanager
from typing import Any

from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.files import check_writable, write_json
from pacman_engine.cli.local.debugging import debug_session, debuggable_opener
from pacman_engine.cli.local.games_series import GamesSeries
from pacman_engine.cli.local.games_tally import Tally
from pacman_engine.cli.local.match_player import Played
from pacman_engine.cli.local.match_pool import play_in_parallel
from pacman_engine.cli.local.play import check_seed, check_team_options
from pacman_engine.cli.local.report import print_fault
from pacman_engine.cli.local.series_arguments import MAX_SEED_LENGTH
from pacman_engine.cli.progress import STARTING, Progress
from pacman_engine.match.analysis.series import FindingTally
from pacman_engine.match.text import escape_controls, format_count
from pacman_engine.teams.backends import Opener
from pacman_engine.teams.runners.written_files import format_file_list
from pacman_engine.teams.upload.canonical_zip import TeamArchive

_FOR_ONE_MATCH = ("watch", "fps", "view", "logs", "gif", "replay")
_MAX_FINGERPRINTS = 1_000  # enough to notice that the teams repeat themselves
_TRENDS = {
    "rose": "The win rate rose during training.",
    "fell": "The win rate fell during training.",
    "unclear": "These matches show no change of the win rate beyond the margins.",
}


def run(options: argparse.Namespace) -> int:
    """Play the matches and report them, also after Ctrl-C. Return 0, whatever the results."""
    _check_options(options)
    series = GamesSeries(options)
    report = _Report(series, options)
    if options.json != "-":
        print(escape_controls(_introduction(series, options)), flush=True)
    progress = Progress("Playing", delay=0.0, bar=True)
    progress(0.0, STARTING)
    try:
        with closing(_play(series, options)) as results:
            for number, played in enumerate(results):
                with _uninterrupted():
                    series.record_files(number, played)
                    report.add(number, played)
                won = f"won {report.tally.total.wins} of {number + 1}"
                progress((number + 1) / options.games, won)
    finally:
        progress.done()
        if options.json:
            write_json(options.json, report.document())
        if options.json != "-" and report.tally.total.games:
            report.print()
        _print_written_files(series, kept=options.keep_files)
    return 0


def _check_options(options: argparse.Namespace) -> None:
    for name in _FOR_ONE_MATCH:
        if getattr(options, name):
            raise UsageError(
                f"--{name} is for a single match, so it cannot be used with --games. Without it, "
                "--games prints the commands that repeat an error and a loss."
            )
    if options.rng == "shared":
        raise UsageError("--rng shared is for a single match, so it cannot be used with --games.")
    if len(set(options.all_red)) > 1:
        raise UsageError("--games measures one --red team. List its opponents with --blue.")
    if options.keep_files and (options.cores or 1) > 1:
        raise UsageError(
            "With --keep-files, each match needs the files of the previous one, so they cannot be "
            "played in parallel. Leave out --cores."
        )
    check_seed(options.seed, MAX_SEED_LENGTH)
    check_team_options(options)
    check_writable(options.json)


def _play(series: GamesSeries, options: argparse.Namespace) -> Generator[Played]:
    """Yield the matches' results in order. Under a debugger, play them in this process."""
    with debug_session(options.sandbox) as session:
        if not session.active:
            cores = 1 if options.keep_files else options.cores
            yield from play_in_parallel(series.requests(), series.player, cores)
            return

        def opener(index: int, archive: TeamArchive) -> Opener:
            sources = series.teams[index].sources
            return debuggable_opener(session, options.sandbox, None, archive, sources)

        for request in series.requests():
            played = series.player.play(request, opener)
            if session.was_quit:
                raise KeyboardInterrupt
            yield played


@contextmanager
def _uninterrupted() -> Iterator[None]:
    """Delay Ctrl-C until the block ends, so a stopped training run leaves no partial file."""
    if threading.current_thread() is not threading.main_thread():
        yield
        return
    received: list[int] = []
    before = signal.signal(signal.SIGINT, lambda number, _: received.append(number))
    try:
        yield
    finally:
        signal.signal(signal.SIGINT, before)
    if received:
        signal.raise_signal(signal.SIGINT)


def _introduction(series: GamesSeries, options: argparse.Namespace) -> str:
    matches = format_count(options.games, "match", "matches")
    training = "\nEach match starts with the files that the previous one wrote."
    return (
        f"{series.name} plays {matches} in total, as red and blue in turn, against "
        f"{', '.join(series.opponent_names)} on {', '.join(series.layout_names)} "
        f"({series.player.game.rules.name} rules, seed {series.plan.seed})."
        f"{training if options.keep_files else ''}"
    )


def _print_written_files(series: GamesSeries, *, kept: bool) -> None:
    for folder, files in series.written.items():
        names = format_file_list(sorted(files))
        discarded = (
            f"The team in {folder} wrote {names}. With --games, these files are discarded unless "
            "you add --keep-files."
        )
        print(f"Saved in {folder}: {names}" if kept else discarded, file=sys.stderr)


class _Report:
    """Collects a series' totals and its few notable matches, in constant memory."""

    def __init__(self, series: GamesSeries, options: argparse.Namespace) -> None:
        self._series, self._options = series, options
        self.tally = Tally(
            series.opponent_names, series.layout_names, options.games, trains=options.keep_files
        )
        # The number and the fault of the first forfeit, for the team (0) and its opponents (1).
        self._forfeits: dict[int, tuple[int, Mapping[str, Any]]] = {}
        self._worst: tuple[int, int] | None = None  # the score and the number
        self._findings: FindingTally[int] = FindingTally()
        self._seen: set[tuple[object, ...]] = set()

    def add(self, number: int, played: Played) -> None:
        setup, result = self._series.plan[number], played.result
        self.tally.add(setup, played)
        self._findings.add(played.finding, number)
        for whose, fault in enumerate(played.faults):
            if fault:
                self._forfeits.setdefault(whose, (number, fault))
        # A team that trains has changed since, so its losses cannot be repeated.
        if result.score < 0 and not result.forfeited and not self._options.keep_files:
            loss = (result.score, number)
            self._worst = min(loss, self._worst or loss)
        if number < _MAX_FINGERPRINTS:
            self._seen.add((setup.opponent, setup.side, result.fingerprint))

    def document(self) -> dict[str, Any]:
        forfeits = {
            whose: {**self._match(number), "kind": fault["kind"], "message": fault["message"]}
            for whose, (number, fault) in self._forfeits.items()
        }
        return {
            **self.tally.document(),
            "team": self._series.name,
            "seed": self._series.plan.seed,
            "rules": self._series.player.game.rules.name,
            "length": self._series.player.game.length,
            "sandbox": self._options.sandbox,
            "complete": self.tally.total.games == self._options.games,
            "first_forfeit": forfeits.get(0),
            "first_opponent_forfeit": forfeits.get(1),
            "worst_loss": self._worst and {**self._match(self._worst[1]), "score": self._worst[0]},
            "main_pattern": self._main_pattern(),
        }

    def _main_pattern(self) -> dict[str, Any] | None:
        main = self._findings.main()
        return main and {
            **self._match(main.match),
            "code": str(main.example.pattern),
            "matches": main.matches,
            "text": main.example.sentence,
            "tip": main.example.tip,
        }

    def _match(self, number: int) -> dict[str, Any]:
        return {"number": number + 1, "command": self._series.command(number)}

    def print(self) -> None:
        print("", *self.tally.table(), "", sep="\n")
        for note in self._notes():
            print(escape_controls(note))
        if self._forfeits:
            whose = min(self._forfeits)
            self._print_forfeit(whose, *self._forfeits[whose])

    def _notes(self) -> list[str]:
        total, games = self.tally.total, self._options.games
        notes = ["The margins are for 95% confidence."]
        if total.games < games:
            notes.append(f"Stopped after {total.games} of {games} matches.")
        if total.opponent_errors:
            forfeited = format_count(total.opponent_errors, "match", "matches")
            notes.append(f"An opponent forfeited {forfeited}.")
        if not self._forfeits and 2 * len(self._seen) < min(total.games, _MAX_FINGERPRINTS):
            notes.append(
                "Most matches repeated an earlier one move for move. For more variety, add "
                "--layout RANDOM."
            )
        if self.tally.trend:
            notes.append(_TRENDS[self.tally.trend])
        if main := self._findings.main():
            example, others = (
                main.example,
                format_count(total.games - total.wins, "match", "matches"),
            )
            notes += [
                f"{example.pattern.label}, in {main.matches} of {others} without a win.",
                f"  Match {main.match + 1}: {example.sentence}",
            ]
            if example.tip:
                notes.append(f"  {example.tip}")
        if self._worst:
            score, number = self._worst
            notes.append(f"Watch the worst loss ({score}): {self._series.command(number)} --view")
        return notes

    def _print_forfeit(self, whose: int, number: int, fault: Mapping[str, Any]) -> None:
        setup = self._series.plan[number]
        name = self._series.opponent_names[setup.opponent] if whose else self._series.name
        side = setup.side.other if whose else setup.side
        print_fault(f"In match {number + 1}, {name} ({side})", fault, self._series.command(number))
        if self._options.keep_files:
            print("That command uses the latest files, so its match may differ.")
