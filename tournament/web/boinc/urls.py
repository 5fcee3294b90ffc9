"""Addresses of BOINC clients. They are a fact of the protocol or of replies.

All are below /boinc/. Clients that are given the site's own address ask for some of them there.
"""

from __future__ import annotations

from django.urls import path

from . import attach, files, scheduler

app_name = "boinc"

before_attaching = [
    path("get_project_config.php", attach.project_config, name="project_config"),
    path("lookup_account.php", attach.lookup_account, name="lookup_account"),
    path("create_account.php", attach.create_account, name="create_account"),
]
urlpatterns = [
    path("", attach.master_page, name="master"),
    *before_attaching,
    path("scheduler", scheduler.scheduler, name="scheduler"),
    path("file_upload_handler/<str:result>/<str:token>", files.upload, name="upload"),
    path("download/<str:name>", files.public_file, name="download"),
    path("download/<str:result>/<str:token>/<str:name>", files.private_file, name="private"),
]
