"""Models for jobs and for failed attempts to compute them."""

from __future__ import annotations

from typing import TYPE_CHECKING

from django.db import models
from django.db.models import F, Q
from django.urls import reverse
from django.utils import timezone

from tournament.domain.tournaments.models.tournament import Entry, ReplacedSubmission, Tournament
from tournament.domain.tournaments.states import (
    FINAL_JOB_STATES,
    JOB_TRANSITIONS,
    JobState,
    JobWinner,
)

if TYPE_CHECKING:
    from tournament.domain.agents.models import Agent


class AutomaticAnnulment(models.TextChoices):
    """A reason for which the site annuls a job automatically, until the reason ceases to apply."""

    SUPERSEDED = "superseded", "an earlier round has changed, so these teams no longer meet."
    ALL_MATCHES = "all_matches", "all three matches are annulled."


ANNULMENT_FIELDS = ("annulled", "annulment_cause")


class Job(models.Model):
    """One pairing of two teams in one round: three matches that are all played on the same machine.

    `outcome` and `score` are from the first team's point of view. These two fields and the win
    counts are empty until the job is done. The first team is not always red, so each match records
    its side.
    """

    TRANSITIONS = JOB_TRANSITIONS

    tournament = models.ForeignKey(Tournament, on_delete=models.CASCADE, related_name="jobs")
    key = models.CharField(max_length=120, unique=True)
    round = models.PositiveSmallIntegerField()
    first = models.ForeignKey(Entry, on_delete=models.PROTECT, related_name="jobs_as_first")
    second = models.ForeignKey(Entry, on_delete=models.PROTECT, related_name="jobs_as_second")
    state = models.CharField(max_length=10, choices=JobState.choices, default=JobState.WAITING)
    spec = models.JSONField()
    # True if the first team is catching up, on a Swiss round or after an extension. The second team
    # gets no points.
    one_sided = models.BooleanField(default=False)
    # 0 for a job of the regular schedule. A job that was added for a one-sided entry has a positive
    # number, which distinguishes it from earlier jobs of the same teams in the same round.
    extra = models.PositiveSmallIntegerField(default=0, db_default=0)
    # The submission that played, if the team has replaced it since. The job then no longer counts
    # for that team.
    first_replaced = models.ForeignKey(
        ReplacedSubmission, on_delete=models.PROTECT, null=True, related_name="+"
    )
    second_replaced = models.ForeignKey(
        ReplacedSubmission, on_delete=models.PROTECT, null=True, related_name="+"
    )
    # `attempt` counts how often the job was given to a machine. `failures` counts machine or engine
    # failures since the last decision to play the job.
    attempt = models.PositiveIntegerField(default=0)
    failures = models.PositiveSmallIntegerField(default=0)
    # Incremented when a decision or a failure requeues the job. Results of earlier generations are
    # ignored.
    generation = models.PositiveIntegerField(default=0)
    reason = models.CharField(max_length=500, blank=True, default="")
    owner = models.CharField(max_length=200, blank=True, default="")
    lease_until = models.DateTimeField(null=True)
    progress = models.FloatField(default=0.0)
    progressed_at = models.DateTimeField(null=True, editable=False)  # when `progress` last changed
    created_at = models.DateTimeField(default=timezone.now, editable=False)
    started_at = models.DateTimeField(null=True)
    finished_at = models.DateTimeField(null=True)
    seconds = models.FloatField(null=True)
    outcome = models.CharField(max_length=6, choices=JobWinner.choices, blank=True, default="")
    first_wins = models.PositiveSmallIntegerField(default=0)
    second_wins = models.PositiveSmallIntegerField(default=0)
    annulled_matches = models.PositiveSmallIntegerField(default=0, db_default=0)
    score = models.IntegerField(default=0)
    representative = models.PositiveSmallIntegerField(null=True)
    # IDs of the hosts that agree on the result, including this server if it confirmed the result.
    # Empty if this server played the job without involving any hosts.
    hosts = models.JSONField(default=list, editable=False)
    # The previous result of a re-run job (see `previous_result.py`), or None for other jobs.
    former = models.JSONField(null=True, default=None, editable=False)
    # The reason for annulling the job, shown to both teams. Empty if the job counts.
    annulled = models.CharField(max_length=200, blank=True, default="")
    # Empty if the job counts, or if an instructor annulled it.
    annulment_cause = models.CharField(
        max_length=12, choices=AutomaticAnnulment, blank=True, default="", db_default=""
    )
    # When the projector view showed the result. Students then see it in the bracket, and only
    # there, although the tournament's results are hidden.
    revealed_at = models.DateTimeField(null=True, editable=False)
    # File store digests of each team's private output and tracebacks.
    first_logs = models.CharField(max_length=64, blank=True, default="")
    second_logs = models.CharField(max_length=64, blank=True, default="")
    # The retention period after which the job's replays, logs and GIF were removed, or None.
    pruned_after_days = models.PositiveIntegerField(null=True, editable=False)

    class Meta:
        ordering = ["pk"]
        indexes = [
            models.Index(fields=["state", "id"], name="job_queue"),
            models.Index(fields=["tournament", "state"], name="job_by_tournament"),
            models.Index(fields=["state", "finished_at"], name="job_latest"),
            models.Index(fields=["pruned_after_days", "tournament"], name="job_unpruned"),
        ]
        constraints = [
            models.UniqueConstraint(
                fields=["tournament", "round", "first", "second", "extra"], name="pairing_is_unique"
            ),
            models.CheckConstraint(condition=~Q(first=F("second")), name="job_has_two_teams"),
            models.CheckConstraint(
                condition=Q(state__in=JobState.values), name="job_state_is_known"
            ),
            models.CheckConstraint(
                condition=(
                    Q(
                        state=JobState.DONE,
                        outcome__in=JobWinner.values,
                        representative__in=[1, 2, 3],
                    )
                    | (~Q(state=JobState.DONE) & Q(outcome="", representative__isnull=True))
                ),
                name="job_has_an_outcome_exactly_when_done",
            ),
            models.CheckConstraint(
                condition=Q(state=JobState.RUNNING, lease_until__isnull=False)
                | ~Q(state=JobState.RUNNING),
                name="running_job_has_a_deadline",
            ),
        ]

    def __str__(self) -> str:
        return self.key

    def get_absolute_url(self) -> str:
        return reverse("tournaments:job", args=[self.pk])

    @property
    def task_key(self) -> str:
        """The PyMW task's key. It changes with `generation`, so older results do not count."""
        return f"{self.key}#{self.generation}"

    @property
    def is_final(self) -> bool:
        return self.state in FINAL_JOB_STATES

    @property
    def is_superseded(self) -> bool:
        """True for a knockout's job that is no longer part of the bracket."""
        return self.annulment_cause == AutomaticAnnulment.SUPERSEDED

    def annul_while(self, cause: AutomaticAnnulment, *, applies: bool) -> bool:
        """Annul the job if `cause` `applies`, or else restore it. Return True if it changed.

        The job is not saved. An annulment with another cause, or by an instructor, stays as it is.
        """
        if applies and not self.annulled:
            self.annulled, self.annulment_cause = cause.label, cause
        elif not applies and self.annulment_cause == cause:
            self.annulled = self.annulment_cause = ""
        else:
            return False
        return True

    @property
    def counts(self) -> bool:
        """False if the job was annulled or one of its teams was removed from the tournament.

        This loads the related rows `first` and `second`.
        """
        return not self.annulled and self.first.is_active and self.second.is_active

    @property
    def counts_for_first(self) -> bool:
        """False if the first team has since replaced its submission. See also `counts`."""
        return self.first_replaced_id is None

    @property
    def counts_for_second(self) -> bool:
        """False if only the first team gets points, or the second replaced its submission.

        See also `counts`.
        """
        return self.second_replaced_id is None and not self.one_sided

    def counts_for(self, entry: int) -> bool:
        """Return True if the job belongs to the results of the entry with this ID."""
        return self.counts_for_first if self.first_id == entry else self.counts_for_second

    def entry_of(self, team: int) -> Entry:
        return self.first if self.first.team_id == team else self.second

    def opponent_of(self, entry: int) -> Entry:
        return self.second if self.first_id == entry else self.first

    @property
    def first_agent(self) -> Agent:
        return (self.first_replaced or self.first).agent

    @property
    def second_agent(self) -> Agent:
        return (self.second_replaced or self.second).agent

    @property
    def image(self) -> str:
        """The digest of the runtime image that plays this job, or "" outside the sandbox."""
        first, second = self.first_replaced or self.first, self.second_replaced or self.second
        return first.image or second.image or self.tournament.image

    def logs_of(self, entry: int) -> str:
        """Return the digest of the log file of the team whose entry ID is `entry`, or ""."""
        return self.first_logs if self.first_id == entry else self.second_logs


class Failure(models.Model):
    """An attempt to compute a job that failed for a reason other than an agent's fault."""

    job = models.ForeignKey(Job, on_delete=models.CASCADE, related_name="lost_attempts")
    attempt = models.PositiveIntegerField()
    at = models.DateTimeField(default=timezone.now, editable=False)
    host = models.CharField(max_length=100)
    message = models.CharField(max_length=500)

    class Meta:
        ordering = ["job", "attempt"]

    def __str__(self) -> str:
        return f"attempt {self.attempt} on {self.host}"
