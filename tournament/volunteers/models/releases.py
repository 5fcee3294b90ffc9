"""Models for the published versions of the volunteer app and their signed files."""

from __future__ import annotations

from django.db import models
from django.utils import timezone

from pymw_bridge.boinc.rows import format_version

from .fields import MAX_TEXT, text

TAB = "wasm32-browser"
"""The BOINC platform of browser tabs.

Tabs run the site's JavaScript, so their app version has no files.
"""


class Versions(models.QuerySet["AppVersion"]):
    def workers(self) -> Versions:
        """Return the non-deprecated app versions, except those that run in a web browser."""
        return self.filter(deprecated=False).exclude(platform=TAB)


class AppVersion(models.Model):
    """A signed version of the volunteer app for one platform. `number` 102 means version 1.02."""

    app_name = models.CharField(max_length=80)
    friendly_name = models.CharField(max_length=120)
    number = models.PositiveIntegerField()
    platform = models.CharField(max_length=80)
    api_version = models.CharField(max_length=15)
    deprecated = models.BooleanField(default=False)
    published_at = models.DateTimeField(default=timezone.now, editable=False)

    objects = Versions.as_manager()

    class Meta:
        ordering = ["app_name", "platform", "-number"]
        constraints = [
            models.UniqueConstraint(
                fields=["app_name", "number", "platform"], name="app_version_is_published_once"
            ),
        ]

    def __str__(self) -> str:
        return f"{self.app_name} {format_version(self.number)} for {self.platform}"


class AppFile(models.Model):
    """A file of an app version, with a signature made with the project's private key."""

    app_version = models.ForeignKey(AppVersion, on_delete=models.CASCADE, related_name="files")
    name = models.CharField(max_length=MAX_TEXT)
    sha256 = models.CharField(max_length=64)
    md5 = models.CharField(max_length=32)
    nbytes = models.PositiveBigIntegerField()
    signature = models.TextField()
    main_program = models.BooleanField(default=False)
    open_name = text()

    class Meta:
        ordering = ["pk"]
        indexes = [models.Index(fields=["name"], name="app_file_by_name")]
        constraints = [
            models.UniqueConstraint(
                fields=["app_version", "name"], name="app_file_once_per_version"
            ),
        ]

    def __str__(self) -> str:
        return self.name
