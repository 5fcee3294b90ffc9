"""The record of stored files that have lost a reference."""

from __future__ import annotations

from django.db import models
from django.utils import timezone


class ReleasedFile(models.Model):
    """A stored file that a deleted or cleared row referred to. Other rows may still need the file.

    Pruning deletes only released files. An empty, wrong or outdated database therefore cannot cause
    the deletion of files that it does not know. A file can have several rows, so transactions that
    release the same file never wait for each other.
    """

    sha256 = models.CharField(max_length=64)
    kind = models.CharField(max_length=40)  # see `references.Reference`
    released_at = models.DateTimeField(default=timezone.now)

    def __str__(self) -> str:
        return self.sha256
