"""URLs for BOINC clients. Each is either fixed by the protocol or sent to clients in replies.

All are under `/boinc/`. A client that is given the site's root URL requests some of them at the
root instead.
"""

from __future__ import annotations

from django.urls import path

from . import attach, files, scheduler

app_name = "boinc"

attach_urlpatterns = [
    path("get_project_config.php", attach.project_config, name="project_config"),
    path("lookup_account.php", attach.lookup_account, name="lookup_account"),
    path("create_account.php", attach.create_account, name="create_account"),
]
urlpatterns = [
    path("", attach.master_page, name="master"),
    *attach_urlpatterns,
    path("scheduler", scheduler.scheduler, name="scheduler"),
    path("file_upload_handler/<str:result>/<str:token>", files.upload, name="upload"),
    path("download/<str:name>", files.public_file, name="download"),
    path("download/<str:result>/<str:token>/<str:name>", files.private_file, name="private"),
]
