from django.urls import path

from . import confirmation_views, email_views

app_name = "dashboard"
# The dashboard itself has the URL name `agents:instructor`.
urlpatterns = [
    path("instructor/message/", email_views.write, name="email"),
    path("instructor/confirm/", confirmation_views.confirm, name="confirm"),
]
