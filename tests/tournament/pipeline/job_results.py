"""Made-up job results in the `pacman-result/2` format, for tests of the steps after validation."""

from __future__ import annotations

EMPTY_LOG = {"stdout": "", "stderr": "", "truncated": False, "fault": None, "warnings": []}


def made_up_result(job, *, winner=0, scores=(3, -1, 2), faults=None, end="length"):
    """Return a result with three matches, in which team 0 plays red, blue and red.

    `scores` are from red's point of view.
    """
    faults = faults or {}
    matches = [
        _match(job, number, red, score, faults.get(number, []), end)
        for number, red, score in zip((1, 2, 3), (0, 1, 0), scores, strict=True)
    ]
    wins = [sum(_winner(match) == team for match in matches) for team in (0, 1)]
    total = sum(match["score"] * (1 if match["red"] == 0 else -1) for match in matches)
    return {
        "format": "pacman-result/2",
        "job": job.key,
        "runtime": {"image": "", "wasmtime": ""},
        "matches": matches,
        "outcome": {"winner": winner, "wins": wins, "draws": 3 - sum(wins), "score": total},
        "representative": 1,
    }


def _match(job, number, red, score, faults, end):
    replay = {"layout_name": "meadow", "faults": faults, "number": number}
    replay |= {"layout": "", "starter": 0, "moves": f"{job.key} {number}", "score": score}
    logs = {side: {**EMPTY_LOG, "stdout": f"{side} {number}"} for side in ("red", "blue")}
    return {
        "number": number,
        "red": red,
        "replay": replay,
        "digest": f"{number:064x}",
        "evidence_digest": f"{number + 10:064x}",
        "score": score,
        "winner": "red" if score > 0 else "blue" if score < 0 else "draw",
        "moves": 40,
        "end": end,
        "faults": faults,
        "fuel": None,
        "seconds": 0.5,
        "logs": logs,
    }


def _winner(match):
    if match["winner"] == "draw":
        return None
    return match["red"] if match["winner"] == "red" else 1 - match["red"]
