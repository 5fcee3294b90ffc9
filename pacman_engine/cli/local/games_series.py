"""The teams, schedule and written files of `play --games`."""

from __future__ import annotations

import argparse
import secrets
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from random import Random

from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.local.course_defaults import chosen_game, image_for_teams, load_course
from pacman_engine.cli.local.keep_files import LocalTeam, require_source_folder
from pacman_engine.cli.local.match_player import (
    Entrant,
    Files,
    MatchPlayer,
    MatchRequest,
    Played,
    written_names,
)
from pacman_engine.cli.local.play import RANDOM_MAZE_SEEDS, find_layout, random_dialect, random_maze
from pacman_engine.cli.local.series_arguments import layout_argument, play_command, split_values
from pacman_engine.cli.local.team_options import display_name, parse_team_options
from pacman_engine.layout import DEFAULT_LAYOUT, Layout
from pacman_engine.teams.backends import DEFAULT, require_backend
from pacman_engine.teams.faults import Side
from pacman_engine.teams.runners.written_files import files_written
from pacman_engine.trials.comparison import Plan


class GamesSeries:
    """The matches of the `--red` team, which is team 0, against the `--blue` teams.

    Only this object writes to the teams' folders, so parallel matches cannot race on them.
    `written` maps each folder to the files that its team wrote. Their contents are empty without
    `--keep-files`.
    """

    def __init__(self, options: argparse.Namespace) -> None:
        self._options = options
        self._opponents = split_values("--blue", options.all_blue)
        if options.blue_name and len(self._opponents) > 1:
            raise UsageError("--blue-name can only be used with a single opponent.")
        keeps = options.keep_files or options.sandbox == "none"  # the same files as in one match
        self.teams = [
            LocalTeam(options.red, options.red_main, keeps=keeps),
            *(LocalTeam(text, options.blue_main, keeps=keeps) for text in self._opponents),
        ]
        if options.keep_files:
            require_source_folder(*self.teams)
        self.name = display_name(options.red_name, options.red)
        names = [display_name(options.blue_name, text) for text in self._opponents]
        self.opponent_names = names if len(set(names)) == len(names) else self._opponents
        course = load_course(options)
        game = chosen_game(options, course)
        self._boards = [course.default_layout if course else DEFAULT_LAYOUT]
        if options.layout is not None:
            self._boards = split_values("--layout", options.all_layout)
        # Each item is a layout, or the dialect from which to pick mazes.
        self._layouts = [
            random_dialect(text, course) or find_layout(text, course) for text in self._boards
        ]
        self.layout_names = [
            text if isinstance(one, str) else one.name
            for text, one in zip(self._boards, self._layouts, strict=True)
        ]
        self.plan = Plan(len(names), len(self._layouts), options.seed or secrets.token_hex(4))
        self._require_enough_games()
        require_backend(options.sandbox)
        archives = [team.archive for team in self.teams]
        image = image_for_teams(options.sandbox, options.image, course, archives, game.library)
        self.player = MatchPlayer(
            list(self._entrants()), image, game, options.sandbox, explains_losses=True
        )
        self.written: dict[Path, dict[str, bytes]] = defaultdict(dict)

    def _require_enough_games(self) -> None:
        entries = max(self.plan.opponents, self.plan.boards)
        if entries > 1 and self._options.games < len(Side) * entries:
            raise UsageError(
                "--games is the total number of matches. To play both colours against every "
                f"opponent and on every layout, it must be at least {len(Side) * entries}."
            )

    def _entrants(self) -> Iterator[Entrant]:
        collect = files_written if self._options.keep_files else written_names
        for index, team in enumerate(self.teams):
            passed = self._options.blue_opts if index else self._options.red_opts
            yield Entrant(
                team.archive, parse_team_options(passed), collect if team.folder else None
            )

    def requests(self) -> Iterator[MatchRequest]:
        """Yield the matches lazily, so that each gets the files that teams wrote earlier."""
        for number in range(self._options.games):
            setup, layout = self.plan[number], self._layout(number)
            match = {"board": layout.name, "layout": layout.text, "side": setup.side}
            own, other = map(self._kept_files, self._teams_of(number))
            yield MatchRequest(
                {**match, "seed": self._seed(number)}, 0, 1 + setup.opponent, (own, other)
            )

    def record_files(self, number: int, played: Played) -> None:
        """Record the files written in a match, and save them if `--keep-files` is set.

        If both teams share a folder, team 0's files take precedence.
        """
        pairs = list(zip(self._teams_of(number), played.written, strict=True))
        for team, files in reversed(pairs):
            if files and team.folder:
                names = team.save(files) if self._options.keep_files else files
                self.written[team.folder.resolve()].update({name: files[name] for name in names})

    def command(self, number: int) -> str:
        """Return the command that plays one of the matches on its own."""
        options, setup = self._options, self.plan[number]
        teams = (
            (setup.side, options.red, options.red_main, options.red_opts),
            (
                setup.side.other,
                self._opponents[setup.opponent],
                options.blue_main,
                options.blue_opts,
            ),
        )
        given: dict[str, str | None] = {}
        for side, team, main, passed in teams:
            given |= {str(side): team, f"{side}-main": main, f"{side}-opts": passed}
        given["layout"] = layout_argument(self._boards[setup.board], self._layout(number))
        given["seed"] = self._seed(number)
        given["sandbox"] = None if options.sandbox == DEFAULT else options.sandbox
        return play_command(options, given)

    def _teams_of(self, number: int) -> tuple[LocalTeam, LocalTeam]:
        return self.teams[0], self.teams[1 + self.plan[number].opponent]

    def _kept_files(self, team: LocalTeam) -> Files:
        if not (self._options.keep_files and team.folder):
            return {}
        return dict(self.written.get(team.folder.resolve(), {}))

    def _seed(self, number: int) -> str:
        """Return a distinct seed per match, so that matches differ even if a team plays itself."""
        return f"{self.plan.seed}-{number + 1}"

    def _layout(self, number: int) -> Layout:
        """Return a match's layout. RANDOM gives a new maze after the team has had both colours."""
        setup = self.plan[number]
        chosen = self._layouts[setup.board]
        if isinstance(chosen, Layout):
            return chosen
        return random_maze(Random(setup.seed).randrange(RANDOM_MAZE_SEEDS), chosen)  # noqa: S311
