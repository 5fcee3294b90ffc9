"""The URLs that a learning platform calls, or sends a browser to."""

from __future__ import annotations

from django.conf import settings
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseRedirect, JsonResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.views.decorators.csrf import csrf_exempt
from django.views.decorators.http import require_GET, require_http_methods, require_safe

from tournament.classroom.lti import keys as tool_keys
from tournament.classroom.lti import launches, platforms
from tournament.classroom.lti.errors import require_library
from tournament.classroom.lti.models import Platform
from tournament.core.errors import Refusal

from .common import framed_page, keep_launch, launch_step, shows_refusals

_COOKIE_PREFIX, _COOKIE_PATH = "lti-", "/lti/finish/"


@csrf_exempt
@require_http_methods(["GET", "POST"])
@launch_step
def login(request: HttpRequest) -> HttpResponse:
    given = request.POST or request.GET
    fields = {name: given.get(name, "") for name in launches.LOGIN_FIELDS}
    platform = launches.find_platform(fields)
    if request.headers.get("Sec-Fetch-Dest") in ("iframe", "frame"):  # cookies are blocked there
        text = "The site opens in its own tab. To open it a second time, reload this page first."
        return framed_page("Pacman Tournament", text, fields=fields)
    url, state = launches.start(platform, fields)
    response = HttpResponseRedirect(url)
    response.set_cookie(
        _COOKIE_PREFIX + state,
        "1",
        launches.LIFETIME,
        path=_COOKIE_PATH,
        secure=settings.HTTPS,
        httponly=True,
        samesite="Lax",
    )
    return response


@csrf_exempt
@require_http_methods(["GET", "POST"])
@launch_step
def launch(request: HttpRequest) -> HttpResponse:
    if request.method == "GET":  # Moodle requests this URL whenever the tool's settings are saved
        return framed_page("Pacman Tournament", launches.OPEN_LINK)
    token = launches.verify(request.POST.get("state", ""), request.POST.get("id_token", ""))
    return HttpResponseRedirect(f"{reverse('lti:finish')}?launch={token}", status=303)


@require_GET
@launch_step
def finish(request: HttpRequest) -> HttpResponse:
    state, verified = launches.finish(request.GET.get("launch", ""))
    if _COOKIE_PREFIX + state not in request.COOKIES:
        raise Refusal(
            "Your browser did not keep this site's cookie. Allow cookies, and open the link again"
            " in a new tab."
        )
    keep_launch(request, verified)
    response = redirect("lti:enter")
    response.delete_cookie(_COOKIE_PREFIX + state, _COOKIE_PATH, samesite="Lax")
    return response


@require_safe
@shows_refusals("LTI is not available")
def keys(request: HttpRequest) -> HttpResponse:
    """Serve the site's public key. A platform may ask for it before it is registered here."""
    if not (tool_keys.key_path().exists() or Platform.objects.registered().exists()):
        raise Http404("This page does not exist.")
    require_library()
    from tournament.classroom.lti.remote.services import key_set

    return JsonResponse(key_set())


@require_GET
@shows_refusals("Registration failed")
def register(request: HttpRequest) -> HttpResponse:
    given = request.GET
    if "link" not in given:
        raise Http404("This page does not exist.")
    platform = platforms.register(
        given["link"], given.get("openid_configuration", ""), given.get("registration_token")
    )
    text = f"Activate the tool in {platform}. Instructors can then add it to their courses."
    if not platform.deployment_ids:
        text += (
            " No link works until the site's operator has added the installed app's deployment ID,"
            " so please pass that on."
        )
    return framed_page("Pacman Tournament is registered", text, is_registered=True)
