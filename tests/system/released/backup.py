"""Repair of a release's backup, whose runtime image was cut out to keep the archive small."""

from __future__ import annotations

import io
import tarfile
from pathlib import Path


def backup_without_image(folder: Path, image_at: int) -> Path:
    """Write a valid backup that has no image, and return its path.

    `image_at` is the offset of the missing content. Only the image's header, padding and checksum
    are removed, so every other member stays as the release wrote it.
    """
    data, header_at = (folder / "backup-without-image").read_bytes(), image_at - tarfile.BLOCKSIZE
    image = tarfile.TarInfo.frombuf(data[header_at:image_at], "ascii", "strict")
    rest = data[:header_at] + data[image_at + -image.size % tarfile.BLOCKSIZE :]
    with tarfile.open(fileobj=io.BytesIO(rest)) as archive:
        checksums = archive.getmember("SHA256SUMS")
    lines = rest[checksums.offset_data :][: checksums.size].splitlines(keepends=True)
    kept = b"".join(line for line in lines if image.name.encode() not in line)
    checksums.size = len(kept)
    end = bytes(-len(kept) % tarfile.BLOCKSIZE + 2 * tarfile.BLOCKSIZE)
    path = folder / "backup.tar"
    path.write_bytes(rest[: checksums.offset] + checksums.tobuf(tarfile.GNU_FORMAT) + kept + end)
    return path
