"""The two SHA-256 hashes of a match.

- `digest` covers the match's settings, moves and result.
- `evidence_digest` also covers how the match was computed: the runtime, the teams' code, the
  course's library and the instruction counts.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping, Sequence
from typing import Any

DIGEST_FIELDS = (
    "rules",
    "rules_version",
    "layout",
    "seed",
    "starter",
    "length",
    "moves",
    "end",
    "score",
    "faults",
)


def canonical_json(document: Any) -> bytes:
    """Serialise a document deterministically: sorted keys, no spaces and only ASCII."""
    return json.dumps(document, sort_keys=True, separators=(",", ":"), ensure_ascii=True).encode()


def digest(replay: Mapping[str, Any]) -> str:
    return hashlib.sha256(canonical_json({key: replay[key] for key in DIGEST_FIELDS})).hexdigest()


def evidence_digest(
    replay: Mapping[str, Any],
    *,
    runtime: Mapping[str, str],
    archives: Sequence[str],
    fuel: Sequence[int],
    library: str = "",
) -> str:
    """Return the SHA-256 hex digest of a match and of how it was computed.

    Results from different hosts are compared by this digest. `runtime` names the backend, engine
    version, image and wasmtime version. `archives` are the SHA-256 digests of the red and blue team
    archives. `fuel` has one number per completed move, and is empty if fuel was not counted.
    `library` is the SHA-256 of the course's library, if there was one.
    """
    evidence = {
        "digest": digest(replay),
        "runtime": dict(runtime),
        "archives": list(archives),
        "fuel": list(fuel),
        **({"library": library} if library else {}),
    }
    return hashlib.sha256(canonical_json(evidence)).hexdigest()
