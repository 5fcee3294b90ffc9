"""Display data for the GIF on a pairing's page, or for the reason why there is none."""

from __future__ import annotations

from dataclasses import dataclass

from django.urls import reverse

from tournament.core.files import store
from tournament.domain.tournaments.models import Job, Match
from tournament.results.replays.gif_rendering import get_or_queue_gif, render_now
from tournament.results.replays.models import Gif
from tournament.results.replays.pairing_gif import ruling_note


@dataclass(frozen=True)
class GifPanel:
    """The GIF of `match`. `image` is the result of `gif_context()`, if the file exists."""

    match: Match | None = None
    gif: Gif | None = None
    image: dict[str, str] | None = None
    has_replay: bool = False
    may_manage: bool = False

    @property
    def is_pending(self) -> bool:
        return self.gif is not None and not self.gif.is_over

    @property
    def explanation(self) -> str:
        """The text that is shown instead of the image."""
        gif = self.gif
        if gif and self.is_pending:
            if gif.rests_until:
                return f"The GIF will be generated later. {gif.error}"
            return "Generating the GIF…"
        problem = "is missing" if gif and gif.sha256 else "could not be generated"
        comfort = " You can still watch and download the replays." if self.has_replay else ""
        return f"The GIF of this match {problem}.{comfort}"

    @property
    def may_regenerate(self) -> bool:
        return self.may_manage and self.has_replay


def gif_panel(job: Job, *, may_manage: bool) -> GifPanel:
    """Return the panel for the pairing's representative match, rendering its GIF if necessary."""
    matches = list(job.matches.all())
    match = next((one for one in matches if one.number == job.representative), None)
    if match is None or job.pruned_after_days:
        return GifPanel()
    gif = get_or_queue_gif(match=match)
    if gif is not None:
        render_now(gif=gif)
    caption = ruling_note(job, matches) or (
        f"Match {match.number} is shown because it best reflects the overall result."
    )
    image = gif_context(job, gif, caption) if gif is not None and store.has(gif.sha256) else None
    return GifPanel(match, gif, image, store.has(match.replay_sha256), may_manage)


def gif_context(job: Job, gif: Gif, caption: str) -> dict[str, str]:
    """Return the parameters of `components/match_gif.html`."""
    number = job.representative
    pair = f"{job.first.team.name} vs {job.second.team.name}"
    return {
        "gif_url": reverse("replays:gif", args=[gif.sha256]),
        "still_url": reverse("replays:still", args=[gif.still_sha256]),
        "alt": f"Animation of match {number}, {pair}",
        "caption": caption,
    }
