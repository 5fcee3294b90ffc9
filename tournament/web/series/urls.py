from django.urls import path

from tournament.web.release import views as release

from . import views

app_name = "series"
urlpatterns = [
    path("series/new/", views.edit, name="create"),
    path("series/<int:pk>/", views.detail, name="detail"),
    path("series/<int:pk>/edit/", views.edit, name="edit"),
    path("series/<int:pk>/release/", release.of_series, name="release"),
    path("series/<int:pk>/end/", views.end, name="end"),
    path("calendar.ics", views.calendar, name="calendar"),
]
