"""A sample path for every URL pattern of the site, and a way to read the responses as text."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from io import BytesIO
from itertools import product
from typing import Any
from zipfile import ZipFile, is_zipfile

from django.db import transaction
from django.test import Client
from django.urls import URLResolver, resolve
from django.utils.regex_helper import normalize


def sample_paths(patterns: list[Any], samples: Mapping[str, Any]) -> list[str]:
    """Return a path for each pattern, and for each alternative such as `csv|xlsx` in a pattern.

    `samples` has the values of the URL parameters. A key is the parameter's name, "SEGMENT/name"
    for a value that applies only after that path segment, or "SEGMENT/name/NEXT" for one that
    applies only between two segments. Fail if a parameter has no sample.
    """
    paths = []
    for regex in _regexes(patterns):
        [(template, names)] = normalize(regex)
        choices = [_values(regex, template, name, samples) for name in names]
        paths += ["/" + template % dict(zip(names, one, strict=True)) for one in product(*choices)]
    for path in paths:
        resolve(path)
    return list(dict.fromkeys(paths))


def _regexes(patterns: list[Any], prefix: str = "") -> Iterator[str]:
    for one in patterns:
        regex = prefix + one.pattern.regex.pattern.removeprefix("^")
        yield from _regexes(one.url_patterns, regex) if isinstance(one, URLResolver) else [regex]


def _values(regex: str, template: str, name: str, samples: Mapping[str, Any]) -> list[Any]:
    if listed := re.search(rf"\(\?P<{name}>([\w|-]+)\)", regex):
        return listed[1].split("|")
    before, _, after = template.partition(f"%({name})s")
    segment, following = before.rstrip("/").rpartition("/")[2], after.strip("/").partition("/")[0]
    keys = (f"{segment}/{name}/{following}", f"{segment}/{name}", name)
    key = next((key for key in keys if key in samples), None)
    assert key, f"Add a sample for {segment}/{name}, which /{template} needs."
    return [samples[key]]


def fetch(client: Client, path: str, method: str = "get", data: Any = None) -> tuple[Any, str]:
    """Request `path` and roll back. Return the response, and its headers and content as text.

    The text includes the files inside an archive or a workbook.
    """
    with transaction.atomic():
        response = getattr(client, method)(path, data)
        content = response.getvalue()
        transaction.set_rollback(True)
    if is_zipfile(BytesIO(content)):
        with ZipFile(BytesIO(content)) as archive:
            content = b"".join(name.encode() + archive.read(name) for name in archive.namelist())
    return response, f"{dict(response.headers)} {content.decode(errors='replace')}"
