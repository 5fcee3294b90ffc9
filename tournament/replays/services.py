from __future__ import annotations

from django.db import transaction
from django.db.models import F, QuerySet

from tournament.background import work
from tournament.tournaments.models import Match, Tournament
from tournament.tournaments.states import TournamentState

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
