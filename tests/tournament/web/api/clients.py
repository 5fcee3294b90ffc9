"""Helpers for tests that call the REST API."""

from datetime import timedelta

from django.test import Client
from django.utils import timezone

from tournament.domain.accounts.models import TokenScope
from tournament.domain.accounts.tokens import create_token
from tournament.web.api.problems import CONTENT_TYPE

API = "/api/v1"


def token_for(user, *scopes):
    """Return the text of a new token with the given scopes, or with all scopes.

    The token counts as just used, so that its first request makes no more queries than later ones.
    """
    expires_at = timezone.now() + timedelta(days=90)
    scopes = scopes or TokenScope.values
    token, text = create_token(user=user, name="Test", scopes=scopes, expires_at=expires_at)
    user.access_tokens.filter(pk=token.pk).update(last_used_at=timezone.now())
    return text


def api_client(user, *scopes):
    """Return a test client that sends a new token of the user."""
    return Client(headers={"Authorization": f"Bearer {token_for(user, *scopes)}"})


def problem_of(response):
    """Check that the response has the API's error format, and return its status and code."""
    assert response["Content-Type"] == CONTENT_TYPE, response.content
    body = response.json()
    assert body["status"] == response.status_code
    assert body["detail"]
    return response.status_code, body["code"]
