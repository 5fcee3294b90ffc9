"""Static files, compressed and served under a URL prefix that changes with their content.

One prefix for all files, rather than a digest in each name, keeps the relative URLs of JavaScript
modules and Web Workers working. Without `with_static_files`, as with `DEBUG=1`, files are served
from their source folders under `/static/`.
"""

from __future__ import annotations

import fcntl
import gzip
import hashlib
import logging
import posixpath
import re
import shutil
import zlib
from collections.abc import Iterable
from functools import lru_cache
from pathlib import Path
from typing import Any
from wsgiref.headers import Headers

from django.conf import settings
from django.contrib.staticfiles import finders
from django.contrib.staticfiles.storage import StaticFilesStorage
from whitenoise import WhiteNoise
from whitenoise.compress import Compressor

from pacman_engine.match.playback.html_export import bundle_modules
from tournament.core.database.request_scope import Application
from tournament.core.http.csp import add_policy

log = logging.getLogger(__name__)

SHEET, SCRIPT = "css/site.css", "js/site.js"
"""The files that every page loads. Their published copies contain the files that they import."""
_YEAR = 365 * 86_400
_UNUSED = ["*.map", "redoc.*"]  # 6 MB of django-ninja's files
_VERSIONED = re.compile(r"^/static/[0-9a-f]{12}/")
_CSS_IMPORT = re.compile(r'^@import "(.+)";$', re.MULTILINE)
_COMMENT_LINE = re.compile(r"^ *//.*\n", re.MULTILINE)
_CSS_FILE = re.compile(r"url\((?=[\w-]+\.\w+\))")

_published: Path | None = None


def with_static_files(application: Application) -> Application:
    """Wrap a WSGI application to serve static files without Django, at two thirds of the cost.

    A URL with an earlier version's prefix gets the current file, which browsers cache only briefly.
    """
    global _published

    def without_version(environ: dict[str, Any], start_response: Any) -> Iterable[bytes]:
        environ["PATH_INFO"] = _VERSIONED.sub("/static/", environ.get("PATH_INFO", ""))
        return application(environ, start_response)

    _published = _publish()
    if _published is None:
        return without_version
    server: Application = WhiteNoise(
        without_version,
        root=_published,
        prefix=f"/static/{_published.name}/",
        allow_all_origins=False,
        add_headers_function=_add_headers,
    )
    return server


def _add_headers(headers: Headers, path: str, url: str) -> None:
    headers["Cache-Control"] = f"max-age={_YEAR}, public, immutable"
    headers["X-Content-Type-Options"] = "nosniff"
    add_policy(headers, path, url)


def _publish() -> Path | None:
    """Write the files to `VAR_DIR/static` if needed, and return their folder, or None on error."""
    files, digest = contents(), hashlib.sha256()
    for name, content in sorted(files.items()):
        digest.update(b"%b %d %b" % (name.encode(), len(content), content))
    folder = Path(settings.VAR, "static", digest.hexdigest()[:12])
    try:
        folder.parent.mkdir(exist_ok=True)
        with folder.with_name("lock").open("a") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not _has_all(files, folder):
                _write(files, folder)
    except OSError as error:
        log.warning("Pages will load slowly, because %s cannot be written: %s", folder, error)
        return None
    return folder


class VersionedStorage(StaticFilesStorage):
    def url(self, name: str | None) -> str:
        return self._url(name, _published)

    @lru_cache(maxsize=256)  # noqa: B019 - there is one storage, and a page asks it twenty times
    def _url(self, name: str | None, folder: Path | None) -> str:
        return super().url(f"{folder.name}/{name}" if folder else name)


def contents() -> dict[str, bytes]:
    paths: dict[str, Path] = {}
    for finder in finders.get_finders():
        for name, storage in finder.list(_UNUSED):
            prefix = getattr(storage, "prefix", None) or ""
            paths.setdefault(posixpath.join(prefix, name), Path(storage.path(name)))
    files = {name: path.read_bytes() for name, path in paths.items()}
    script = _COMMENT_LINE.sub("", bundle_modules(paths[SCRIPT]))
    bundles = {SHEET: _with_imports(paths[SHEET]), SCRIPT: script}
    return files | {name: text.encode() for name, text in bundles.items()}


def _with_imports(sheet: Path) -> str:
    def imported(found: re.Match[str]) -> str:
        rules = (sheet.parent / found[1]).read_text("utf-8")
        return _CSS_FILE.sub(f"url({posixpath.dirname(found[1]) or '.'}/", rules)

    return _CSS_IMPORT.sub(imported, sheet.read_text("utf-8"))


def _has_all(files: dict[str, bytes], folder: Path) -> bool:
    """Return True if `folder` holds all `files` intact. Browsers would cache a damaged file."""
    try:
        return all(
            (folder / name).read_bytes() == content
            and (not packed.exists() or gzip.decompress(packed.read_bytes()) == content)
            for name, content in files.items()
            for packed in [folder / f"{name}.gz"]
        )
    except OSError, EOFError, zlib.error:
        return False


def _write(files: dict[str, bytes], folder: Path) -> None:
    """Write `files` to `folder`, and delete the folders of all other versions."""
    for other in folder.parent.glob("*/"):
        shutil.rmtree(other)
    compressor = Compressor(use_brotli=False, quiet=True)
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)
        if compressor.should_compress(name):
            compressor.compress(str(folder / name))
