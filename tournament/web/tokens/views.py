"""Views that list, create and revoke the user's personal access tokens."""

from __future__ import annotations

import shlex

from django.conf import settings
from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_http_methods, require_POST

from tournament.core.errors import Refusal
from tournament.domain.accounts import tokens
from tournament.domain.accounts.models import AccessToken
from tournament.domain.permissions import Resource
from tournament.web.common.access import SignedInRequest, requires

from .forms import TokenForm

SIGN_IN_REASON = "Sign in to create a token for the command line or the API."


@requires(Resource.ACCOUNT, SIGN_IN_REASON)
@require_http_methods(["GET", "HEAD", "POST"])
@never_cache
def token_list(request: SignedInRequest) -> HttpResponse:
    """List the user's tokens and create new ones.

    A new token is shown in the response to the POST itself, because a redirect would have to store
    the token somewhere. If the browser repeats the POST, the token's name is already taken.
    """
    form = TokenForm(request.user, request.POST if request.method == "POST" else None, request.GET)
    if form.is_valid():
        try:
            token, text = tokens.issue_token(
                user=request.user,
                name=form.cleaned_data["name"],
                scopes=form.scopes,
                expires_at=form.expires_at,
            )
        except Refusal as refusal:
            form.add_error("name" if isinstance(refusal, tokens.NameTaken) else None, str(refusal))
        else:
            return _new_token_page(request, token, text)
    listed = sorted(request.user.access_tokens.all(), key=lambda token: token.is_expired)
    context = {
        "form": form,
        "tokens": listed,
        "count": sum(not token.is_expired for token in listed),
        "max_tokens": tokens.MAX_TOKENS,
    }
    return render(request, "tokens/list.html", context, status=422 if form.errors else 200)


def _new_token_page(request: SignedInRequest, token: AccessToken, text: str) -> HttpResponse:
    context = {
        "token": token,
        "text": text,
        "login_command": shlex.join(["pacman-engine", "login", settings.SITE_URL]),
    }
    return render(request, "tokens/created.html", context)


@requires(Resource.ACCOUNT, SIGN_IN_REASON)
@require_POST
def revoke_token(request: SignedInRequest) -> HttpResponse:
    own = {str(token.pk): token for token in request.user.access_tokens.all()}
    if token := own.get(request.POST.get("id", "")):
        tokens.revoke_token(token)
        verb = "Deleted" if token.is_expired else "Revoked"
        messages.success(request, f"{verb} the token “{token}”.")
    else:
        messages.warning(request, "This token no longer exists.")
    return redirect("accounts:tokens")
