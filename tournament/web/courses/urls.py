from __future__ import annotations

from django.urls import path
from django.views.generic import RedirectView

from tournament.web.deletion.views import delete_course
from tournament.web.lti.course_views import disconnect

from .views import (
    courses,
    join_link,
    joining,
    merging,
    participation,
    people,
    person,
    rules,
    student_view,
)

app_name = "courses"
urlpatterns = [
    path("courses/", courses.index, name="list"),
    path("courses/<slug:slug>", RedirectView.as_view(url="/courses/%(slug)s/")),
    path("new-course/", courses.create, name="create"),
    path("view-as-student/", student_view.start, name="student_view"),
    path("view-as-student/end/", student_view.end, name="end_student_view"),
    path("join/", joining.resend_invitation, name="send_again"),
    path("join/course/<slug:token>/", join_link.open_link, name="join_course"),
    path("join/<slug:token>/", joining.open_invitation, name="join"),
]
course_urlpatterns = [
    path("my-team/enrol/", joining.enrol, name="enrol"),
    path("instructor/course/", courses.settings, name="settings"),
    path("instructor/course/access/", courses.confirm_name_and_access, name="name_and_access"),
    path("instructor/course/link/", join_link.reset, name="reset_link"),
    path("rules/", rules.show, name="rules"),
    path("instructor/course/rules/", rules.edit, name="edit_rules"),
    path("instructor/course/archive/", courses.archive, name="archive"),
    path("instructor/course/disconnect/", disconnect, name="disconnect"),
    path("instructor/course/delete/", delete_course, name="delete_course"),
    path("instructor/people/invitations.csv", people.invitation_links, name="invitation_links"),
    path("instructor/people/remind/", people.remind, name="remind"),
    path("people/<int:pk>/", person.show, name="person"),
    path("people/<int:pk>/remind/", people.remind, name="remind"),
    path("people/<int:pk>/team/", people.change_team, name="move"),
    path("people/<int:pk>/participation/", participation.correct, name="participation"),
    path("people/<int:pk>/role/", people.change_role, name="role"),
    path("people/<int:pk>/account/", merging.link_account, name="give_place"),
    path("people/<int:pk>/merge/", merging.find_duplicate, name="find_duplicate"),
    path("people/<int:pk>/merge/<int:other>/", merging.merge, name="merge"),
    path("people/<int:pk>/remove/", people.remove, name="remove"),
    path("people/<int:pk>/delete/", people.delete, name="delete"),
]
