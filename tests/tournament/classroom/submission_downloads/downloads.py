"""Builders of downloads for tests."""

import hashlib
import io
import tarfile
import zipfile
from functools import partial
from pathlib import Path

from pacman_engine.teams.upload.canonical_zip import parse_archive
from tournament.classroom.submission_downloads.reader import read_downloads

SAMPLES = Path(__file__).parents[3] / "data" / "submissions"
FRAMEWORK = {
    "capture.py": b"class GameState: pass\n",
    "game.py": b"class Agent: pass\n",
    "baselineTeam.py": b"def createTeam(a, b, c): return 'sample'\n",
}


def agent(mark="", head=""):
    return f"# {mark}\n{head}\ndef createTeam(first, second, red):\n    return []\n".encode()


def sha(data):
    return hashlib.sha256(data).hexdigest()


def inside(folder, files):
    return {f"{folder}/{name}": data for name, data in files.items()}


def zipped(files, method=zipfile.ZIP_DEFLATED):
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as archive:
        for name, data in files.items():
            archive.writestr(zipfile.ZipInfo(name), data, method)
    return buffer.getvalue()


def zipped_in(encoding, files):
    """Return a zip whose names are in a code page that it does not declare, as on Windows."""
    stored = [name.encode(encoding) for name in files]
    markers = [chr(ord("A") + at) * len(name) for at, name in enumerate(stored)]
    data = zipped(dict(zip(markers, files.values(), strict=True)))
    for marker, name in zip(markers, stored, strict=True):
        data = data.replace(marker.encode(), name)
    return data


def tarred(files, mode="w:gz"):
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode=mode) as archive:
        for name, data in files.items():
            info = tarfile.TarInfo(name)
            info.size = len(data)
            archive.addfile(info, io.BytesIO(data))
    return buffer.getvalue()


PACKERS = {".zip": zipped, ".tar": partial(tarred, mode="w"), ".tar.gz": tarred, ".tgz": tarred}


def packed(name, suffix, files):
    """Return the files in an archive of that name, or in a folder if there is no suffix."""
    return {name + suffix: PACKERS[suffix](files)} if suffix else inside(name, files)


def write(path, files):
    """Write the files as a zip, a tar or a folder, depending on the extension of `path`."""
    pack = {".zip": zipped, ".gz": tarred}.get(path.suffix)
    for target, data in ({"": pack(files)} if pack else files).items():
        (path / target).parent.mkdir(parents=True, exist_ok=True)
        (path / target).write_bytes(data)
    return path


class Result:
    """A download that was read, with each team's stored archive."""

    def __init__(self, *paths, **options):
        stored = {}
        self.download = read_downloads(
            paths, save=lambda data: stored.update({sha(data): data}), **options
        )
        self.teams = {team.name: team for team in self.download.teams}
        self.names = set(self.teams)
        self.skipped = [one.path.rpartition("/")[2] for one in self.download.skipped]
        self.reasons = [one.reason for one in self.download.skipped]
        self.warnings = self.download.warnings
        self.archives = {
            name: parse_archive(stored[team.sha256]) for name, team in self.teams.items()
        }

    def files(self, name):
        return self.archives[name].files

    def main(self, name):
        return self.files(name)[self.archives[name].main]
