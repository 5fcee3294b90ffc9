"""What happens to an upload before it may play: does it load, move, and survive two matches?

The limits are those of a match, in the seconds of the backend; no agent is rejected that could
play. A first verdict is there within five seconds of wall time, whatever the agent does: where its
start takes longer, that verdict is "undecided", and the check goes on. Then come a match against
itself and one against the baseline, each cut at 100 moves or 20 s. Wall time cuts the check short,
it never rejects; nor does a fault in the end of a match that was cut, or on one board of several.
"""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterable
from dataclasses import replace
from queue import Empty, SimpleQueue
from time import monotonic
from typing import TYPE_CHECKING, Any

from pacman_engine.agents import BASELINE
from pacman_engine.check_boards import OPEN_FIELD, boards, may_be_the_boards
from pacman_engine.check_report import FORMAT, STEPS, Report, Reporter
from pacman_engine.check_times import slow_moves, times, warnings
from pacman_engine.faults import FaultKind, Side
from pacman_engine.layout import Layout
from pacman_engine.match_log import LogDoc
from pacman_engine.referee import Contestant, MatchRecord, MatchSpec, play_match
from pacman_engine.replay import Replay
from pacman_engine.rules import Rules
from pacman_engine.state import AGENTS
from pacman_engine.teams.backends import opener, require_backend
from pacman_engine.teams.check_teams import Account, Bystander, Watching
from pacman_engine.teams.diagnosis.fault_messages import readable_fault
from pacman_engine.teams.diagnosis.missing_modules import idle_imports, lacks_in_sandbox
from pacman_engine.teams.diagnosis.native_only import native_modules
from pacman_engine.teams.interface import HostFault
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.teams.runners.written_files import telling_of_files
from pacman_engine.teams.upload.archive import TeamArchive, find_team
from pacman_engine.trial_text import fails_everywhere, loses_on, own_move
from pacman_engine.versions import version_of

if TYPE_CHECKING:
    from pacman_engine.runtime import Image

__all__ = ["FORMAT", "STEPS", "check_agent", "check_in_turn"]

FIRST_VERDICT = 4.4
FIRST_MOVES = 8
ENOUGH_MOVES = 3.5
MATCH_MOVES = 100
MATCH_SECONDS = 20.0
CHECK_SECONDS = 120.0
"""So long the two matches may take together, after a first verdict."""
UNDECIDED_SECONDS = 1800.0
"""So long a busy machine may take for the first verdict; the limits of the team end before."""
SIGN_OF_LIFE = 30.0
"""The report is told at least so often, also where nothing changes."""
BOARDS_SECONDS = 20.0
"""After so much of the team's own time on boards where it fails, no other is tried."""
LENGTH = 1200
NOT_IN_TIME = "the check ran out of time"
Document = dict[str, Any]
OnStep = Callable[[Report], None]
Seats = tuple[Contestant, Contestant]


def check_agent(
    archive: TeamArchive,
    *,
    backend: str,
    image: Image | None = None,
    native: bool = False,
    limits: TimeLimits | None = None,
    layouts: Iterable[Layout] = (),
    on_step: OnStep | None = None,
) -> Report:
    """Check a team; returns the report, and hands it to ``on_step`` at every change.

    ``layouts`` are the boards that matter to it. It plays on the first one and, if it fails there,
    on others: only who fails on all is rejected.

    ``image`` is the runtime image of the sandbox, by default the current one. With ``native`` a
    team that lacks a module in the sandbox is checked again in the backend native. ``on_step`` is
    called in the caller's thread; what it raises ends the check. Raises `BackendUnavailable` or
    `HostFault` when the team could not be run here: then there is no verdict.
    """
    require_backend(backend)
    changes: SimpleQueue[Report | None] = SimpleQueue()
    reporter = Reporter(backend, changes.put, archive.main)
    teams = (archive, find_team(BASELINE))
    check = _Check(teams, backend, image, native, limits or TimeLimits(), boards(layouts), reporter)
    return _Watch(check, reporter, changes).until_decided(on_step or (lambda report: None))


def check_in_turn(
    archive: TeamArchive,
    *,
    baseline: TeamArchive,
    image: Image,
    layouts: Iterable[Layout],
    on_step: OnStep,
) -> Report:
    """The same in the sandbox for a caller without threads: nothing is "undecided" on the way."""
    reporter = Reporter("wasm", on_step, archive.main)
    _Check((archive, baseline), "wasm", image, False, TimeLimits(), boards(layouts), reporter).run()
    return reporter.close()


class _Watch:
    """Waits for a check that runs in a thread of its own: a call in the sandbox cannot be ended
    from outside before its fuel is gone."""

    def __init__(
        self, check: _Check, reporter: Reporter, changes: SimpleQueue[Report | None]
    ) -> None:
        self._check = check
        self._reporter = reporter
        self._changes = changes
        self._error: BaseException | None = None

    def until_decided(self, on_step: OnStep) -> Report:
        threading.Thread(target=self._run, name="check", daemon=True).start()
        began = monotonic()
        try:
            self._follow(on_step, began)
            report = self._reporter.close()
        finally:
            self._reporter.close()
            self._check.stopped.set()
        on_step(report)
        return report

    def _run(self) -> None:
        try:
            self._check.run()
        except BaseException as error:  # raised again where the check was asked for
            self._error = error
        finally:
            self._changes.put(None)

    def _follow(self, on_step: OnStep, began: float) -> None:
        ready_at: float | None = None
        while True:
            verdict, now = self._reporter["verdict"], monotonic()
            if verdict == "ready" and ready_at is None:
                ready_at = now
            end = began + UNDECIDED_SECONDS if ready_at is None else ready_at + CHECK_SECONDS
            if now >= end:
                return self._cut_short()
            until = min(end, began + FIRST_VERDICT if verdict is None else now + SIGN_OF_LIFE)
            try:
                report = self._changes.get(timeout=max(0.0, until - now))
            except Empty:
                self._reporter.undecided()
                continue
            if report is None:
                break
            on_step(report)
        if self._error is not None:
            raise self._error
        return None

    def _cut_short(self) -> None:
        if self._reporter["verdict"] != "ready":
            raise HostFault(
                "The check could not finish the team's first moves within "
                f"{UNDECIDED_SECONDS:.0f} s because this computer is too busy or too slow. Run "
                "the check again."
            )
        self._check.warn_of_times()
        self._reporter.skip_the_rest(NOT_IN_TIME)
        self._reporter.warn("The check ran out of time, so some steps were skipped.")
        self._check.ready()


class _Check:
    """Plays what there is to play and writes it into the report."""

    def __init__(
        self,
        teams: tuple[TeamArchive, TeamArchive],
        backend: str,
        image: Image | None,
        native: bool,
        limits: TimeLimits,
        layouts: list[Layout],
        reporter: Reporter,
    ) -> None:
        self.archive, self.baseline = teams
        self.backend = backend
        self.image = image
        self.native = native
        self.limits = limits
        self.layouts = layouts
        self.report = reporter
        self.stopped = threading.Event()
        self._lost_on: list[tuple[str, Document]] = []

    def run(self) -> None:
        account = self._on_some_board()
        lacks = native_modules(account.fault, self.archive) if self.backend == "wasm" else []
        if lacks:
            self.report.write(native_only=True, lacks=lacks)
            self.report.warn(lacks_in_sandbox(lacks))
            if self.native:
                self.backend, self.image = "native", None
                self._on_some_board()
        self.warn_of_times()
        self.report.skip_the_rest()
        if self.report["fault"] is None:
            self.ready()
        else:
            self.report.write(verdict="rejected")

    def ready(self) -> None:
        if self._lost_on:
            names, fault = [name for name, _ in self._lost_on], self._lost_on[0][1]
            if self.report["board"] == OPEN_FIELD:
                self.report.warn(fails_everywhere(names))
                self.report.write(layout_fault=fault)
            else:
                self.report.warn(loses_on(names, fault))
        self.report.write(verdict="ready", plays_in=[self.backend])

    def _on_some_board(self) -> Account:
        """Play on one board after the other until the team is not at fault.

        If it always is, the report tells of the first board. Returns the account of the last thing
        played there.
        """
        failures: list[tuple[Report, Account]] = []
        warnings, spent = list(self.report["warnings"]), 0.0
        self._lost_on = []
        for layout in self.layouts:
            self.report.restart(self.backend, layout.name, warnings)
            account = self._all_steps(layout)
            fault = self.report["fault"]
            if fault is None:
                return account
            failures.append((self.report.document(), account))
            spent += sum(account.calls.values())
            if spent > BOARDS_SECONDS or not may_be_the_boards(account.fault):
                break
            fault = {**fault, "own_move": own_move(fault, account.calls)}
            self._lost_on.append((layout.name, fault))
        self.report.restore(failures[0][0])
        return failures[0][1]

    def _all_steps(self, layout: Layout) -> Account:
        """Play until the team is at fault or all is done; its account of the last thing played."""
        candidate = self._seat("your agent", self.archive)
        account = self._first_moves(candidate, layout)
        baseline = self._seat("baseline", self.baseline)
        for name, opponent in (("self", candidate), ("baseline", baseline)):
            if self.report["fault"] is None and not self.stopped.is_set():
                account = self._match(name, candidate, opponent, layout)
        return account

    def _seat(self, name: str, archive: TeamArchive) -> Contestant:
        opened = opener(self.backend, archive, self.image)
        return Contestant(name, telling_of_files(opened, archive, self.report.warn), {})

    # The first verdict: load, createTeam, a few moves beside opponents that stand still.

    def _first_moves(self, candidate: Contestant, layout: Layout) -> Account:
        began = monotonic()
        steps = _Steps(self.report)
        watched = Watching(candidate.open, steps.reached)
        steps.begin()

        def enough(moves: int) -> bool:
            both_moved = moves >= AGENTS
            late = both_moved and monotonic() - began > ENOUGH_MOVES
            return moves >= 2 * FIRST_MOVES or late or self.stopped.is_set()

        seats = (replace(candidate, open=watched), Contestant("nobody", Bystander, {}))
        record = self._play(seats, layout, enough)
        steps.account = watched.account
        self._note_times(watched.account)
        idle = idle_imports(watched.account.spared)
        if idle:
            self.report.warn(idle)
        if self._innocent(record, steps.current, steps.seconds()):
            steps.passed(f"{len(watched.account.moves)} legal moves")
            self.report.write(verdict="ready")
        return watched.account

    # The two short matches.

    def _match(
        self, name: str, candidate: Contestant, opponent: Contestant, layout: Layout
    ) -> Account:
        self.report.step(name, "running")
        watched, other = Watching(candidate.open), Watching(opponent.open)
        seats = (replace(candidate, open=watched), replace(opponent, open=other))
        record = self._play(seats, layout, _Cut(self.stopped))
        account = watched.account
        self._note_times(account)
        if name == "baseline":
            self.report.write(replay=record.replay)
            if account.doubt is not None:
                record = self._whole_match((candidate, opponent), layout) or record
        used = sum(account.calls.values())
        if self._innocent(record, name, used):
            score = record.replay["score"]
            self.report.step(name, "passed", used, detail=_played(record.replay), score=score)
        return account

    def _whole_match(self, seats: Seats, layout: Layout) -> MatchRecord | None:
        """What a match to its end comes to, if it fails there: in `final`, as after a shorter one.

        What else shows late in a match is told by those of a `trial`.
        """
        record = self._play(seats, layout, lambda moves: self.stopped.is_set())
        fault = record.logs[Side.RED]["fault"]
        return record if fault is not None and fault["kind"] == FaultKind.FINAL else None

    def _play(self, seats: Seats, layout: Layout, cut: Callable[[int], bool]) -> MatchRecord:
        seed = self.archive.sha256
        spec = MatchSpec(layout, Rules.named("modern"), seed, 0, LENGTH, version_of(self.image))
        return play_match(spec, *seats, limits=self.limits, cut=cut)

    def _innocent(self, record: MatchRecord, step: str, seconds: float) -> bool:
        """Note the logs of a match; False, with the fault in the report, if the team is guilty."""
        logs = [record.logs[Side.RED]]
        if step == "self":
            logs.append(record.logs[Side.BLUE])
        guilty = next((log for log in logs if log["fault"]), None)
        self.report.keep_output(guilty or logs[0])
        self._note_slow_moves(step, logs)
        if guilty is None:
            return True
        fault = readable_fault(guilty["fault"])
        self.report.step(step, "failed", seconds, detail=fault["message"][:200])
        self.report.write(fault=fault)
        return False

    def _note_slow_moves(self, step: str, logs: list[LogDoc]) -> None:
        moves = sorted(slow["move"] for log in logs for slow in log["warnings"])
        if moves:
            self.report.warn(slow_moves(moves, step, self.limits))

    def _note_times(self, account: Account) -> None:
        found = times(account, self.limits, LENGTH)
        if found is not None:
            self.report.write(time=found)

    def warn_of_times(self) -> None:
        for sentence in warnings(self.report["time"], self.limits):
            self.report.warn(sentence)


class _Steps:
    """The first three steps, each running until the next one is reached."""

    _CALLS = {"load": ("load",), "create_team": ("create",), "moves": ("start", "act")}

    def __init__(self, report: Reporter) -> None:
        self._report = report
        self.current = STEPS[0]
        self.account = Account()

    def begin(self) -> None:
        self._report.step(self.current, "running")

    def reached(self, call: str, account: Account) -> None:
        """The team has answered a ``call`` of its driver for the first time."""
        self.account = account
        self.passed()
        self.current = {"load": "create_team", "create": "moves"}[call]
        self.begin()

    def passed(self, detail: str = "") -> None:
        self._report.step(self.current, "passed", self.seconds(), detail=detail)

    def seconds(self) -> float:
        """What the team took for the current step."""
        return sum(self.account.calls.get(call, 0.0) for call in self._CALLS[self.current])


class _Cut:
    """Ends a match after so many moves, or so many seconds; not before everybody has moved."""

    def __init__(self, stopped: threading.Event) -> None:
        self._stopped = stopped
        self._since: float | None = None

    def __call__(self, moves: int) -> bool:
        if self._since is None:
            self._since = monotonic()
        late = moves >= AGENTS and monotonic() - self._since > MATCH_SECONDS
        return moves >= MATCH_MOVES or late or self._stopped.is_set()


def _played(replay: Replay) -> str:
    if replay["end"] == "returned":
        return f"won by bringing the food home after {len(replay['moves'])} moves"
    return f"{len(replay['moves'])} moves"
