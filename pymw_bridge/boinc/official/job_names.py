"""Naming of the jobs and batches that a master submits to an official BOINC server.

A job's name is derived from the task's key and the attempt number. The server never accepts the
same name twice, so submitting a task repeatedly creates only one job.
"""

from __future__ import annotations

import hashlib
import re
import secrets

__all__ = ["batch_name", "is_pymw_batch", "job_name", "job_prefix", "parse_job"]

_JOB = re.compile(r"(pymw_[0-9a-f]{32})_([1-9][0-9]{0,8})")
_BATCH = re.compile(r"pymw_[0-9a-f]{32}")


def job_prefix(account_key: str, key: str | None) -> str:
    """Return the prefix of a task's job names. A task without a key gets a random prefix."""
    if key is None:
        return f"pymw_{secrets.token_hex(16)}"
    return f"pymw_{hashlib.sha256(f'{account_key} {key}'.encode()).hexdigest()[:32]}"


def job_name(prefix: str, attempt: int) -> str:
    """Return the job name for an attempt. Attempts are numbered from 1."""
    return f"{prefix}_{attempt}"


def parse_job(name: str) -> tuple[str, int] | None:
    """Split a job name into (prefix, attempt number), or return None if it is not PyMW's."""
    match = _JOB.fullmatch(name)
    return (match[1], int(match[2])) if match else None


def batch_name() -> str:
    """Return a new random name. The server accepts duplicates, but then confuses the batches."""
    return f"pymw_{secrets.token_hex(16)}"


def is_pymw_batch(batch: str) -> bool:
    return _BATCH.fullmatch(batch) is not None
