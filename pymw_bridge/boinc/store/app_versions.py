"""Store queries for published app versions and publicly downloadable files."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Sequence
from dataclasses import replace

from pymw_bridge.boinc.rows import AppVersion, InputFile
from pymw_bridge.boinc.store.tables import StoreMixin

__all__ = ["AppVersions"]


class AppVersions(StoreMixin, ABC):
    def app_versions(self, platforms: Sequence[str]) -> list[AppVersion]:
        """Return the non-deprecated versions in the order of `platforms`, then newest first."""
        newest_first = "deprecated = 0 AND platform IN () ORDER BY number DESC, id"
        found = self._tables.app_versions.find(newest_first, among=platforms)
        files = self._tables.app_files.grouped("app_version", [version.id for version in found])
        rank = {platform: at for at, platform in reversed(list(enumerate(platforms)))}
        # Some databases compare text case-insensitively.
        usable = [version for version in found if version.platform in rank]
        usable.sort(key=lambda version: rank[version.platform])
        return [replace(version, files=tuple(files.get(version.id, ()))) for version in usable]

    def add_app_version(self, version: AppVersion) -> AppVersion:
        """Publish a version. Raises ValueError if its app, number and platform already exist."""
        try:
            return replace(version, id=self._db.atomically(lambda: self._publish(version)))
        except self._db.integrity_error as error:
            raise ValueError(
                f"{version.app_name} {version.number} for {version.platform} already exists"
            ) from error

    def public_file(self, name: str) -> InputFile | None:
        """Return the publicly downloadable file with this physical name, or None.

        Public files are non-private input files and the files of all app versions, including
        deprecated versions.
        """
        inputs = self._tables.input_files.find("private = 0 AND name IN () LIMIT 1", among=[name])
        app_files = [
            InputFile(file.name, file.open_name, file.sha256, file.md5, file.nbytes)
            for file in self._tables.app_files.find("name IN () LIMIT 1", among=[name])
        ]
        return next((file for file in [*inputs, *app_files] if file.name == name), None)

    @abstractmethod
    def _publish(self, version: AppVersion) -> int:
        """Insert a new app version with its files, and return its ID."""
