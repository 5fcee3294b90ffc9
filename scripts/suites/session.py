"""One run: decides which suites are stale, and records and prints how each one ends."""

from __future__ import annotations

import math
import time
from collections import defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path

from scripts.suites import inputs
from scripts.suites.definitions import Definitions, Suite, is_in
from scripts.suites.processes import Outcome, Work
from scripts.suites.records import FOLDER, Record

_COPY_NOTE = (
    "This suite ran in a copy that has only the files in `without_site`. If a test passes with "
    "plain pytest, declare its input in tests/suites.toml, or move it to `engine-with-site` there."
)


class Session:
    def __init__(self, root: Path, environment: Mapping[str, str]) -> None:
        self._root, self._definitions = root, Definitions.read(root)
        self._files = inputs.checkout_files(root)
        self._write_times = inputs.write_times(root, self._files)
        self._copied = [one for one in self._files if is_in(one, self._definitions.without_site)]
        self._copy = root / FOLDER / "without-site"
        self._hashes = {
            site: inputs.hashes(root, files, environment)
            for site, files in ((True, self._files), (False, self._copied))
        }
        self._records: dict[str, Record] = {}
        self._is_copy_exact = False
        self.failed: list[Work] = []
        self._passed_tests = self._failed_tests = 0

    def plan(self, stages: Sequence[str], only: Sequence[str], *, fresh: bool) -> list[Work]:
        """Print and return the stale suites. Scripts come first, and then the longest tests."""
        work, names_by_status = [], defaultdict(list)
        for suite in self._definitions.suites:
            wanted = [stage for stage in suite.stages if stage in stages]
            has_work = bool(self._work(suite, wanted))
            if suite.name in only and not has_work:
                raise SystemExit(f"This command does not run {suite.name}. Use `make test-all`.")
            if not has_work or (only and suite.name not in only):
                continue
            record = self._records[suite.name] = Record.load(self._root, suite.name)
            reason = record.keep_valid_passes(self._hashes[suite.site])
            if fresh:
                reason = "a fresh run"
                record.forget(wanted)
            stale = self._work(suite, [one for one in wanted if one not in record.passed])
            names_by_status[f"Stale ({reason})" if stale else "Remembered"].append(suite.name)
            work += [stale] if stale else []
        for status, names in sorted(names_by_status.items()):
            print(f"{status}: {', '.join(names)}")
        return sorted(work, key=lambda one: (not one.suite.script, -self._expected_seconds(one)))

    def _work(self, suite: Suite, stages: Sequence[str]) -> Work | None:
        files = self._definitions.test_files(suite, stages, self._files)
        if not stages or not (files or suite.script):
            return None
        checkout = self._root if suite.site else self._copy
        return Work(suite, stages, files, checkout, self._root / FOLDER / f"{suite.name}.log")

    def _expected_seconds(self, work: Work) -> float:
        known = self._records[work.suite.name].stage_seconds
        return sum(known.get(stage, math.inf) for stage in work.stages)

    def prepare(self, work: Sequence[Work]) -> None:
        """Store that these stages have not passed, in case they fail or the run is killed."""
        for one in work:
            self._records[one.suite.name].save(self._root, one.suite.name)
        if not all(one.suite.site for one in work):
            inputs.copy_files(self._root, self._copied, self._copy)
        self._is_copy_exact = not self._has_changed()

    def end(self, work: Work, outcome: Outcome) -> None:
        name, record = work.suite.name, self._records[work.suite.name]
        passed = sum(map(len, outcome.durations.values()))
        self._passed_tests += passed
        self._failed_tests += len(outcome.failed)
        line = f"{name:<22}{outcome.seconds:5.0f} s" + f"{passed:7} passed" * bool(work.files)
        if not outcome.has_passed:
            self.failed.append(work)
            print(f"FAILED  {line}\n{work.log.read_text('utf-8', 'replace')}")
            if not work.suite.site:
                print(_COPY_NOTE)
            return
        record.note_durations(work.stages, outcome.seconds, outcome.durations)
        if outcome.skipped:
            line += f" (not remembered, because it skipped {outcome.skipped[0]})"
        elif self._has_changed() if work.suite.site else not self._is_copy_exact:
            line += " (not remembered, because files changed during the run)"
        else:
            record.passed |= dict.fromkeys(work.stages, time.time())
        record.save(self._root, name)
        print(f"passed  {line}")

    def _has_changed(self) -> bool:
        try:
            now = inputs.write_times(self._root, inputs.checkout_files(self._root))
        except FileNotFoundError:
            return True
        return now != self._write_times

    def print_summary(self) -> None:
        if self._passed_tests or self._failed_tests:
            print(f"\nTests: {self._passed_tests} passed, {self._failed_tests} failed")
        for work in self.failed:
            print(f"FAILED: {work.suite.name}. See {work.log.relative_to(self._root)}.")
