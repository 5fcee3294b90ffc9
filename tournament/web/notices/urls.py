from django.urls import path

from . import email_views, views

app_name = "notices"
urlpatterns = [
    path("my-team/notices/", views.index, name="list"),
    path("my-team/notices/read/", views.mark_all_read, name="read"),
    path("unsubscribe/<str:token>/", email_views.unsubscribe, name="unsubscribe"),
    path("instructor/emails/", email_views.index, name="undelivered"),
    path("instructor/emails/send/", email_views.resend, name="send_again"),
    path("instructor/emails/dismiss/", email_views.dismiss, name="dismiss"),
]
