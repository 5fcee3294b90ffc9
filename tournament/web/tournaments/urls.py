from __future__ import annotations

from django.urls import path, re_path

from tournament.web.deletion.views import delete_tournament
from tournament.web.live import views as live
from tournament.web.projector import views as projector
from tournament.web.release import views as release
from tournament.web.statistics import views as statistics
from tournament.web.tournaments.views import job as job_views
from tournament.web.tournaments.views import manage as manage_views
from tournament.web.tournaments.views import pages as views
from tournament.web.tournaments.views import participants, settings, teams
from tournament.web.tournaments.views import report as report_views

app_name = "tournaments"

_SLUG = "tournaments/<slug:slug>/"
_JOB = "tournaments/_job.html"  # the live-updating part of the job page

urlpatterns = [
    path("tournaments/", views.index, name="list"),
    path("tournaments/new/", settings.create, name="create"),
    path(_SLUG, views.detail, name="detail"),
    path(f"{_SLUG}live/", live.header, name="live"),
    path(f"{_SLUG}live/feed/", live.feed, name="feed"),
    path(f"{_SLUG}live/staff-feed/", live.staff_feed, name="staff_feed"),
    path(f"{_SLUG}live/standings/", live.table, {"name": "standings"}, name="live_standings"),
    path(f"{_SLUG}live/waits/", views.live_pending_checks, name="live_waits"),
    path(f"{_SLUG}live/cross-table/", live.table, {"name": "crosstable"}, name="live_crosstable"),
    path(f"{_SLUG}cross-table/", views.cross_table, name="crosstable"),
    path(f"{_SLUG}jobs/", views.jobs, name="jobs"),
    path(f"{_SLUG}statistics/", statistics.of_tournament, name="numbers"),
    path(f"{_SLUG}report.zip", report_views.report, name="report"),
    path(f"{_SLUG}projector/", projector.projector, name="projector"),
    path(f"{_SLUG}projector/reveal/", projector.report_progress, name="reveal"),
    path(f"{_SLUG}audit/", views.audit, name="audit"),
    path(f"{_SLUG}settings/", settings.settings, name="settings"),
    path(f"{_SLUG}results/", settings.set_visibility, name="results"),
    path(f"{_SLUG}release/", release.of_tournament, name="release"),
    path(f"{_SLUG}teams/", teams.of_tournament, name="teams"),
    path(f"{_SLUG}extensions/", teams.from_notification, name="extensions"),
    path(f"{_SLUG}edit/", settings.edit, name="edit"),
    path(f"{_SLUG}delete/", delete_tournament, name="delete"),
    re_path(
        r"^tournaments/(?P<slug>[-\w]+)/(?P<action>start|start-now|recall|pause|resume|cancel|publish|unpublish"
        r"|play-on-server|allow-volunteers)/$",
        manage_views.control,
        name="control",
    ),
    re_path(
        r"^tournaments/(?P<slug>[-\w]+)/(?P<table>standings|jobs|matches|people|bracket)\.(?P<form>csv|json|xlsx)$",
        views.export,
        name="export",
    ),
    path(f"{_SLUG}entries/<int:number>/out/", manage_views.remove_entry, name="take_out"),
    path(f"{_SLUG}entries/<int:number>/in/", manage_views.reinstate, name="reinstate"),
    path(f"{_SLUG}entries/<int:number>/restore/", manage_views.restore_entry, name="restore"),
    path(f"{_SLUG}entries/<int:number>/participants/", participants.edit, name="participants"),
    path("jobs/<int:pk>/", job_views.job, name="job"),
    path("jobs/<int:pk>/live/", job_views.job, {"template": _JOB}, name="live_job"),
    path("jobs/<int:pk>/film/", job_views.gif_fragment, name="film"),
    path("jobs/<int:pk>/requeue/", manage_views.requeue, name="requeue"),
    path("jobs/<int:pk>/drop/", manage_views.annul_job, name="drop"),
    path("jobs/<int:pk>/count/", manage_views.restore_job, name="count_again"),
]
