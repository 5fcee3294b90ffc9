from django.urls import path

from tournament.web.deletion.views import delete_repeating
from tournament.web.release import views as release
from tournament.web.season import views as season
from tournament.web.statistics import views as statistics

from . import views

app_name = "series"
urlpatterns = [
    path("series/<int:pk>/", views.to_season, name="detail"),
    path("series/<int:pk>/season/", season.table, name="season"),
    path("series/<int:pk>/statistics/", statistics.of_league, name="statistics"),
    path("series/<int:pk>/season/<slug:day>/", season.future_run, name="run"),
    path("series/<int:pk>/season/<slug:day>/<int:team>/", season.cell, name="cell"),
    path("series/<int:pk>/settings/", views.settings, name="settings"),
    path("series/<int:pk>/edit/", views.edit, name="edit"),
    path("series/<int:pk>/release/", release.of_series, name="release"),
    path("series/<int:pk>/end/", views.end, name="end"),
    path("series/<int:pk>/delete/", delete_repeating, name="delete"),
    path("calendar.ics", views.calendar, name="calendar"),
]
