"""Checkpoints that let an interrupted job resume after its last finished match."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from typing import Any, Protocol

from pacman_engine.job.documents import MATCHES_PER_JOB, Document
from pacman_engine.job.result_check import check_match
from pacman_engine.match.digests import canonical_json

FORMAT = "pacman-checkpoint/1"
_FIELDS = {"format", "spec", "matches"}


class Checkpoint(Protocol):
    """Storage for a single JSON value that survives a restart of the process."""

    def load(self) -> Any:
        """Return the last saved value, or None if there is none or it cannot be read."""

    def save(self, value: Any) -> None:
        """Replace the saved value."""


def build_checkpoint(matches: Sequence[Document], spec: Mapping[str, Any]) -> Document:
    """Return a checkpoint with a job's finished matches. It is valid only for the same spec."""
    return {"format": FORMAT, "spec": _spec_digest(spec), "matches": list(matches)}


def restore_matches(value: Any, spec: Mapping[str, Any]) -> list[Document]:
    """Return the finished matches stored in the checkpoint `value`.

    Returns an empty list unless the checkpoint belongs to exactly this spec and all its matches
    pass the same validation as an untrusted result.
    """
    if not isinstance(value, dict) or value.keys() != _FIELDS:
        return []
    matches = value["matches"]
    if value["format"] != FORMAT or value["spec"] != _spec_digest(spec):
        return []
    if not isinstance(matches, list) or len(matches) > MATCHES_PER_JOB:
        return []
    pairs = zip(spec["matches"], matches, strict=False)
    return [] if any(check_match(spec, own, match) for own, match in pairs) else matches


def _spec_digest(spec: Mapping[str, Any]) -> str:
    return hashlib.sha256(canonical_json(dict(spec))).hexdigest()
