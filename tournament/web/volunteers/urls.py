from __future__ import annotations

from django.urls import path, re_path

from .views import hosts, staff, volunteer

app_name = "volunteers"
_STAFF = "instructor/volunteers/"

urlpatterns = [
    path("volunteer/", volunteer.start, name="start"),
    path("volunteer/approval/", volunteer.approval, name="live_approval"),
    path("volunteer/tab/", volunteer.attach_tab, name="attach_tab"),
    path("volunteer/keys/", volunteer.add_device, name="add_device"),
    path("volunteer/keys/<int:pk>/revoke/", volunteer.revoke_device, name="revoke_device"),
    path("volunteer/password/", volunteer.new_password, name="new_password"),
    path("volunteer/name/", volunteer.set_name_visibility, name="show_name"),
    path("volunteer/everybody/", volunteer.ranking, name="everybody"),
    path("volunteer/hosts/", hosts.hosts, name="hosts"),
    path("volunteer/hosts/live/", hosts.live_hosts, name="live_hosts"),
    path("volunteer/hosts/<int:pk>/", hosts.host, name="host"),
    path("volunteer/hosts/<int:pk>/live/", hosts.live_host, name="live_host"),
    re_path(
        r"^volunteer/hosts/(?P<pk>\d+)/(?P<action>trust|untrust|restore)/$",
        staff.change_trust,
        name="judge",
    ),
    path("volunteer/hosts/<int:pk>/distrust/", staff.distrust, name="distrust"),
    path(_STAFF, staff.people, name="people"),
    path(f"{_STAFF}hosts/", staff.hosts, name="all_hosts"),
    path(f"{_STAFF}queue/", staff.queue, name="queue"),
    path(f"{_STAFF}results/", staff.results, name="results"),
    path(f"{_STAFF}log/", staff.log, name="log"),
    path(f"{_STAFF}students/", staff.choose_for_students, name="students"),
    path(f"{_STAFF}people/admit/", staff.admit_all, name="admit_all"),
    path(f"{_STAFF}people/<int:pk>/admit/", staff.admit, name="admit"),
    path(f"{_STAFF}people/<int:pk>/dismiss/", staff.revoke_admission, name="dismiss"),
    re_path(
        rf"^{_STAFF}workunits/(?P<pk>\d+)/(?P<action>abort|reissue)/$",
        staff.workunit,
        name="workunit",
    ),
]
