"""A tournament's highlights, each with a GIF, one sentence and a link to its deciding moment."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import NamedTuple

from django.urls import reverse

from tournament.core.files import store
from tournament.core.plurals import counted
from tournament.domain.tournaments.models import Match, Tournament
from tournament.results.replays.gif_rendering import get_or_queue_gif, render_now
from tournament.results.statistics.highlights import Highlight, Kind
from tournament.results.statistics.stored_summaries import load_highlights
from tournament.web.statistics.links import Links, SiteLinks
from tournament.web.statistics.result_cards import standing

LEAD_IN = 40
"""The moves to show before the deciding one, which is often the last."""
_TITLES: dict[str, str] = {
    Kind.COMEBACK: "Comeback",
    Kind.UPSET: "Upset",
    Kind.CLOSE: "Close fight",
}


class Image(NamedTuple):
    """The URLs of a GIF and its still, which are empty while it `is_pending` or if it failed."""

    gif: str = ""
    still: str = ""
    is_pending: bool = False


class HighlightCard(NamedTuple):
    title: str
    sentence: str
    url: str
    image: Image


def _sentence(tournament: Tournament, one: Highlight, match: Match) -> str:
    sides = match.red.team, match.blue.team
    winner, loser = sides if match.score > 0 else sides[::-1]
    margin = counted(one.margin, "point")
    if one.kind == Kind.COMEBACK:
        return f"{winner} came back from {one.deficit:,} behind, and beat {loser} by {margin}."
    if one.kind == Kind.CLOSE:
        return (
            f"The lead changed {one.lead_changes:,} times before {winner} beat {loser} by {margin}."
        )
    ranks = (standing(tournament, rank or 0) for rank in (one.winner_rank, one.loser_rank))
    return f"{winner} ({next(ranks)}) beat {loser} ({next(ranks)}) by {margin}."


def highlight_cards(
    tournament: Tournament,
    highlights: Sequence[Highlight],
    links: Links,
    image_of: Callable[[Match], Image],
) -> list[HighlightCard]:
    """Return a card for each highlight that can still be watched."""
    if not highlights:
        return []
    related = ("job__first__team", "job__second__team", "gif")
    found = Match.objects.select_related(*related).defer("job__spec", "job__former")
    matches = found.in_bulk([one.match for one in highlights])
    return [
        HighlightCard(_TITLES[one.kind], _sentence(tournament, one, match), url, image_of(match))
        for one in highlights
        if (match := matches.get(one.match)) and store.has(match.replay_sha256)
        if (url := links.watch(one.match, max(0, one.decided - LEAD_IN)))
    ]


def site_highlights(tournament: Tournament) -> list[HighlightCard]:
    """Return the highlights once the reader sees the final results, and queue missing GIFs."""
    if not tournament.visibility.is_final:
        return []
    return highlight_cards(tournament, load_highlights(tournament), SiteLinks({}), _site_image)


def _site_image(match: Match) -> Image:
    gif = getattr(match, "gif", None) or get_or_queue_gif(match=match)
    render_now(gif=gif)
    if not store.has(gif.sha256):
        return Image(is_pending=not gif.is_over)
    return Image(
        reverse("replays:gif", args=[gif.sha256]), reverse("replays:still", args=[gif.still_sha256])
    )
