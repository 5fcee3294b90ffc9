"""The automatic check of an uploaded team.

The check loads the team and plays a few moves. The team then plays one match against itself and one
against the built-in baseline team. Each match is cut off after 100 moves or 20 seconds of moves.

A first verdict is reported within five seconds of wall-clock time, whatever the agent does. If the
team needs longer to start, that verdict is "undecided" and the check continues.

The check must never reject a team that could play a real match. It therefore applies the same time
limits as a real match, and measures time in the same way. The cut-offs use those measurements too,
so the verdict does not depend on how busy the machine is. None of the following rejects a team:

- The check reaches a safety limit. This only shortens the check.
- The team fails only in the end-of-game call after a match that was cut off.
- The team fails on some layouts but not on all.
"""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterable
from copy import deepcopy
from dataclasses import replace
from functools import partial
from queue import SimpleQueue
from typing import TYPE_CHECKING, Any

from pacman_engine.agents import BASELINE
from pacman_engine.check.background_call import BackgroundCall
from pacman_engine.check.layout_selection import (
    OPEN_FIELD,
    all_layouts_failed_warning,
    layouts_to_try,
    may_depend_on_layout,
    some_layouts_failed_warning,
)
from pacman_engine.check.report import FirstSteps, Report, Reporter
from pacman_engine.check.sight_probe import Failures, needs_sight
from pacman_engine.check.supervisor import Supervisor
from pacman_engine.check.times import slow_moves_warning, summarise_times, time_limit_warnings
from pacman_engine.layout import Layout
from pacman_engine.match.fault_text import describe_fault, own_move_number
from pacman_engine.match.game import DEFAULT_GAME, Game
from pacman_engine.match.log import LogDoc
from pacman_engine.match.recorded_opponent import with_recorded_moves
from pacman_engine.match.referee import Contestant, MatchRecord, MatchSpec, play_match
from pacman_engine.match.replay import Replay
from pacman_engine.match.timeout_search import MAX_CPU_SECONDS, TeamTimeouts, is_timeout
from pacman_engine.rules import Rules
from pacman_engine.runtime.versions import version_of
from pacman_engine.state import AGENTS
from pacman_engine.teams.backends import opener, require_backend, resolve_image
from pacman_engine.teams.diagnosis.fault_messages import readable_fault
from pacman_engine.teams.diagnosis.missing_modules import (
    missing_in_sandbox_note,
    unused_imports_note,
)
from pacman_engine.teams.diagnosis.native_only import native_modules
from pacman_engine.teams.diagnosis.timeout_location import Location, with_location
from pacman_engine.teams.faults import FaultKind, Side
from pacman_engine.teams.helper_teams import IdleTeam, RecordingOpener, TimeUsage
from pacman_engine.teams.library import Library
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.runners.written_files import warn_about_written_files
from pacman_engine.teams.upload.archive import TeamArchive, find_team

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

FIRST_MOVES = 8
FIRST_MOVES_SECONDS = 3.5
MATCH_MOVES = 100
MATCH_SECONDS = 20.0
FULL_MATCH_SECONDS = 80.0
MAX_FAILING_SECONDS = 20.0
"""No further layout is tried once the team has spent this many seconds on failed layouts."""
_MAX_DETAIL_LENGTH = 200
Document = dict[str, Any]
OnStep = Callable[[Report], None]
Contestants = tuple[Contestant, Contestant]


def check_agent(
    archive: TeamArchive,
    *,
    backend: str,
    image: Image | None = None,
    native: bool = False,
    limits: TimeLimits | None = None,
    length: int = DEFAULT_GAME.length,
    rules: str = DEFAULT_GAME.rules.name,
    library: Library | None = None,
    layouts: Iterable[Layout] = (),
    on_step: OnStep | None = None,
) -> Report:
    """Check an uploaded team and return the report.

    `layouts` are the layouts that the team is expected to play on. The team plays on the first
    layout and moves on to others only if it fails. It is rejected only if it fails on every layout
    tried. `limits`, `length`, `rules` and `library` are those of the matches that it will play.

    `image` is the WebAssembly build of Python that the sandbox runs. It defaults to the build for
    this version of the engine. If `native` is true, a team that imports a module missing from the
    image is checked again outside WebAssembly, with the `native` backend.

    `on_step` receives the report after every change. It is called in the caller's thread, and an
    exception from it aborts the check.

    Raises `BackendUnavailable` or `HostFault`, without a verdict, if this machine cannot run the
    team.
    """
    require_backend(backend)
    changes: SimpleQueue[Report | None] = SimpleQueue()
    reporter = Reporter(backend, changes.put, archive.main)
    teams = (archive, find_team(BASELINE))
    game = Game(Rules.named(rules), length, limits or TimeLimits(), library)
    check = _Check(teams, backend, image, native, game, layouts_to_try(layouts), reporter)
    notify = on_step or (lambda report: None)
    report = Supervisor(check, reporter, changes).wait_for_verdict(notify)
    if check.locate_timeout:
        location = BackgroundCall(check.locate_timeout).result(MAX_CPU_SECONDS)
        report = check.with_location(report, location)
    notify(report)
    return report


def check_in_turn(
    archive: TeamArchive,
    *,
    baseline: TeamArchive,
    image: Image,
    layouts: Iterable[Layout],
    on_step: OnStep,
    game: Game = DEFAULT_GAME,
) -> Report:
    """Check an uploaded team in the sandbox without starting a thread, and return the report.

    This is `check_agent` for environments that have no threads. `baseline` is the team to play
    against. There is no deadline for a first verdict, so the interim verdict "undecided" is never
    reported.
    """
    reporter = Reporter("wasm", on_step, archive.main)
    check = _Check(
        (archive, baseline), "wasm", image, False, game, layouts_to_try(layouts), reporter
    )
    check.run()
    location = check.locate_timeout() if check.locate_timeout else None
    return check.with_location(reporter.close(), location)


class _Check:
    """Runs the steps of an upload check and records their results in the report.

    If the reported fault is a timeout, `locate_timeout` is set to a function that finds its line.
    """

    def __init__(
        self,
        teams: tuple[TeamArchive, TeamArchive],
        backend: str,
        image: Image | None,
        native: bool,
        game: Game,
        layouts: list[Layout],
        reporter: Reporter,
    ) -> None:
        self.archive, self.baseline = teams
        self.backend = backend
        self.image = image
        self.native = native
        self.limits, self.length = game.limits, game.length
        self.rules, self.library = game.rules, game.library
        self.layouts = layouts
        self.report = reporter
        self.stopped = threading.Event()
        self.locate_timeout: Callable[[], Location | None] | None = None
        self._failed_layouts: list[tuple[str, Document]] = []
        self.is_decided = False
        self._last_crash: tuple[str, MatchRecord, float] | None = None
        self._failures = Failures(reporter)

    def run(self) -> None:
        account = self._try_layouts()
        lacks = native_modules(account.fault, self.archive) if self.backend == "wasm" else []
        if lacks:
            self.report.write(native_only=True, lacks=lacks)
            if self.native:
                self.backend, self.image = "native", None
                account = self._try_layouts()
            if not (self.native and native_modules(account.fault, self.archive)):
                self.report.warn(missing_in_sandbox_note(lacks))
        self.warn_about_times()
        self.report.skip_remaining_steps()
        if self.report["fault"] is None:
            self.ready()
        else:
            self.report.write(verdict="rejected")
        self.is_decided = True
        self._failures.explain(self.stopped.is_set)

    def _probe_sight(
        self, layout: Layout, step: str, crashed: MatchRecord, seconds: float
    ) -> bool | None:
        """Return whether a crash disappears when all opponents are visible, or None if unclear.

        The match is re-run past the recorded moves, in case the crash merely comes later. Its time
        limit grows with `seconds`, the time until the original crash.
        """
        own = opener(self.backend, self.archive, self.image)
        others = {"self": own, "baseline": opener(self.backend, self.baseline, self.image)}
        teams = [
            RecordingOpener(with_recorded_moves(one, crashed.replay))
            for one in (own, others.get(step, IdleTeam))
        ]
        moves = 4 * len(crashed.replay["moves"]) + MATCH_MOVES
        record = self._play(
            (Contestant("your agent", teams[0], {}), Contestant("opponent", teams[1], {})),
            layout,
            self._cutoff(moves, 2 * seconds + FIRST_MOVES_SECONDS, *teams),
            self.rules.changed({"sight": "all"}),
        )
        return needs_sight(step, crashed, record)

    def ready(self) -> None:
        if self._failed_layouts:
            names, fault = [name for name, _ in self._failed_layouts], self._failed_layouts[0][1]
            if self.report["board"] == OPEN_FIELD:
                self.report.warn(all_layouts_failed_warning(names))
                self.report.write(layout_fault=fault)
            else:
                self.report.warn(some_layouts_failed_warning(names, fault))
        self.report.write(verdict="ready", plays_in=[self.backend])

    def with_location(self, report: Report, location: Location | None) -> Report:
        """Return a copy of the finished report with `location` added to its timeout fault."""
        if location is None:
            return report
        report = deepcopy(report)
        for field in ("fault", "layout_fault"):
            report[field] = report[field] and with_location(report[field], location)
        for step in report["steps"]:
            if step["state"] == "failed":
                step["detail"] = report["fault"]["message"][:_MAX_DETAIL_LENGTH]
        for _, fault in self._failed_layouts[:1]:
            old, new = describe_fault(fault), describe_fault(with_location(fault, location))
            report["warnings"] = [warning.replace(old, new) for warning in report["warnings"]]
        return report

    def _try_layouts(self) -> TimeUsage:
        """Run the check on one layout after another until the team passes.

        Stop early after a fault that cannot depend on the layout, or once the team has spent more
        than `MAX_FAILING_SECONDS` on failed attempts.

        The report shows the successful attempt, or the first attempt if all of them failed. Return
        the team's time usage in the last step of that attempt.
        """
        failures: list[tuple[Report, TimeUsage]] = []
        warnings, spent = list(self.report["warnings"]), 0.0
        self._failed_layouts, self.locate_timeout = [], None
        self._failures.clear()
        for layout in self.layouts:
            self.report.restart(self.backend, layout.name, warnings)
            account = self._all_steps(layout)
            fault = self.report["fault"]
            if fault is None:
                return account
            failures.append((self.report.document(), account))
            probe = self._last_crash and partial(self._probe_sight, layout, *self._last_crash)
            self._failures.add(layout.name, fault, probe)
            spent += sum(account.calls.values())
            if spent > MAX_FAILING_SECONDS or not may_depend_on_layout(account.fault):
                break
            fault = {**fault, "own_move": own_move_number(fault, account.calls)}
            self._failed_layouts.append((layout.name, fault))
        self.report.restore(failures[0][0])
        return failures[0][1]

    def _all_steps(self, layout: Layout) -> TimeUsage:
        """Run all steps on one layout until a fault. Return the last step's time usage."""
        candidate = self._contestant("your agent", self.archive)
        account = self._first_moves(candidate, layout)
        baseline = self._contestant("baseline", self.baseline)
        for name, opponent in (("self", candidate), ("baseline", baseline)):
            if self.report["fault"] is None and not self.stopped.is_set():
                account = self._match(name, candidate, opponent, layout)
        return account

    def _contestant(self, name: str, archive: TeamArchive) -> Contestant:
        opened = opener(self.backend, archive, self.image)
        return Contestant(name, warn_about_written_files(opened, self.report.warn), {})

    # The first verdict: load the team, call createTeam, and play a few moves against idle
    # opponents.

    def _first_moves(self, candidate: Contestant, layout: Layout) -> TimeUsage:
        steps = FirstSteps(self.report)
        watched = RecordingOpener(candidate.open, steps.reached)
        steps.begin()

        def enough(moves: int) -> bool:
            both_moved = moves >= AGENTS
            late = both_moved and sum(watched.account.calls.values()) > FIRST_MOVES_SECONDS
            return moves >= 2 * FIRST_MOVES or late or self.stopped.is_set()

        contestants = (replace(candidate, open=watched), Contestant("nobody", IdleTeam, {}))
        record = self._play(contestants, layout, enough)
        steps.account = watched.account
        self._record_times(watched.account)
        idle = unused_imports_note(watched.account.tolerated)
        if idle:
            self.report.warn(idle)
        if self._record_outcome(record, steps.current, steps.seconds()):
            steps.passed(f"{len(watched.account.moves)} legal moves")
            self.report.write(verdict="ready")
        return watched.account

    # The two short matches.

    def _match(
        self, name: str, candidate: Contestant, opponent: Contestant, layout: Layout
    ) -> TimeUsage:
        self.report.step(name, "running")
        watched, other = RecordingOpener(candidate.open), RecordingOpener(opponent.open)
        contestants = (replace(candidate, open=watched), replace(opponent, open=other))
        record = self._play(
            contestants, layout, self._cutoff(MATCH_MOVES, MATCH_SECONDS, watched, other)
        )
        account = watched.account
        self._record_times(account)
        if name == "baseline":
            self.report.write(replay=record.replay)
            if account.final_fault is not None:
                record = self._full_match((candidate, opponent), layout) or record
        used = sum(account.calls.values())
        if self._record_outcome(record, name, used):
            score = record.replay["score"]
            self.report.step(
                name, "passed", used, detail=_describe_match(record.replay), score=score
            )
        return account

    def _full_match(self, contestants: Contestants, layout: Layout) -> MatchRecord | None:
        """Play a full-length match, and return its record only if the team fails in `final`.

        This confirms a failure in `final` that was seen after a shortened match. Other faults that
        appear late in a match are reported by the full-length trial matches that follow the check.
        """
        candidate, opponent = contestants
        watched = RecordingOpener(candidate.open)
        cut = self._cutoff(self.length, FULL_MATCH_SECONDS, watched)
        record = self._play((replace(candidate, open=watched), opponent), layout, cut)
        fault = record.logs[Side.RED]["fault"]
        return record if fault is not None and fault["kind"] == FaultKind.FINAL else None

    def _cutoff(
        self, max_moves: int, max_seconds: float, *teams: RecordingOpener
    ) -> Callable[[int], bool]:
        """Return a callback that says when to end a match. Slow agents still get one move each."""

        def is_over(moves: int) -> bool:
            used = sum(team.account.calls.get("act", 0.0) for team in teams)
            is_late = moves >= AGENTS and used > max_seconds
            return moves >= max_moves or is_late or self.stopped.is_set()

        return is_over

    def _play(
        self,
        contestants: Contestants,
        layout: Layout,
        cut: Callable[[int], bool],
        rules: Rules | None = None,
    ) -> MatchRecord:
        seed = self.archive.sha256
        spec = MatchSpec(
            layout, rules or self.rules, seed, 0, self.length, version_of(self.image), self.library
        )
        return play_match(spec, *contestants, limits=self.limits, cut=cut)

    def _record_outcome(self, record: MatchRecord, step: str, seconds: float) -> bool:
        """Copy a match's output and fault into the report. Return True if it had no fault."""
        sides = list(Side) if step == "self" else [Side.RED]
        side = next((one for one in sides if record.logs[one]["fault"]), Side.RED)
        log = record.logs[side]
        self.report.store_output(log)
        self._record_slow_moves(step, [record.logs[one] for one in sides])
        if not log["fault"]:
            return True
        self._last_crash = step, record, seconds
        if is_timeout(log) and not self._failed_layouts:  # only the first fault is reported
            search = TeamTimeouts(
                self.archive, resolve_image(self.backend, self.image), library=self.library
            )
            self.locate_timeout = partial(search.locate, record.replay, side, log)
        fault = readable_fault(log["fault"])
        self.report.step(step, "failed", seconds, detail=fault["message"][:_MAX_DETAIL_LENGTH])
        self.report.write(fault=fault)
        return False

    def _record_slow_moves(self, step: str, logs: list[LogDoc]) -> None:
        moves = sorted(slow["move"] for log in logs for slow in log["warnings"])
        if moves:
            self.report.warn(slow_moves_warning(moves, step, self.limits))

    def _record_times(self, account: TimeUsage) -> None:
        found = summarise_times(account, self.limits, self.length)
        if found is not None:
            self.report.write(time=found)

    def warn_about_times(self) -> None:
        for warning in time_limit_warnings(self.report["time"], self.limits):
            self.report.warn(warning)


def _describe_match(replay: Replay) -> str:
    if replay["end"] == "returned":
        return f"ended with the food collected after {len(replay['moves'])} moves"
    return f"{len(replay['moves'])} moves"
