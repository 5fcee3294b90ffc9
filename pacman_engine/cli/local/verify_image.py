"""The `image verify` command, which rebuilds the runtime image and compares its SHA-256."""

from __future__ import annotations

import argparse
import hashlib
import os
import re
import sys
from pathlib import Path

from pacman_engine import numpy_image
from pacman_engine.cli.errors import UsageError
from pacman_engine.cli.local.match_source import load_match
from pacman_engine.client.errors import ClientError
from pacman_engine.client.site_info import describe_with_upgrade
from pacman_engine.client.site_match import parse_reference
from pacman_engine.client.site_urls import parse_url, strip_pasted
from pacman_engine.match.text import escape_controls
from pacman_engine.runtime import ImageError, expected, recipe
from pacman_engine.runtime.pinned import is_sha256
from pymw_bridge.interpreter.build import rebuild

_SHA256 = re.compile("[0-9a-f]{12,64}")
"""A SHA-256, or as much of its beginning as the site's pages show."""
_FILE_NAME = re.compile(r"[^:]*\.(json|wasm)", re.IGNORECASE)


def run(options: argparse.Namespace) -> int:
    """Rebuild the runtime image. Return 0 if it matches the image of `options.target`, else 1."""
    source, named = _named_image(options.target, options.numpy)
    try:
        if options.numpy:
            built = rebuild(numpy_image.numpy_recipe(), _log, numpy_image.compiled_packages(_log))
        else:
            built = rebuild(recipe(), _log)
    except ImageError as error:
        raise UsageError(str(error)) from error
    if built.startswith(named):
        print(f"Verified: the image of {source} is the one that this source code builds.")
        print(f"  SHA-256 {built}")
        return 0
    print(f"The image of {source} differs from the one that this source code builds.")
    print(f"  named   {named}\n  rebuilt {built}\n{_advice(built, options)}")
    return 1


def _named_image(target: str | None, numpy: bool) -> tuple[str, str]:
    """Return a label and the image SHA-256 for `target`: a file, a SHA-256, a match or a site."""
    if target is None:
        if numpy:
            raise UsageError("No SHA-256 is recorded for the image with numpy. Give a target.")
        return "this version", expected.IMAGE
    if os.path.exists(target) or _FILE_NAME.fullmatch(target):
        return target, _image_file(Path(target)) or _image_of_match(target)
    text = strip_pasted(target)
    if _SHA256.fullmatch(text.lower()):
        return "that SHA-256", text.lower()
    try:
        is_match = parse_reference(text) is not None
    except ClientError:  # any other page of a site
        is_match = False
    return (text, _image_of_match(text)) if is_match else _image_of_site(text, numpy)


def _image_file(path: Path) -> str:
    """Return the file's SHA-256 if it is a WebAssembly file, and otherwise ""."""
    if not path.is_file():
        return ""
    with path.open("rb") as file:
        if file.read(4) != b"\0asm":
            return ""
        file.seek(0)
        return hashlib.file_digest(file, "sha256").hexdigest()


def _image_of_match(text: str) -> str:
    replay = load_match(text).replay
    if not (named := "evidence" in replay and replay["evidence"]["runtime"]["image"]):
        raise UsageError(f"{text} names no runtime image, because it was not played in one.")
    return str(named)


def _image_of_site(text: str, numpy: bool) -> tuple[str, str]:
    origin, site = describe_with_upgrade(parse_url(text).origin)
    source = escape_controls(f"{origin} (version {str(site.get('version'))[:20]})")
    if "image" not in site:
        raise UsageError(f"{source} is too old. Images are reproducible from version 0.7.0 on.")
    named = str(site.get("numpy_image" if numpy else "image"))
    if not is_sha256(named):
        raise UsageError(f"{source} has no runtime image{' with numpy' * numpy}.")
    return source, named


def _advice(built: str, options: argparse.Namespace) -> str:
    if options.numpy:
        return (
            "Both builds need the same version of this package, and the same minor version of "
            "Python, whose C headers numpy is compiled with."
        )
    if built != expected.IMAGE:
        return (
            f"This version should build {expected.IMAGE[:12]}, so your source code has been "
            "changed or this computer builds differently."
        )
    return (
        "Your build is the expected one. The other image is from another version or from changed "
        "source code, or it includes numpy (add --numpy)."
    )


def _log(message: str) -> None:
    print(message, file=sys.stderr, flush=True)
