"""Packing a team for upload, with the same rules as the site's upload page."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from pacman_engine.client import token_format
from pacman_engine.client.errors import ClientError
from pacman_engine.teams.upload.archive import TeamArchive, find_team
from pacman_engine.teams.upload.errors import quote_name
from pacman_engine.teams.upload.sizes import format_size


@dataclass(frozen=True)
class Package:
    """A team's files, and the folder or file that they were read from."""

    path: Path
    archive: TeamArchive

    def upload(self, max_bytes: int) -> tuple[str, bytes]:
        """Return the name and content of the file to upload for this team.

        A zip file is packed again, so that its skipped files stay on this computer. The original
        zip is sent only if the repacked, uncompressed zip exceeds `max_bytes`.
        """
        content = self.archive.to_zip()
        fits = self.path.is_file() and self.path.stat().st_size <= max_bytes
        if fits and (self.path.suffix == ".py" or len(content) > max_bytes):
            return self.path.name, self.path.read_bytes()
        if len(content) <= max_bytes:
            name = self.path.resolve().name if self.path.is_dir() else self.path.stem
            return f"{name or 'team'}.zip", content
        files = self.archive.files
        largest = max(files, key=lambda name: len(files[name]))
        raise ClientError(
            f"Your files are larger than the site's limit of {format_size(max_bytes)}. Remove "
            f"those that your agents do not need. The largest is {quote_name(largest)}.",
            "too-large",
        )


def pack(team: str, main: str) -> Package:
    """Read the team in a folder or file. Raise ArchiveError or ClientError if it cannot be sent.

    Built-in teams' names are rejected, so that a missing folder never submits a built-in team.
    """
    path = Path(team)
    if not team or not path.exists():
        raise ClientError(
            f"Cannot find {quote_name(team)}. Give the path of your team's folder, .zip file or "
            ".py file.",
            "team-not-found",
        )
    archive = find_team(str(path), main)
    for name, content in archive.files.items():
        if _contains_token(content):
            raise ClientError(
                f"{quote_name(name)} contains an access token, which anyone who gets your code "
                "could use. Remove the token from your team's files, then submit again.",
                "token-in-files",
            )
    return Package(path, archive)


def _contains_token(content: bytes) -> bool:
    text = content.replace(b"\0", b"").decode("latin-1")  # PowerShell writes files in UTF-16
    return any(map(token_format.is_well_formed, token_format.PATTERN.findall(text)))
