"""Helpers that create stored files with and without references."""

from __future__ import annotations

from datetime import timedelta
from io import StringIO

from django.core.management import call_command
from django.db import transaction

from tests.tournament.factories import make_teams
from tournament.core.files import store
from tournament.domain.agents.models import Agent
from tournament.domain.files.references import release
from tournament.processes.pruning.sweep import GRACE

AFTER_GRACE = GRACE + timedelta(seconds=1)


def refer_to(digest):
    """Create a submission that refers to the stored file, and return its queryset."""
    (team,) = make_teams(1)
    team.agents.update(sha256=digest)
    return Agent.objects.filter(team=team)


def remove(rows):
    with transaction.atomic():
        release(rows)
        rows.update(sha256="")


def released(data, **options):
    """Store a file that has just lost its only reference, and return its digest."""
    digest = store.put(data, **options)
    remove(refer_to(digest))
    return digest


def run_prune(*arguments):
    out = StringIO()
    call_command("prune", *arguments, stdout=out)
    return out.getvalue()


def disk_state():
    """Return the modification time of every file in the store's folder."""
    return {path: path.stat().st_mtime_ns for path in store.root().rglob("*") if path.is_file()}
