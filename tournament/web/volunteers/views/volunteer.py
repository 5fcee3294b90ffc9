"""The Volunteer page and the public ranking of volunteers.

The Volunteer page explains how to attach a computer safely. It also manages the volunteer's account
keys, BOINC password and name visibility.
"""

from __future__ import annotations

from typing import Any

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpRequest, HttpResponse, JsonResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_http_methods, require_POST, require_safe

from pymw_bridge.interpreter.constants import MEMORY
from tournament.core.http.csp import with_sandbox
from tournament.domain.permissions import Resource
from tournament.domain.tournaments.labels import uses_volunteers
from tournament.volunteers.account_keys import device_key, email_password
from tournament.volunteers.models import TAB, Device
from tournament.volunteers.project import master_url
from tournament.volunteers.services import devices, people, releases
from tournament.volunteers.tab_keys import device_for_tabs
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.volunteers import setup_instructions
from tournament.web.volunteers.forms import DeviceForm
from tournament.web.volunteers.queries import own_hosts, public_stats
from tournament.web.volunteers.standing import standing_of

PER_PAGE = 50
ACCOUNT_REQUIRED = "You need an account to attach your computers and see your contribution."
SANDBOX_MEGABYTES = MEMORY // 2**20


@with_sandbox
@never_cache
@require_safe
@requires(Resource.VOLUNTEERS, ACCOUNT_REQUIRED)
def start(request: SignedInRequest) -> HttpResponse:
    return _page(request, DeviceForm())


@never_cache
@require_http_methods(["GET", "HEAD", "POST"])
@requires(Resource.ACCOUNT)
def approval(request: SignedInRequest) -> HttpResponse:
    """Render the notice that the user awaits approval, empty once approved. POST asks for it."""
    if request.method == "POST":
        people.offer(user=request.user, course=course_of(request))
        return redirect("volunteers:start")
    standing = standing_of(request.user, course_of(request))
    if standing.gets_work:
        return HttpResponse("")
    return render(request, "volunteers/_awaiting_approval.html", {"standing": standing})


@with_sandbox
@require_POST
@requires(Resource.ACCOUNT)
def add_device(request: SignedInRequest) -> HttpResponse:
    """Create an account key for a computer, then show how to attach the computer with it."""
    form = DeviceForm(request.POST)
    if not form.is_valid():
        return _page(request, form, status=422)
    try:
        device = devices.create_device(user=request.user, name=form.cleaned_data["name"])
    except devices.TooManyDevices as error:
        form.add_error("name", str(error))
        return _page(request, form, status=422)
    people.offer(user=request.user, course=course_of(request))
    return redirect(f"{reverse('volunteers:start')}?device={device.pk}#attach")


@require_POST
@requires(Resource.ACCOUNT)
def attach_tab(request: SignedInRequest) -> HttpResponse:
    """Return, as JSON, the account key and scheduler URL that let a browser tab act as a BOINC
    client.
    """
    device = device_for_tabs(user=request.user, session=request.session)
    people.offer(user=request.user, course=course_of(request))
    releases.register_tab_version()
    account = {"key": device_key(device), "person": request.user.pk}
    return JsonResponse({**account, "platform": TAB, "scheduler": reverse("boinc:scheduler")})


@require_POST
@requires(Resource.ACCOUNT)
def revoke_device(request: SignedInRequest, pk: int) -> HttpResponse:
    device = Device.objects.filter(pk=pk, user=request.user).first()
    if device is None:
        raise Http404("This account key was not found.")
    devices.revoke_device(device=device)
    messages.success(request, f"Revoked the account key “{device.label}”.")
    return redirect("volunteers:start")


@require_POST
@requires(Resource.ACCOUNT)
def new_password(request: SignedInRequest) -> HttpResponse:
    people.reset_password(user=request.user)
    people.offer(user=request.user, course=course_of(request))
    messages.success(request, "Your new BOINC password is shown below.")
    return redirect(f"{reverse('volunteers:start')}?password=shown#by-mail")


@require_POST
@requires(Resource.ACCOUNT)
def set_name_visibility(request: SignedInRequest) -> HttpResponse:
    shows = bool(request.POST.get("shows_name"))
    people.set_name_visibility(user=request.user, shows_name=shows)
    visibility = "shown in" if shows else "hidden from"
    messages.success(request, f"Your name is now {visibility} the list of volunteers.")
    return redirect("volunteers:start")


@require_safe
@requires(Resource.VOLUNTEERS)
def ranking(request: HttpRequest) -> HttpResponse:
    """Show the ranking of volunteers by credit. Names appear only with the volunteer's consent."""
    page = Paginator(public_stats.contributors(), PER_PAGE).get_page(request.GET.get("page"))
    for rank, one in enumerate(page, page.start_index()):
        one.place = rank
    context = {
        "page": page,
        "now": public_stats.online_capacity(),
        "totals": public_stats.totals(),
        "tabs": tabs(request, "everybody"),
    }
    return render(request, "volunteers/leaderboard.html", context)


def tabs(request: HttpRequest, current: str) -> list[dict[str, Any]]:
    """Return the tabs of the volunteer pages that the visitor may open."""
    labels = {"start": "How it works", "hosts": "My computers", "everybody": "All volunteers"}
    if not request.user.is_authenticated:
        del labels["hosts"]
    return [
        {"url": reverse(f"volunteers:{name}"), "word": label, "current": name == current}
        for name, label in labels.items()
    ]


def _page(request: SignedInRequest, form: DeviceForm, status: int = 200) -> HttpResponse:
    url = master_url()
    own = _user_context(request, form) if request.user.is_authenticated else {"key": ""}
    platforms = public_stats.platform_details()
    context = {
        "tabs": tabs(request, "start"),
        "sandbox_megabytes": SANDBOX_MEGABYTES,
        "master_url": url,
        "systems": setup_instructions.systems(url=url, key=own["key"], platforms=platforms),
        "platforms": platforms,
        "commands": setup_instructions.commands(url),
        "plays_elsewhere": uses_volunteers(),
        **own,
    }
    return render(request, "volunteers/start.html", context, status=status)


def _user_context(request: SignedInRequest, form: DeviceForm) -> dict[str, Any]:
    volunteer = own_hosts.volunteer_of(request.user)
    keys = own_hosts.devices_of(request.user)
    device = _selected_device(request, keys)
    return {
        "volunteer": volunteer,
        "standing": standing_of(request.user, course_of(request)),
        "devices": keys,
        "device": device,
        "key": device_key(device) if device else "",
        "form": form,
        "password": email_password(volunteer) if volunteer else "",
        "password_url": reverse("volunteers:new_password"),
        "show_password": request.GET.get("password") == "shown",
        "given": own_hosts.contribution_of(request.user),
        "place": public_stats.rank_of(volunteer) if volunteer else None,
    }


def _selected_device(request: HttpRequest, found: list[Device]) -> Device | None:
    """Return the account key (a `Device`) whose setup instructions to show, or None.

    `found` lists the user's keys, oldest first, and `?device=ID` selects one. The default is the
    newest key, but only if it is unused and is not the key for signing in by email address.
    """
    wanted = request.GET.get("device", "")
    named = [device for device in found if str(device.pk) == wanted]
    unused = [one for one in found[-1:] if one.last_seen is None and not one.is_by_email]
    return next(iter([*named, *unused]), None)
