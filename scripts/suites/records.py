"""A suite's passes and durations, stored between runs."""

from __future__ import annotations

import json
import time
from collections.abc import Iterable, Mapping
from dataclasses import asdict, dataclass, field
from pathlib import Path

from pymw_bridge.atomic_file import write_atomically

FOLDER = Path("var", "suites")
MAX_DAYS = 7
"""A pass expires, because a few tests depend on the date or on a package index."""
_LISTED_CHANGES = 3


@dataclass
class Record:
    inputs: dict[str, str] = field(default_factory=dict)
    passed: dict[str, float] = field(default_factory=dict)
    """The time at which each stage passed with `inputs`."""
    stage_seconds: dict[str, float] = field(default_factory=dict)
    test_seconds: dict[str, dict[str, float]] = field(default_factory=dict)
    """The duration of each test, by stage."""

    @classmethod
    def load(cls, root: Path, name: str) -> Record:
        """A record that cannot be read counts as missing, which only makes its suite run."""
        try:
            return cls(**json.loads((root / FOLDER / f"{name}.json").read_bytes()))
        except OSError, TypeError, ValueError:
            return cls()

    def save(self, root: Path, name: str) -> None:
        write_atomically(root / FOLDER / f"{name}.json", json.dumps(asdict(self)).encode())

    def keep_valid_passes(self, inputs: Mapping[str, str]) -> str:
        """Forget the passes that do not apply to `inputs`. Return why a stage may be missing."""
        names = sorted({*inputs, *self.inputs})
        changed = [name for name in names if inputs.get(name) != self.inputs.get(name)]
        had_passed, self.inputs = bool(self.passed), dict(inputs)
        if changed:
            self.passed = {}
        if changed and had_passed:
            more = ", …" if changed[_LISTED_CHANGES:] else ""
            return f"changed {', '.join(changed[:_LISTED_CHANGES])}{more}"
        ages = {stage: time.time() - at for stage, at in self.passed.items()}
        expired = [stage for stage, age in ages.items() if not 0 <= age < MAX_DAYS * 86_400]
        self.forget(expired)
        return f"passed over {MAX_DAYS} days ago" if expired else "not passed yet"

    def forget(self, stages: Iterable[str]) -> None:
        for stage in stages:
            self.passed.pop(stage, None)

    def note_durations(
        self, stages: Iterable[str], seconds: float, tests: Mapping[str, Mapping[str, float]]
    ) -> None:
        """Divide the process's `seconds` among its stages, with equal shares of its start-up."""
        found = {stage: dict(tests.get(stage, {})) for stage in stages}
        sums = {stage: sum(durations.values()) for stage, durations in found.items()}
        start_up = (seconds - sum(sums.values())) / len(sums)
        self.stage_seconds |= {stage: round(own + start_up, 1) for stage, own in sums.items()}
        self.test_seconds |= found
