"""Listing a folder on disk as a tree, without following symbolic links."""

from __future__ import annotations

import os
import stat
from collections.abc import Collection
from functools import partial
from pathlib import Path
from typing import IO

from pacman_engine.teams.upload.junk import is_junk_folder
from pacman_engine.teams.upload.unzip import link_error
from tournament.classroom.submission_downloads.decoding import DownloadDecoder
from tournament.classroom.submission_downloads.limits import Usage
from tournament.classroom.submission_downloads.tree import (
    Entry,
    special_file_error,
    unreadable_error,
)

_SAFE_FLAGS = getattr(os, "O_NOFOLLOW", 0) | getattr(os, "O_NONBLOCK", 0)


def list_folder(
    folder: Path, excluded: Collection[Path], usage: Usage, max_file: int, decoder: DownloadDecoder
) -> Entry:
    """Return the tree under `folder`. All paths must be resolved.

    Files larger than `max_file` do not count towards the total size, because no team can use them.
    Raises `OSError` if `folder` itself is unreadable.
    """
    root = Entry(name_of(folder, decoder), own_decoder=decoder)
    depth = usage.limits.folder_depth
    ignored = {str(path) for path in excluded}
    waiting = [(str(folder), "")]
    while waiting:
        location, prefix = waiting.pop()
        try:
            items = _scan(location, root.path, usage)
        except OSError as error:
            if not prefix:
                raise
            root.add(prefix, Entry("", fault=unreadable_error(prefix[:-1], error)), depth)
            continue
        root.add(prefix, None, depth)
        names = {item.name for item in items}
        for item in (item for item in items if item.path not in ignored):
            path = prefix + decoder.path(os.fsencode(item.name))
            if not item.is_dir(follow_symlinks=False):
                file = _file(item, path)
                usage.add(root.path, size=file.size if file.size <= max_file else 0)
                root.add(path, file, depth)
            elif item.name == ".git" or path.count("/") >= depth:
                root.add(path, None, depth)
            elif not is_junk_folder(item.name, names):
                waiting.append((item.path, f"{path}/"))
    return root


def name_of(path: Path, decoder: DownloadDecoder) -> str:
    """Return the name of a path that the user gave. A team may be named after it."""
    name = decoder.path(os.fsencode(path.name))
    decoder.require(name)
    return name


def open_file(path: str | Path) -> IO[bytes]:
    """Open a file, but do not follow a symbolic link or block on a FIFO that took its place."""
    return open(path, "rb", opener=lambda name, flags: os.open(name, flags | _SAFE_FLAGS))


def _scan(location: str, download: str, usage: Usage) -> list[os.DirEntry[str]]:
    items = []
    with os.scandir(location) as scan:
        for item in scan:
            usage.add(download, entries=1)
            items.append(item)
    return items


def _file(item: os.DirEntry[str], path: str) -> Entry:
    try:
        status = item.stat(follow_symlinks=False)
    except OSError as error:
        return Entry("", fault=unreadable_error(path, error))
    if stat.S_ISLNK(status.st_mode):
        return Entry("", fault=link_error(path))
    if not stat.S_ISREG(status.st_mode):
        return Entry("", fault=special_file_error(path))
    return Entry("", size=status.st_size, open=partial(open_file, item.path))
