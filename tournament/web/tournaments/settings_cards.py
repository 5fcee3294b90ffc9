"""The cards of the *Settings* tab, apart from its forms."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property

from django.urls import reverse

from pacman_engine.rules import Rules
from pacman_engine.rules.text import title
from pacman_engine.teams.limits import TimeLimits
from tournament.core.plurals import counted
from tournament.domain.games.comparison import GameFields
from tournament.domain.games.labels import difference_note
from tournament.domain.games.selectors import game_of
from tournament.domain.tournaments.formats import System
from tournament.domain.tournaments.models import Tournament
from tournament.domain.tournaments.seed_sources import season_in
from tournament.domain.tournaments.states import TournamentState
from tournament.web.tournaments.confirmation import Confirmation
from tournament.web.tournaments.ranking_rules import RankingRules


@dataclass(frozen=True)
class DetailsCard:
    """The settings that were fixed at the start."""

    tournament: Tournament

    @property
    def rules(self) -> str:
        return title(Rules.named(self.tournament.rules))

    @cached_property
    def game_note(self) -> str:
        """A sentence about the differences from the course's present game, or ""."""
        tournament, game = self.tournament, game_of(self.tournament.course_id)
        usual = GameFields.of(game)
        labels = usual.replaced(vars(tournament) | {"limits": self.limits}).differences(usual)
        if tournament.started_at and tournament.library != game.library:
            labels.append("library")
        return difference_note(labels)

    @property
    def format(self) -> str:
        tournament = self.tournament
        name = tournament.get_system_display()
        if tournament.system != System.GROUPS:
            return name
        finalists = counted(tournament.finalists, "finalist")
        return f"{name} (up to {tournament.group_size} teams per group, {finalists} from each)"

    @property
    def points(self) -> str:
        return RankingRules(self.tournament).points

    @property
    def seeds_lead(self) -> str:
        """The label before the link to a knockout's seeding source: "The top 8 of" or "From"."""
        return f"The top {self.tournament.top} of" if self.tournament.top else "From"

    @property
    def seeds_link(self) -> tuple[str, str]:
        """The text and URL of a link to the season or tournament that seeds this knockout."""
        key = self.tournament.seeded_from
        if series := season_in(key):
            return "a league's season", reverse("series:season", args=[series])
        return "an earlier tournament", reverse("tournaments:detail", args=[key])

    @property
    def environment(self) -> str:
        tournament = self.tournament
        backend = tournament.get_backend_display()
        if not (engine := tournament.engine_version):
            return backend
        return f"{backend}, engine {engine}, rules version {tournament.rules_version}"

    @cached_property
    def limits(self) -> dict[str, float]:
        """All time limits by name, with defaults for those that the tournament does not store."""
        stored = self.tournament.limits
        return {name: stored.get(name) or value for name, value in TimeLimits().document().items()}


@dataclass(frozen=True)
class ManageCard:
    """The buttons that pause, resume and cancel. A dialog is None if its action is not possible."""

    tournament: Tournament

    @property
    def pause(self) -> Confirmation | None:
        if self.tournament.state != TournamentState.RUNNING:
            return None
        return Confirmation(
            tournament=self.tournament,
            action="pause",
            label="Pause",
            title="Pause the tournament?",
            lost="No new pairings will start until you resume. Pairings in progress will finish,"
            " and their results will count.",
            yes="Pause tournament",
            harmless=True,
        )

    @property
    def can_resume(self) -> bool:
        return self.tournament.state == TournamentState.PAUSED

    @property
    def cancel(self) -> Confirmation | None:
        if self.tournament.has_ended:
            return None
        return Confirmation(
            tournament=self.tournament,
            action="cancel",
            label="Cancel tournament",
            look="button-bad",
            title="Cancel this tournament?",
            lost="All unplayed pairings will be cancelled, and you will not be able to resume the"
            " tournament. Existing results will remain visible.",
            dismiss="Keep tournament",
        )


@dataclass(frozen=True)
class SourceCodeCard:
    """The card for publishing code. `published` says whether each student submission is public."""

    tournament: Tournament
    published: Sequence[bool]

    @property
    def is_shown(self) -> bool:
        return self._is_finished or self.can_unpublish

    @property
    def status(self) -> str:
        count = sum(self.published)
        verb = "have" if count > 1 else "has"
        return f"{count or 'None'} of the submissions in this tournament {verb} been published."

    @property
    def publish(self) -> Confirmation | None:
        if not self._is_finished or all(self.published):
            return None
        return Confirmation(
            tournament=self.tournament,
            action="publish",
            label="Publish source code",
            title="Publish the source code of all teams?",
            lost="Anyone, even without an account, will be able to download every submission in"
            " this tournament, including those that also play in later tournaments. Baselines are"
            " not affected. Downloaded copies cannot be recalled, so ask the authors first.",
        )

    @property
    def can_unpublish(self) -> bool:
        return any(self.published)

    @property
    def _is_finished(self) -> bool:
        return self.tournament.state == TournamentState.FINISHED
