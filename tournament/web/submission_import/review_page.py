"""The sections of the page that previews an import of submissions."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from django.template.defaultfilters import pluralize

from pacman_engine.rules import MODERN, Rules
from pacman_engine.rules.text import title
from pacman_engine.teams.engine_copies.summary import RulesNotice, rules_notice
from tournament.classroom.submission_downloads.contents import Download
from tournament.classroom.submission_import.import_plan import Outcome, Plan
from tournament.classroom.submission_import.late_effects import late_effects
from tournament.classroom.tables.import_questions import Question
from tournament.core.plurals import counted
from tournament.domain.accounts.personal_names import TeamNames
from tournament.domain.agents.models import Team
from tournament.web.common.excerpt import Excerpt

from .review_rows import SubmissionRow

MAX_QUESTIONS = 500
"""Maximum number of questions on the review page. Each one is a form field."""

_NAME_CHOICES = {
    TeamNames.GROUPS: "Keep groups' names, and replace people's names with neutral ones",
    TeamNames.NEUTRAL: "Give every new team a neutral name",
    TeamNames.DOWNLOAD: "Use the names in the download, even people's real names",
}


class Tile(NamedTuple):
    number: int
    label: str


@dataclass(frozen=True)
class ImportReview:
    plan: Plan
    download: Download
    rules: Rules = MODERN

    @cached_property
    def other_rules(self) -> RulesNotice | None:
        return rules_notice(self.download.engines, self.rules, self.download.own_engine)

    @property
    def suggested_rules(self) -> str:
        suggestion = self.other_rules and self.other_rules.suggestion
        return title(suggestion) if suggestion else ""

    @property
    def tiles(self) -> list[Tile]:
        counts, added = self.plan.counts, len(self.plan.additions)
        teams, undecided = counts[Outcome.NEW_TEAM], counts[Outcome.UNDECIDED]
        tiles = [
            Tile(added, f"new submission{pluralize(added)}"),
            Tile(teams, f"new team{pluralize(teams)}"),
            Tile(counts[Outcome.UNCHANGED], "unchanged"),
            Tile(counts[Outcome.SKIPPED] + len(self.download.skipped), "skipped"),
        ]
        return [*tiles, Tile(undecided, "undecided")] if undecided else tiles

    @cached_property
    def questions(self) -> Excerpt[Question]:
        """The questions to show. If not all fit, the unanswered ones come first."""
        questions = self.plan.questions
        if len(questions) > MAX_QUESTIONS:
            questions = sorted(questions, key=lambda one: bool(one.answer))
        return Excerpt(questions, MAX_QUESTIONS)

    @cached_property
    def retired(self) -> list[Team]:
        return self.plan.retired

    @cached_property
    def late_effects(self) -> list[str]:
        return late_effects(self.plan)

    @property
    def has_warnings(self) -> bool:
        return bool(self.other_rules or self.download.warnings or self.retired or self.late_effects)

    @property
    def has_unused_files(self) -> bool:
        return bool(self.download.superseded or self.download.ignored)

    @property
    def rows(self) -> list[SubmissionRow]:
        order = list(Outcome)
        steps = sorted(self.plan.steps, key=lambda step: order.index(step.outcome))
        return [SubmissionRow(step) for step in steps]

    @property
    def creates_teams(self) -> bool:
        return self.plan.counts[Outcome.NEW_TEAM] > 0

    @property
    def name_choices(self) -> list[tuple[str, str, bool]]:
        """The (value, label, is selected) of each way to name the new teams."""
        return [(one, text, one == self.plan.team_names) for one, text in _NAME_CHOICES.items()]

    @property
    def submit_label(self) -> str:
        if additions := self.plan.additions:
            return f"Import {counted(len(additions), 'submission')}"
        return "Import submissions" if self.plan.unanswered else "Finish import"
