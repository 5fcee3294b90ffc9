"""Jobs, and the attempts at them that brought nothing."""

from __future__ import annotations

from django.db import models
from django.db.models import F, Q
from django.urls import reverse
from django.utils import timezone

from tournament.domain.tournaments.models.tournament import Entry, Tournament
from tournament.domain.tournaments.states import (
    FINAL_JOB_STATES,
    JOB_TRANSITIONS,
    JobState,
    JobWinner,
)


class Job(models.Model):
    """One pairing of one round: three matches, played by one machine in one go.

    `outcome`, the wins and `score` are seen from the first team; they are empty until the job is
    done. The matches' first team is not always red: each match says which side it had.
    """

    TRANSITIONS = JOB_TRANSITIONS

    tournament = models.ForeignKey(Tournament, on_delete=models.CASCADE, related_name="jobs")
    key = models.CharField(max_length=120, unique=True)
    round = models.PositiveSmallIntegerField()
    first = models.ForeignKey(Entry, on_delete=models.PROTECT, related_name="jobs_as_first")
    second = models.ForeignKey(Entry, on_delete=models.PROTECT, related_name="jobs_as_second")
    state = models.CharField(max_length=10, choices=JobState.choices, default=JobState.WAITING)
    spec = models.JSONField()
    # The first team makes up for a Swiss round; the second has had its own, and gets nothing.
    one_sided = models.BooleanField(default=False)
    # How often a machine got the job, and how often the machine or the engine failed it since
    # somebody last decided that it should be played.
    attempt = models.PositiveIntegerField(default=0)
    failures = models.PositiveSmallIntegerField(default=0)
    # How often it was put back by a decision or a failure: what was computed before counts no more.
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
    score = models.IntegerField(default=0)
    representative = models.PositiveSmallIntegerField(null=True)
    # Numbers of the hosts that agree on the result, this server among them if it confirmed it;
    # empty: it was no matter of hosts, this server played it.
    hosts = models.JSONField(default=list, editable=False)
    # What a job that is played again had come to (see `former`); None for all others.
    former = models.JSONField(null=True, default=None, editable=False)
    # Why an instructor decided that it counts for nobody; both teams read it. Empty: it counts.
    annulled = models.CharField(max_length=200, blank=True, default="")
    # What each team's agent printed and where it failed: private, in the store.
    first_logs = models.CharField(max_length=64, blank=True, default="")
    second_logs = models.CharField(max_length=64, blank=True, default="")

    class Meta:
        ordering = ["pk"]
        indexes = [
            models.Index(fields=["state", "id"], name="job_queue"),
            models.Index(fields=["tournament", "state"], name="job_by_tournament"),
            models.Index(fields=["state", "finished_at"], name="job_latest"),
        ]
        constraints = [
            models.UniqueConstraint(
                fields=["tournament", "round", "first", "second"], name="pairing_once_per_round"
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
        """The key of this job's PyMW task: what is computed for it counts for this generation."""
        return f"{self.key}#{self.generation}"

    @property
    def is_final(self) -> bool:
        return self.state in FINAL_JOB_STATES

    @property
    def counts(self) -> bool:
        """False if it was annulled or a team of it was taken out; needs `first` and `second`."""
        return not self.annulled and self.first.is_active and self.second.is_active


class Failure(models.Model):
    """An attempt at a job that brought no result, through no agent's fault."""

    job = models.ForeignKey(Job, on_delete=models.CASCADE, related_name="lost_attempts")
    attempt = models.PositiveIntegerField()
    at = models.DateTimeField(default=timezone.now, editable=False)
    host = models.CharField(max_length=100)
    message = models.CharField(max_length=500)

    class Meta:
        ordering = ["job", "attempt"]

    def __str__(self) -> str:
        return f"attempt {self.attempt} on {self.host}"
