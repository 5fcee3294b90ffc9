from django.urls import path

from . import email_views

app_name = "dashboard"
# The dashboard itself has the URL name `agents:instructor`.
urlpatterns = [path("instructor/message/", email_views.write, name="email")]
