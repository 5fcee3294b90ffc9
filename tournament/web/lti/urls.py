from __future__ import annotations

from django.urls import path

from . import account_views, course_views, endpoints

app_name = "lti"
urlpatterns = [
    path("login/", endpoints.login, name="login"),
    path("launch/", endpoints.launch, name="launch"),
    path("finish/", endpoints.finish, name="finish"),
    path("keys/", endpoints.keys, name="keys"),
    path("register/", endpoints.register, name="register"),
    path("account/", account_views.enter, name="enter"),
    path("account/link/", account_views.link, name="link"),
    path("connect/", course_views.connect, name="connect"),
]
