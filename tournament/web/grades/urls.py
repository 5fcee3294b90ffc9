from django.urls import path

from tournament.web.lti import grade_views as lti
from tournament.web.release import views as release

from . import (
    column_views,
    export_views,
    gradebook_views,
    grading_views,
    override_views,
    student_views,
    views,
)

app_name = "grades"
urlpatterns = [
    path("instructor/gradebook/", gradebook_views.index, name="gradebook"),
    path("instructor/gradebook/weights/", gradebook_views.edit_weights, name="weights"),
    path("instructor/gradebook/columns/new/", column_views.add, name="add_column"),
    path("gradings/<int:pk>/column/", column_views.edit, name="column"),
    path("instructor/gradebook/fill/", export_views.fill_total, name="fill_total"),
    path("instructor/gradebook/send/", lti.send, name="send"),
    path("instructor/gradebook/sent/", lti.sent, name="sent"),
    *(
        path(
            f"instructor/gradebook.{form}",
            export_views.download_gradebook,
            {"form": form},
            name=f"gradebook_{form}",
        )
        for form in ("csv", "xlsx")
    ),
    path("instructor/grades/new/", grading_views.new, name="new"),
    path("tournaments/<slug:slug>/grades/", grading_views.create, name="create"),
    path("series/<int:pk>/grades/", grading_views.create_for_series, name="create_for_series"),
    path("gradings/<int:pk>/", views.detail, name="detail"),
    path("gradings/<int:pk>/edit/", grading_views.edit, name="edit"),
    path("gradings/<int:pk>/publish/", release.of_grading, name="publish"),
    path("gradings/<int:pk>/students/<int:person>/", override_views.student, name="override"),
    path("gradings/<int:pk>/teams/<int:team>/", override_views.team, name="team_override"),
    path("gradings/<int:pk>/remove/", grading_views.remove, name="remove"),
    path("gradings/<int:pk>/fill/", export_views.fill, name="fill"),
    path("gradings/<int:pk>/send/", lti.send, name="send"),
    path("gradings/<int:pk>/sent/", lti.sent, name="sent"),
    path("gradings/<int:pk>/grades.csv", export_views.download_table, {"form": "csv"}, name="csv"),
    path(
        "gradings/<int:pk>/grades.xlsx", export_views.download_table, {"form": "xlsx"}, name="xlsx"
    ),
    path("my-team/grades/", student_views.own_grades, name="own"),
]
