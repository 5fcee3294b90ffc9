"""The model for hosts, the computers that run jobs for the BOINC project."""

from __future__ import annotations

from django.conf import settings
from django.db import models
from django.db.models import Q

from .fields import MAX_PROBLEM, text
from .people import Device
from .releases import TAB


class Host(models.Model):
    """A computer that runs jobs, with the hardware that its client reports and its track record.

    The host without a user represents this server.
    """

    user = models.ForeignKey(
        settings.AUTH_USER_MODEL, on_delete=models.PROTECT, null=True, related_name="hosts"
    )
    device = models.ForeignKey(Device, on_delete=models.PROTECT, null=True, related_name="hosts")
    cpid = text(32)
    rpc_seqno = models.BigIntegerField(default=0)
    created = models.FloatField(default=0.0)
    last_rpc = models.FloatField(default=0.0)
    ip = text(64)
    domain_name = text()
    os_name = text()
    os_version = text()
    cpu_model = text()
    platform = text()
    client_version = text(40)
    ncpus = models.PositiveIntegerField(default=1)
    memory = models.FloatField(default=0.0)
    disk_free = models.FloatField(default=0.0)
    merged_into = models.BigIntegerField(default=0)
    trusted = models.BooleanField(default=False)
    distrusted = text(MAX_PROBLEM)
    consecutive_valid = models.PositiveIntegerField(default=0)
    max_jobs_per_day = models.PositiveIntegerField(default=0)
    jobs_today = models.PositiveIntegerField(default=0)
    day = models.PositiveIntegerField(default=0)
    valid = models.PositiveIntegerField(default=0)
    invalid = models.PositiveIntegerField(default=0)
    errors = models.PositiveIntegerField(default=0)
    missed = models.PositiveIntegerField(default=0)
    elapsed = models.FloatField(default=0.0)
    credit = models.FloatField(default=0.0)
    # True for the one host that is this server, NULL for all others.
    server = models.BooleanField(null=True, unique=True, editable=False)

    class Meta:
        ordering = ["pk"]
        indexes = [
            models.Index(fields=["user", "cpid"], name="host_by_cpid"),
            models.Index(fields=["last_rpc"], name="host_last_seen"),
        ]
        constraints = [
            models.CheckConstraint(condition=Q(ncpus__gte=1), name="host_has_a_processor"),
            models.CheckConstraint(
                condition=Q(server=True, user__isnull=True, trusted=True)
                | Q(server__isnull=True, user__isnull=False),
                name="host_is_somebodys_or_the_server",
            ),
        ]

    def __str__(self) -> str:
        return self.domain_name or f"host {self.pk}"

    @property
    def is_server(self) -> bool:
        return self.server is True

    @property
    def is_tab(self) -> bool:
        """True if the host is a browser tab, which reports no BOINC version or memory size."""
        return self.platform == TAB
