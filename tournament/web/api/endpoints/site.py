"""Endpoints that describe the site and the token's user."""

from __future__ import annotations

from datetime import datetime

from django.http import HttpRequest
from django.urls import reverse
from ninja import Field, Router, Schema, Status

from pacman_engine import ENGINE_VERSION, numpy_image
from tournament import __version__
from tournament.core.sandbox_backends import current_image_or_none
from tournament.domain.accounts.models import TokenScope
from tournament.domain.accounts.tokens import revoke_token
from tournament.domain.permissions import Resource
from tournament.web.api.access import TOKENS_PATH, BearerToken, caller_of
from tournament.web.api.schemas import absolute_url
from tournament.web.common.access import SignedInRequest
from tournament.web.pages.student_package import PROJECT, WHEEL

router = Router(tags=["Site"])


class Site(Schema):
    software: str = Field(description=f"Always `{PROJECT}`.")
    version: str = Field(description="The version of the site and of its package for students.")
    engine_version: str
    url: str
    package_url: str = Field(description="The package for students, for `pip install`.")
    tokens_url: str = Field(description="The page on which users create tokens.")
    image: str | None = Field(description="The SHA-256 of the runtime image for new matches.")
    numpy_image: str | None = Field(description="The SHA-256 of the one with numpy, if it exists.")


class Token(Schema):
    name: str
    scopes: list[TokenScope]
    created_at: datetime
    expires_at: datetime


class Account(Schema):
    username: str
    display_name: str
    token: Token


@router.get("/", auth=BearerToken(Resource.IMAGE), response=Site)
def get_site(request: HttpRequest) -> Site:
    """Return the site's URL, version and runtime images."""
    plain, with_numpy = current_image_or_none(numpy=False), numpy_image.find()
    return Site(
        software=PROJECT,
        version=__version__,
        engine_version=str(ENGINE_VERSION),
        url=absolute_url(""),
        package_url=absolute_url(reverse("kit", args=[WHEEL])),
        tokens_url=absolute_url(TOKENS_PATH),
        image=plain.sha256 if plain and plain != with_numpy else None,
        numpy_image=with_numpy.sha256 if with_numpy else None,
    )


@router.get("/me", auth=BearerToken(Resource.ACCOUNT), response=Account)
def get_account(request: SignedInRequest) -> Account:
    """Return the token's user, and the token's scopes and expiry date."""
    token = Token.from_orm(caller_of(request).token)
    return Account(username=request.user.username, display_name=str(request.user), token=token)


@router.delete("/me/token", auth=BearerToken(Resource.ACCOUNT), response={204: None})
def revoke_own_token(request: SignedInRequest) -> Status[None]:
    """Revoke the token that this request is sent with. The user's other tokens keep working."""
    if token := caller_of(request).token:
        revoke_token(token)
    return Status(204, None)
