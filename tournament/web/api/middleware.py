"""Middleware that routes requests under `/api/` to the REST API.

The API has its own URLconf. Only a web process that receives an API request therefore imports
django-ninja and builds the schemas, and commands and workers start without them.
"""

from __future__ import annotations

from collections.abc import Callable

from django.http import HttpRequest
from django.http.response import HttpResponseBase
from django.utils.cache import patch_vary_headers

from .problems import CONTENT_TYPE, as_problem

ROOT = "/api/v1/"
URLCONF = "tournament.web.api.urls"
_PAGES = {"/api", f"{ROOT}docs"}  # HTML pages, which the site's own URLconf serves


class ApiMiddleware:
    def __init__(self, get_response: Callable[[HttpRequest], HttpResponseBase]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        path = request.path_info.removesuffix("/")
        if not path.startswith("/api/") or path in _PAGES:
            return self.get_response(request)
        request.path_info = ROOT if f"{path}/" == ROOT else path
        vars(request)["urlconf"] = URLCONF
        request.COOKIES = {}  # The API has no CSRF check, so it must never accept a session.
        method = request.method
        request.method = "GET" if method == "HEAD" else method  # django-ninja would reject HEAD
        response = self.get_response(request)
        request.method = method
        if response.status_code >= 400 and response.get("Content-Type") != CONTENT_TYPE:
            response = as_problem(response)
        response["Cache-Control"] = "no-store"
        patch_vary_headers(response, ["Authorization"])
        return response
