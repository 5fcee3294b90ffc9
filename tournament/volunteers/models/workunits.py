"""Models for BOINC workunits, their input files and their results."""

from __future__ import annotations

from django.conf import settings
from django.db import models
from django.db.models import Q

from ..states import (
    AssimilateState,
    ClientState,
    FileDeleteState,
    Outcome,
    Reach,
    ServerState,
    ValidateState,
)
from .fields import MAX_KEY, MAX_PROBLEM, MAX_TEXT, state, text
from .hosts import Host
from .releases import AppVersion


class Workunit(models.Model):
    """A BOINC workunit, one task for hosts to compute. `canonical` is the accepted result's ID."""

    name = models.CharField(max_length=120, unique=True)
    key = models.CharField(max_length=MAX_KEY, db_index=True)
    app_name = models.CharField(max_length=80)
    created = models.FloatField()
    transition_time = models.FloatField()
    label = text(MAX_KEY)
    batch = text(MAX_KEY)
    priority = models.IntegerField(default=0)
    reach = state(Reach, Reach.VOLUNTEERS)
    excluded = models.JSONField(default=list)
    needs_trusted = models.BooleanField(default=False)
    min_quorum = models.PositiveSmallIntegerField(default=1)
    target_nresults = models.PositiveSmallIntegerField(default=1)
    max_error_results = models.PositiveSmallIntegerField(default=3)
    max_total_results = models.PositiveSmallIntegerField(default=10)
    max_success_results = models.PositiveSmallIntegerField(default=6)
    delay_bound = models.FloatField(default=86_400.0)
    seconds_estimate = models.FloatField(default=60.0)
    seconds_bound = models.FloatField(default=86_400.0)
    memory_bound = models.FloatField(default=5e8)
    disk_bound = models.FloatField(default=1e9)
    max_output = models.PositiveBigIntegerField(default=4_000_000)
    need_validate = models.BooleanField(default=False)
    canonical = models.BigIntegerField(default=0)
    error_mask = models.PositiveSmallIntegerField(default=0)
    assimilate_state = state(AssimilateState, AssimilateState.INIT)
    file_delete_state = state(FileDeleteState, FileDeleteState.INIT)

    class Meta:
        ordering = ["pk"]
        indexes = [
            models.Index(fields=["transition_time", "id"], name="workunit_due"),
            models.Index(fields=["need_validate", "id"], name="workunit_to_validate"),
            models.Index(fields=["assimilate_state", "id"], name="workunit_to_assimilate"),
            models.Index(fields=["file_delete_state", "id"], name="workunit_to_delete"),
            models.Index(fields=["label", "id"], name="workunit_by_label"),
            models.Index(fields=["batch", "id"], name="workunit_by_batch"),
        ]
        constraints = [
            models.CheckConstraint(
                condition=Q(reach__in=Reach.values), name="workunit_reach_is_known"
            ),
            models.CheckConstraint(
                condition=Q(assimilate_state__in=AssimilateState.values),
                name="workunit_assimilate_state_is_known",
            ),
            models.CheckConstraint(
                condition=Q(file_delete_state__in=FileDeleteState.values),
                name="workunit_file_delete_state_is_known",
            ),
            models.CheckConstraint(condition=Q(min_quorum__gte=1), name="workunit_has_a_quorum"),
        ]

    def __str__(self) -> str:
        return self.name


class WorkunitFile(models.Model):
    """An input file of a workunit. A given `name` always refers to the same content."""

    workunit = models.ForeignKey(Workunit, on_delete=models.CASCADE, related_name="files")
    name = models.CharField(max_length=MAX_TEXT, db_index=True)
    open_name = models.CharField(max_length=MAX_TEXT)
    sha256 = models.CharField(max_length=64)
    md5 = models.CharField(max_length=32)
    nbytes = models.PositiveBigIntegerField()
    private = models.BooleanField(default=False)
    sticky = models.BooleanField(default=False)

    class Meta:
        ordering = ["pk"]

    def __str__(self) -> str:
        return self.name


class Result(models.Model):
    """One host's attempt at a workunit. `user` is the host's owner, or None for this server."""

    name = models.CharField(max_length=140, unique=True)
    workunit = models.ForeignKey(Workunit, on_delete=models.CASCADE, related_name="results")
    created = models.FloatField()
    server_state = state(ServerState, ServerState.UNSENT)
    outcome = state(Outcome, Outcome.INIT)
    client_state = state(ClientState, ClientState.NEW)
    validate_state = state(ValidateState, ValidateState.INIT)
    file_delete_state = state(FileDeleteState, FileDeleteState.INIT)
    priority = models.IntegerField(default=0)
    reach = state(Reach, Reach.VOLUNTEERS)
    for_trusted = models.BooleanField(default=False)
    host = models.ForeignKey(
        Host, on_delete=models.PROTECT, null=True, db_index=False, related_name="results"
    )
    user = models.ForeignKey(
        settings.AUTH_USER_MODEL,
        on_delete=models.PROTECT,
        null=True,
        db_index=False,
        related_name="results",
    )
    app_version = models.ForeignKey(
        AppVersion, on_delete=models.PROTECT, null=True, related_name="+"
    )
    sent = models.FloatField(default=0.0)
    deadline = models.FloatField(default=0.0)
    received = models.FloatField(default=0.0)
    progress = models.FloatField(default=0.0)
    exit_status = models.BigIntegerField(default=0)
    cpu_time = models.FloatField(default=0.0)
    elapsed = models.FloatField(default=0.0)
    stderr = models.TextField(blank=True, default="")
    output_md5 = text(32)
    output_nbytes = models.PositiveBigIntegerField(default=0)
    digest = text(64)
    faults = models.BooleanField(default=False)
    problem = text(MAX_PROBLEM)
    credit = models.FloatField(default=0.0)

    class Meta:
        ordering = ["pk"]
        indexes = [
            # The queues for trusted hosts, for all other hosts, and for trusted-only results.
            models.Index(
                fields=["server_state", "-priority", "created", "id"], name="result_queue"
            ),
            models.Index(
                fields=["server_state", "reach", "for_trusted", "-priority", "created", "id"],
                name="result_open_queue",
            ),
            models.Index(
                fields=["server_state", "for_trusted", "-priority", "created", "id"],
                name="result_trusted_queue",
            ),
            models.Index(fields=["server_state", "deadline"], name="result_deadline"),
            models.Index(fields=["host", "server_state"], name="result_by_host"),
            models.Index(fields=["user", "validate_state"], name="result_by_owner"),
        ]
        constraints = [
            models.CheckConstraint(
                condition=Q(server_state__in=ServerState.values), name="result_state_is_known"
            ),
            models.CheckConstraint(
                condition=Q(outcome__in=Outcome.values), name="result_outcome_is_known"
            ),
            models.CheckConstraint(
                condition=Q(validate_state__in=ValidateState.values),
                name="result_validate_state_is_known",
            ),
        ]

    def __str__(self) -> str:
        return self.name
