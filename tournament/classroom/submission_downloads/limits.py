"""Limits for a whole download. The upload reader's `Limits` apply to each submission in it."""

from __future__ import annotations

from dataclasses import dataclass

from tournament.classroom.submission_downloads.contents import DownloadError


@dataclass(frozen=True)
class DownloadLimits:
    """Limits for all paths that are read together.

    `total_bytes` limits the unpacked size, and `entries` the number of files and folders. `ratio`
    is the maximum compression ratio of an archive that expands to more than `ratio_floor` bytes.
    `archive_depth` counts archives inside archives, and `folder_depth` the levels of a path.
    """

    total_bytes: int = 20_000_000_000
    entries: int = 250_000
    submissions: int = 2_000
    ratio: int = 100
    ratio_floor: int = 2_000_000_000
    archive_depth: int = 3
    folder_depth: int = 40


@dataclass
class Usage:
    """Running totals of entries and unpacked bytes, checked against the limits."""

    limits: DownloadLimits
    entries: int = 0
    size: int = 0

    def add(self, path: str, entries: int = 0, size: int = 0) -> None:
        """Add to the totals, and raise `DownloadError` about `path` if a limit is exceeded."""
        self.entries += entries
        self.size += size
        if self.entries > self.limits.entries:
            raise too_many_entries(path, self.limits)
        if self.size > self.limits.total_bytes:
            raise DownloadError(
                f"{path} exceeds the limit of {self.limits.total_bytes / 1e9:g} GB of unpacked "
                "files. Remove large files that the agents do not need, such as videos."
            )

    def check_ratio(self, path: str, packed: int) -> None:
        """Raise `DownloadError` if the total is implausible for an archive of `packed` bytes."""
        if self.size > max(self.limits.ratio_floor, self.limits.ratio * packed):
            raise DownloadError(
                f"{path} expands to more than {self.limits.ratio} times its size, which is the "
                "limit. Check that it is a download of submissions."
            )


def too_many_entries(path: str, limits: DownloadLimits) -> DownloadError:
    return DownloadError(
        f"{path} exceeds the limit of {limits.entries:,} files and folders. Remove those that the "
        "agents do not need, such as virtual environments and .git folders."
    )
