"""Published programs, and which files anybody may have."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Sequence
from dataclasses import replace

from pymw_bridge.boinc.rows import AppVersion, InputFile
from pymw_bridge.boinc.store.tables import Part

__all__ = ["AppVersions"]


class AppVersions(Part, ABC):
    """See `Store`."""

    def app_versions(self, platforms: Sequence[str]) -> list[AppVersion]:
        """Usable versions for these platforms: platforms in the given order, newest first."""
        newest_first = "deprecated = 0 AND platform IN () ORDER BY number DESC, id"
        found = self._tables.app_versions.find(newest_first, among=platforms)
        files = self._tables.app_files.grouped("app_version", [version.id for version in found])
        place = {platform: at for at, platform in reversed(list(enumerate(platforms)))}
        # Some databases take texts for equal that differ in case.
        usable = [version for version in found if version.platform in place]
        usable.sort(key=lambda version: place[version.platform])
        return [replace(version, files=tuple(files.get(version.id, ()))) for version in usable]

    def add_app_version(self, version: AppVersion) -> AppVersion:
        """Publish a version; ValueError if its app, number and platform exist already."""
        try:
            return replace(version, id=self._db.atomically(lambda: self._publish(version)))
        except self._db.taken as error:
            raise ValueError(
                f"{version.app_name} {version.number} for {version.platform} already exists"
            ) from error

    def public_file(self, name: str) -> InputFile | None:
        """A file that anybody may download, by its physical name: an input file that is not
        private, or a file of an app version (deprecated ones too)."""
        inputs = self._tables.input_files.find("private = 0 AND name IN () LIMIT 1", among=[name])
        programs = [
            InputFile(file.name, file.open_name, file.sha256, file.md5, file.nbytes)
            for file in self._tables.app_files.find("name IN () LIMIT 1", among=[name])
        ]
        return next((file for file in [*inputs, *programs] if file.name == name), None)

    @abstractmethod
    def _publish(self, version: AppVersion) -> int:
        """Store a new version with its files; returns its number."""
