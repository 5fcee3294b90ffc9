"""The model that stores the master process's lease."""

from __future__ import annotations

from django.db import models
from django.db.models import Q


class MasterSeat(models.Model):
    """The single row that stores the master's lease. Only the lease holder dispatches jobs."""

    THE_SEAT = 1

    id = models.PositiveSmallIntegerField(primary_key=True, default=THE_SEAT)
    owner = models.CharField(max_length=200, blank=True, default="")
    interface = models.CharField(max_length=40, blank=True, default="")
    workers = models.PositiveSmallIntegerField(default=0)
    taken_at = models.DateTimeField(null=True)
    lease_until = models.DateTimeField(null=True)
    outages = models.JSONField(null=True)  # rows of `master_lease.Outage`, as of the last renewal

    class Meta:
        constraints = [
            models.CheckConstraint(condition=Q(id=1), name="there_is_one_master_seat"),
        ]

    def __str__(self) -> str:
        return f"master {self.owner or 'none'}"

    @classmethod
    def row(cls, *, lock: bool = False) -> MasterSeat:
        rows = cls.objects.select_for_update() if lock else cls.objects.all()
        seat, _ = rows.get_or_create(pk=cls.THE_SEAT)
        return seat
