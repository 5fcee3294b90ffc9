from __future__ import annotations

from django.urls import path

from tournament.web.privacy import views as privacy
from tournament.web.sso.views import connect, existing_account
from tournament.web.tokens import views as tokens

from . import confirmation_views, reset_views, views

app_name = "accounts"
urlpatterns = [
    path("accounts/", views.account, name="account"),
    path("accounts/sign-up/", views.sign_up, name="sign_up"),
    path("accounts/sign-up/sent/", confirmation_views.sign_up_sent, name="sign_up_sent"),
    path("accounts/sign-in/", views.SignIn.as_view(), name="sign_in"),
    path("accounts/sign-out/", views.SignOut.as_view(), name="sign_out"),
    path("accounts/name/", views.change_name, name="change_name"),
    path("accounts/email/", views.change_email, name="change_email"),
    path("accounts/email/send/", confirmation_views.send_confirmation, name="send_confirmation"),
    path("accounts/confirm/<token>/", confirmation_views.confirm_email, name="confirm_email"),
    path("accounts/password/", views.change_password, name="change_password"),
    path("accounts/connect/", connect, name="connect"),
    path("accounts/existing/", existing_account, name="existing"),
    path("accounts/tokens/", tokens.token_list, name="tokens"),
    path("accounts/tokens/revoke/", tokens.revoke_token, name="revoke_token"),
    path("accounts/data.zip", privacy.download_data, name="data"),
    path("accounts/delete/", privacy.delete_account, name="delete"),
    path("accounts/reset/", reset_views.Reset.as_view(), name="reset"),
    path("accounts/reset/sent/", reset_views.ResetSent.as_view(), name="reset_sent"),
    path(
        "accounts/reset/<uidb64>/<token>/",
        reset_views.ResetConfirm.as_view(),
        name="password_reset_confirm",
    ),
]
