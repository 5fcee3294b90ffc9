"""Redirects from a renamed team's earlier URLs, in pages and in the API.

A redirect from /teams/ben-marsh/ would tell anybody who the team is. It is therefore only for the
team's members, the staff and those who have the team's join link.
"""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils.cache import add_never_cache_headers
from django.utils.crypto import constant_time_compare
from django.utils.encoding import escape_uri_path

from tournament.domain.agents.models import Team
from tournament.domain.permissions import Resource, allowed

# On a site with several courses, an unknown team is looked for in a course that may be forbidden.
_NOT_FOUND = (403, 404)


def redirect_if_renamed(request: HttpRequest, response: HttpResponse) -> HttpResponse:
    """Return `response`, or a redirect if it failed because the URL has a team's earlier slug.

    This follows the view, because only the API's views know the user of a token.
    """
    if response.status_code in _NOT_FOUND and (url := _current_url(request)):
        response = HttpResponseRedirect(url, preserve_request=True)
        add_never_cache_headers(response)
    return response


def _current_url(request: HttpRequest) -> str:
    given = request.resolver_match.kwargs if request.resolver_match else {}
    is_team_url = request.path_info.removeprefix("/api/v1").startswith("/teams/")
    in_path = given.get("slug" if is_team_url else "team")
    slug = in_path or request.GET.get("team")
    if not (isinstance(slug, str) and slug.isascii() and slug.isprintable()):
        return ""
    found = Team.objects.filter(former_slugs__icontains=f'"{slug}"')
    team = next((one for one in found if slug in (one.former_slugs or ())), None)
    if team is None:
        return ""
    has_link = team.join_token and constant_time_compare(team.join_token, given.get("secret", ""))
    if not (has_link or allowed(request.user, Resource.LOGS, team)):
        return ""
    segments, query = request.path.split("/"), request.GET.copy()
    if not in_path:
        query["team"] = team.slug
    elif is_team_url:
        segments[segments.index(slug, segments.index("teams") + 1)] = team.slug
    else:
        segments[len(segments) - 1 - segments[::-1].index(slug)] = team.slug
    path = escape_uri_path("/".join(segments))
    return f"{path}?{query.urlencode()}" if query else path


def with_current_slug(url: str, slug: str) -> str | None:
    """Return `url` with a team's `slug` in place of its earlier ones, or None without the team."""
    team = Team.objects.filter(slug=slug).first()
    for former in (team.former_slugs or ()) if team else ():
        url = url.replace(f"/teams/{former}/", f"/teams/{slug}/")
    return url if team else None
