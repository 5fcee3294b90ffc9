"""The staff's export of a course's teams."""

from __future__ import annotations

from django.http import HttpRequest
from django.http.response import HttpResponseBase
from django.utils.cache import patch_cache_control
from django.views.decorators.http import require_safe

from tournament.core.files.downloads import download
from tournament.domain.permissions import Resource
from tournament.results.exports.tables import CONTENT_TYPES, write_course_people
from tournament.web.common.access import requires
from tournament.web.common.current_course import course_of


@requires(Resource.STAFF)
@require_safe
def export_teams(request: HttpRequest, form: str) -> HttpResponseBase:
    """Send the course's list of people and their teams as a CSV or XLSX file."""
    response = download(
        request,
        lambda: write_course_people(form, course_of(request)),
        name=f"teams.{form}",
        kind=CONTENT_TYPES[form],
    )
    patch_cache_control(response, no_store=True)
    return response
