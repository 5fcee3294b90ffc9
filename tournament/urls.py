"""Root URL configuration. Each package in `web` contributes its URLs under its own namespace."""

from __future__ import annotations

from django.urls import URLPattern, URLResolver, include, path

from tournament.web.boinc.urls import attach_urlpatterns
from tournament.web.common import outage_responses
from tournament.web.courses.urls import course_urlpatterns
from tournament.web.guide import views as guide
from tournament.web.live import views as live
from tournament.web.pages import errors, home, proxy_check, runtime_images, student_package

SITE_URLS: list[URLPattern | URLResolver] = [
    path("guide/", guide.index, name="guide"),
    path("guide/", include("tournament.web.guide.urls")),
    path("", include("tournament.web.api_reference.urls")),
    path("get-started/", student_package.get_started, name="get_started"),
    path("kit/<str:name>", student_package.download, name="kit"),
    path("runtime/", runtime_images.runtime, name="runtime"),
    path("images/<str:sha256>.wasm", runtime_images.download, name="image"),
    path("favicon.ico", home.favicon, name="favicon"),
    path(proxy_check.PATH, proxy_check.describe_request, name="arrival"),
    path("", include("tournament.web.accounts.urls")),
    path("", include("tournament.web.courses.urls")),
    path("", include("tournament.web.sso.urls")),
    path("lti/", include("tournament.web.lti.urls")),
    path("boinc/", include("tournament.web.boinc.urls")),
    path("", include((attach_urlpatterns, "boinc_at_the_top"))),
]
COURSE_URLS: list[URLPattern | URLResolver] = [
    path("", home.home, name="home"),
    path("live-strip/", live.strip, name="live_strip"),
    path("", include((course_urlpatterns, "course"))),
    path("", include("tournament.web.agents.urls")),
    path("", include("tournament.web.tournaments.urls")),
    path("", include("tournament.web.series.urls")),
    path("", include("tournament.web.extensions.urls")),
    path("", include("tournament.web.notices.urls")),
    path("", include("tournament.web.announcements.urls")),
    path("", include("tournament.web.dashboard.urls")),
    path("", include("tournament.web.disputes.urls")),
    path("", include("tournament.web.grades.urls")),
    path("", include("tournament.web.rosters.urls")),
    path("", include("tournament.web.submission_import.urls")),
    path("", include("tournament.web.similarity.urls")),
    path("", include("tournament.web.layouts.urls")),
    path("", include("tournament.web.games.urls")),
    path("", include("tournament.web.standings.urls")),
    path("", include("tournament.web.practice.urls")),
    path("", include("tournament.web.replays.urls")),
    path("", include("tournament.web.play.urls")),
    path("", include("tournament.web.library.urls")),
    path("", include("tournament.web.volunteers.urls")),
]
"""URL patterns that belong to a course. They are also served under `/courses/SLUG/`."""

urlpatterns = SITE_URLS + COURSE_URLS
handler400 = errors.bad_request
handler500 = outage_responses.server_error
