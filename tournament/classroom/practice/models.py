"""Models for practice matches, which teams request and which affect no standings or ratings."""

from __future__ import annotations

from collections.abc import Mapping

from django.db import models
from django.urls import reverse
from django.utils import timezone

from pacman_engine.trials.comparison import Plan, Result, Setup
from tournament.domain.agents.models import Agent
from tournament.domain.games.labels import rules_phrase


class PracticeState(models.TextChoices):
    WAITING = "waiting", "Waiting"
    DONE = "done", "Done"
    CANCELLED = "cancelled", "Cancelled"
    FAILED = "failed", "Failed"


class Practice(models.Model):
    """A team's request to play practice matches with one of its submissions, `agent`.

    If `old` is set to an older submission, the request is a comparison: `old` and `agent` each play
    the same matches. The state stays WAITING until the last match is stored, so a restarted master
    process resumes the request.
    """

    TRANSITIONS: Mapping[str, frozenset[str]] = {
        **dict.fromkeys(PracticeState, frozenset()),
        PracticeState.WAITING: frozenset(PracticeState) - {PracticeState.WAITING},
    }

    team = models.ForeignKey("agents.Team", on_delete=models.PROTECT, related_name="practices")
    agent = models.ForeignKey(Agent, on_delete=models.PROTECT, related_name="+")
    old = models.ForeignKey(Agent, on_delete=models.PROTECT, null=True, related_name="+")
    opponents = models.JSONField()  # opponent keys; see the `opponents` module
    # The opposing team that gave permission. None if the opponent is a baseline or published.
    partner = models.ForeignKey(
        "agents.Team", on_delete=models.PROTECT, null=True, related_name="+"
    )
    boards = models.JSONField()  # a [name, text] pair for each layout
    conditions = models.JSONField()  # rules, match length and time limits
    seed = models.CharField(max_length=16)
    image = models.CharField(max_length=64)
    planned = models.PositiveIntegerField()
    played = models.PositiveIntegerField(default=0)
    state = models.CharField(
        max_length=10, choices=PracticeState, default=PracticeState.WAITING, db_index=True
    )
    # A summary of the results, or the reason why the practice ended early.
    outcome = models.CharField(max_length=300, blank=True, default="")
    team_publishes = models.BooleanField(default=False)
    partner_publishes = models.BooleanField(default=False)
    created_at = models.DateTimeField(default=timezone.now)
    progressed_at = models.DateTimeField(null=True, editable=False)  # when the latest match ended
    # The retention period after which the matches' replays and logs were removed, or None.
    pruned_after_days = models.PositiveIntegerField(null=True, editable=False, db_index=True)

    class Meta:
        ordering = ["-pk"]

    def __str__(self) -> str:
        return f"practice {self.pk}"

    def get_absolute_url(self) -> str:
        return reverse("practice:detail", args=[self.pk])

    @property
    def rules_phrase(self) -> str:
        return rules_phrase(self.conditions["rules"])

    @property
    def is_open(self) -> bool:
        return self.state == PracticeState.WAITING

    @property
    def is_public(self) -> bool:
        return self.team_publishes and (self.partner_id is None or self.partner_publishes)

    @property
    def plan(self) -> Plan:
        return Plan(len(self.opponents), len(self.boards), self.seed)

    def match_at(self, place: int) -> tuple[Agent, Setup]:
        """Return the team's submission and the setup for the match with zero-based index `place`.

        The setup specifies the opponent, layout, side and seed.
        """
        if self.old is None:
            return self.agent, self.plan[place]
        return (self.old, self.agent)[place % 2], self.plan[place // 2]


PUBLIC = models.Q(team_publishes=True) & (models.Q(partner=None) | models.Q(partner_publishes=True))


class PracticeMatch(models.Model):
    """The result of one practice match, from the viewpoint of the team that requested it."""

    practice = models.ForeignKey(Practice, on_delete=models.CASCADE, related_name="matches")
    number = models.PositiveIntegerField()
    score = models.IntegerField()
    forfeited = models.BooleanField()
    fingerprint = models.CharField(max_length=16)
    opponent_forfeited = models.BooleanField()
    seconds = models.FloatField()
    # Keys in the file store, which are empty after pruning. Logs are stored for the requesting
    # team and for a partner team.
    replay_sha256 = models.CharField(max_length=64)
    logs = models.CharField(max_length=64)
    partner_logs = models.CharField(max_length=64, blank=True, default="")

    class Meta:
        ordering = ["practice_id", "number"]
        constraints = [
            models.UniqueConstraint(fields=["practice", "number"], name="practice_match_once")
        ]

    def __str__(self) -> str:
        return f"match {self.number} of practice {self.practice_id}"

    def get_absolute_url(self) -> str:
        return reverse("practice:match", args=[self.practice_id, self.number])

    @property
    def result(self) -> Result:
        return Result(self.score, self.forfeited, self.fingerprint)
