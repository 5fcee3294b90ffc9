"""Functions that ask a site for its software, URL and version."""

from __future__ import annotations

import re
from importlib import metadata
from typing import Any
from urllib.parse import urlsplit

from pacman_engine import ENGINE_VERSION
from pacman_engine.client.connection import Connection, require_secure
from pacman_engine.client.errors import ApiError, ClientError, NetworkError, Redirected
from pacman_engine.client.responses import incompatible, not_the_api
from pacman_engine.client.shell import command, python_command
from pacman_engine.client.site_urls import is_local, is_same_site, is_secure, parse_url

SOFTWARE = "pacman-tournament"
_SAFE_IN_SHELL = re.compile(r"[-\w.:/\[\]]+", re.ASCII)
Site = dict[str, Any]


def describe_site(connection: Connection) -> Site:
    """Return the site's description. Raise ClientError if it runs other software."""
    try:
        site: Site | None = connection.get("/")
    except ApiError as error:
        if error.problem and error.status in (404, 410):
            raise incompatible("it no longer offers this version of the API") from error
        raise
    if not site or site.get("software") != SOFTWARE:
        raise not_the_api(connection.site_url)
    return site


def discover_site(typed: str) -> Site:
    """Return the description of the site at the origin `typed`, without sending a token.

    The description's `url` is the origin to which the site's tokens may be sent. It differs from
    `typed` only by using HTTPS, or another name for this computer. If the site is anywhere else,
    raise ClientError with its URL, because only the user can decide to trust that URL.
    """
    origin, site = describe_with_upgrade(typed)
    own = parse_url(str(site["url"])).origin
    if is_local(own) and not is_local(origin):
        raise ClientError(
            f"The site at {origin} is set up with the URL {own}, so its tokens do not work from "
            "other computers. Ask your instructor to correct the setting SITE_URL.",
            "site-misconfigured",
        )
    require_secure(own)
    if not is_same_site(own, origin) and not _is_upgrade(origin, own):
        raise ClientError(
            f"The site's own URL is {own}, and its tokens work only there. Run `{command()} "
            f"login {own}`, or set PACMAN_SITE to that URL.",
            "site-alias",
        )
    return {**site, "url": own}


def describe_with_upgrade(origin: str) -> tuple[str, Site]:
    """Describe the site, switching from HTTP to HTTPS on the same host if necessary."""
    try:
        return origin, describe_site(Connection(origin))
    except Redirected as redirect:
        secure = parse_url(redirect.location).origin
        if not _is_upgrade(origin, secure):
            raise
    except NetworkError:
        if is_secure(origin):
            raise
        secure = origin.replace("http", "https", 1)
    return secure, describe_site(Connection(secure))


def _is_upgrade(origin: str, target: str) -> bool:
    old, new = urlsplit(origin), urlsplit(target)
    return (old.scheme, new.scheme) == ("http", "https") and old.hostname == new.hostname


def upgrade_advice(site: Site, site_url: str) -> str:
    """Return how to install the site's version of this package, or "" if it is installed."""
    try:
        installed = metadata.version(SOFTWARE)
    except metadata.PackageNotFoundError:
        installed = None
    version, package = site.get("version"), str(site.get("package_url"))
    if site.get("engine_version") == ENGINE_VERSION and installed in (None, version):
        return ""
    how = (
        f"run: {python_command('-m', 'pip', 'install', package)}"
        if _SAFE_IN_SHELL.fullmatch(package) and is_same_site(package, site_url)
        else "see its Get started page."
    )
    return (
        f"The site runs version {version} (engine {site.get('engine_version')}), but you have "
        f"{installed or 'another one'} (engine {ENGINE_VERSION}). To install the site's version, "
        f"{how}"
    )
