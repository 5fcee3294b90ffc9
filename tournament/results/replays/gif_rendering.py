"""Queuing match GIFs, and rendering them from stored replays into the file store."""

from __future__ import annotations

import base64
from contextlib import suppress

from django.db import transaction
from django.db.models import F, QuerySet

from pacman_engine.match.replay import Replay
from tournament.core import lab_workers
from tournament.core.background import work, work_queue
from tournament.core.files import store
from tournament.domain.files.references import release
from tournament.domain.tournaments.models import Match, Tournament
from tournament.domain.tournaments.states import TournamentState

from .labels import labelled_replay, labels_of
from .models import Gif

KIND = "gifs"
_BATCH = 200


def request_gif(*, match: Match) -> Gif:
    """Queue a match's GIF. Call this in the transaction that records the match.

    Matches have priority for CPU time, so the GIF is rendered only when its tournament is no longer
    running, or when a user asks to see it (`render_now`).
    """
    return Gif.objects.create(match=match)


def get_or_queue_gif(*, match: Match) -> Gif:
    return Gif.objects.get_or_create(match=match)[0]


def due(waiting: QuerySet[Gif]) -> QuerySet[Gif]:
    """Return the `waiting` GIFs to render automatically: those whose tournament is not running."""
    return waiting.exclude(match__job__tournament__state=TournamentState.RUNNING)


def render_now(*, gif: Gif) -> None:
    """Wake a background worker to render a GIF if it is still queued. Safe to call repeatedly."""
    if gif.state == work.WorkState.QUEUED:
        transaction.on_commit(lambda: work_queue.wake(KIND, gif.pk))


def render_all(*, tournament: Tournament) -> None:
    """Wake background workers to render all queued GIFs of a tournament.

    A run of a series gets only one GIF, for the front page, as nobody opens most of its matches.
    """
    if tournament.night is not None:
        played = Match.objects.filter(job__tournament=tournament, number=F("job__representative"))
        for match in played.filter(faults=None, job__pruned_after_days=None).order_by("-pk")[:1]:
            get_or_queue_gif(match=match)
    for gif in Gif.objects.filter(match__job__tournament=tournament, state=work.WorkState.QUEUED):
        render_now(gif=gif)


def regenerate_gif(*, match: Match) -> Gif:
    """Replace a match's GIF, whatever its state, with a new one that is rendered at once."""
    with transaction.atomic():
        replaced = Gif.objects.filter(match=match)
        release(replaced)
        replaced.delete()
        gif = request_gif(match=match)
        render_now(gif=gif)
        return gif


def regenerate_gifs(gifs: QuerySet[Gif]) -> None:
    """Withdraw GIFs and their stills, and queue new ones. Call this in a transaction.

    The rows are replaced, so that a worker that is rendering one of them cannot store its result.
    """
    matches = dict(gifs.order_by("pk").values_list("pk", "match"))
    replaced = Gif.objects.filter(pk__in=matches)
    release(replaced)
    replaced.delete()
    Gif.objects.bulk_create((Gif(match_id=one) for one in matches.values()), _BATCH)
    if matches:
        transaction.on_commit(lambda: work_queue.wake_next(KIND))


def run_gif(gif: Gif) -> None:
    """Render and store a queued GIF and its still, as the handler for `gifs` work."""
    if gif.match.pruned_replay_digest:  # A page queued the GIF while its match was being pruned.
        with transaction.atomic():
            work.finish(gif)
            Gif.objects.filter(pk=gif.pk).delete()
        return
    animation, still = _render(labelled_replay(gif.match.replay_sha256, labels_of(gif.match)))
    sha256, still_sha256 = store.put(animation), store.put(still)
    with transaction.atomic():
        work.finish(gif, sha256=sha256, still_sha256=still_sha256)


def _render(replay: Replay) -> tuple[bytes, bytes]:
    """Return a replay's `(GIF, still image)`, rendered on a lab machine if one is free."""
    with suppress(lab_workers.LabUnavailable):
        rendered = lab_workers.run_in_lab(lab_workers.DRAW, replay)
        return base64.b64decode(rendered["gif"]), base64.b64decode(rendered["still"])
    # Imported late, because every process loads this module but only the worker renders.
    from pacman_engine.render import render_gif, render_still

    return render_gif(replay), render_still(replay)
