"""The model for a match's rendered GIF."""

from __future__ import annotations

from django.db import models

from tournament.core.background.work import Work


class Gif(Work):
    match = models.OneToOneField("tournaments.Match", on_delete=models.CASCADE, related_name="gif")
    sha256 = models.CharField(max_length=64, blank=True, default="", db_index=True)
    still_sha256 = models.CharField(max_length=64, blank=True, default="", db_index=True)

    class Meta(Work.Meta):
        indexes = [
            *Work.Meta.indexes,
            models.Index(fields=["state", "finished_at"], name="gif_latest"),
        ]

    def __str__(self) -> str:
        return f"GIF of {self.match}"
