"""

Rendering a queued GIF: from the stored replay into the store.
"""

from __future__ import annotations

import base64

from django.db import transaction
from django.db.models import F, QuerySet

from pacman_engine.replay import Replay, parse_replay
from tournament.core import lab
from tournament.core.background import work
from tournament.core.files import store
from tournament.domain.tournaments.models import Match, Tournament
from tournament.domain.tournaments.states import TournamentState

from .models import Gif

KIND = "gifs"


def request_gif(*, match: Match) -> Gif:
    """Queues the picture of a match; call it in the transaction that makes the match count.

    It is drawn when its tournament has no more matches to play, which need the processors more, or
    as soon as somebody wants to see it (`draw_now`).
    """
    return Gif.objects.create(match=match)


def picture_of(*, match: Match) -> Gif:
    """Its picture, which is queued if it has none."""
    return Gif.objects.get_or_create(match=match)[0]


def due(waiting: QuerySet[Gif]) -> QuerySet[Gif]:
    """The pictures that nobody has to ask for."""
    return waiting.exclude(match__job__tournament__state=TournamentState.RUNNING)


def draw_now(*, gif: Gif) -> None:
    """Has a picture drawn that still waits; asking again does no harm."""
    if gif.state == work.WorkState.QUEUED:
        transaction.on_commit(lambda: work.wake(KIND, gif.pk))


def draw_all(*, tournament: Tournament) -> None:
    """Has all pictures of a tournament drawn that still wait.

    A night has thousands of jobs that nobody opens: it gets one picture, for the front page.
    """
    if tournament.night is not None:
        played = Match.objects.filter(job__tournament=tournament, number=F("job__representative"))
        for match in played.filter(faults=None).order_by("-pk")[:1]:
            picture_of(match=match)
    for gif in Gif.objects.filter(match__job__tournament=tournament, state=work.WorkState.QUEUED):
        draw_now(gif=gif)


def draw_again(*, match: Match) -> Gif:
    """Draws the picture of a match anew, whatever became of the former one."""
    with transaction.atomic():
        Gif.objects.filter(match=match).delete()
        gif = request_gif(match=match)
        draw_now(gif=gif)
        return gif


def run_gif(gif: Gif) -> None:
    """The runner of the kind of work `gifs`."""
    picture, still = _drawn(parse_replay(store.get(gif.match.replay_sha256)))
    sha256, still_sha256 = store.put(picture), store.put(still)
    with transaction.atomic():
        work.finish(gif, sha256=sha256, still_sha256=still_sha256)


def _drawn(replay: Replay) -> tuple[bytes, bytes]:
    """GIF and still, drawn in the lab if a machine is free there."""
    try:
        drawn = lab.lend_a_hand(lab.DRAW, replay)
        return base64.b64decode(drawn["gif"]), base64.b64decode(drawn["still"])
    except lab.NobodyFree:
        # Every process knows its runners; only the worker draws, and needs the code in memory.
        from pacman_engine.render import render_gif, render_still

        return render_gif(replay), render_still(replay)
