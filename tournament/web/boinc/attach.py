"""Endpoints that a BOINC client or the BOINC Manager calls before it attaches to the project."""

from __future__ import annotations

import hmac
from datetime import timedelta

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from django.utils.html import format_html
from django.utils.safestring import mark_safe
from django.views.decorators.http import require_safe

from pymw_bridge.boinc.protocol.account_rpc import (
    BoincError,
    Platform,
    ProjectConfig,
    passwd_hash,
    write_account,
    write_error,
    write_master_page_lines,
    write_project_config,
)
from tournament.core.plurals import counted
from tournament.domain.accounts import throttle
from tournament.domain.accounts.names import clean_email
from tournament.volunteers.account_keys import device_key, email_password
from tournament.volunteers.models import AppVersion, Volunteer
from tournament.volunteers.project import project_settings
from tournament.volunteers.services.devices import TooManyDevices, device_for_email
from tournament.web.volunteers.setup_instructions import PLATFORMS

LOOKUP_PER_EMAIL_AND_IP = throttle.Limit("BOINC look-up of an address from a place", 10)
LOOKUP_PER_IP = throttle.Limit("BOINC look-up from a place", 60, timedelta(hours=1))
MAX_PARAMETER_LENGTH = 254
WRONG_CREDENTIALS = (
    "Incorrect email address or BOINC password. Find your password on the Volunteer page."
)
SIGN_UP_ON_WEBSITE = (
    "You cannot create an account from BOINC. Sign up on the project's website first."
)
XML = "text/xml; charset=utf-8"


@require_safe
def master_page(request: HttpRequest) -> HttpResponse:
    """Serve the project's master URL, which BOINC clients attach to.

    Clients read the scheduler's URL from two tags in the page. Human visitors get a link to the
    instructions for volunteers.
    """
    tags = mark_safe(write_master_page_lines(project_settings().urls[0]))  # noqa: S308 - ours
    page = format_html(
        '<!doctype html>\n<html lang="en">\n<head>\n<meta charset="utf-8">\n{}'
        "<title>{}</title>\n</head>\n<body>\n<p>This is the URL of a BOINC project.</p>\n"
        '<p><a href="{}">How to volunteer</a></p>\n</body>\n</html>\n',
        tags,
        settings.VOLUNTEER_PROJECT_NAME,
        f"{settings.SITE_URL}{reverse('volunteers:start')}",
    )
    headers = {"Content-Security-Policy": "default-src 'none'; frame-ancestors 'none'"}
    return HttpResponse(page, headers=headers)


@require_safe
def project_config(request: HttpRequest) -> HttpResponse:
    """Return the BOINC project's name, URL and supported platforms as XML.

    Clients can reach the project at both `/` and `/boinc/`. The reply has whichever URL the client
    used, so that the client does not attach twice under different URLs.
    """
    usable = AppVersion.objects.workers().order_by("platform")
    names = usable.values_list("platform", flat=True).distinct()
    config = ProjectConfig(
        name=settings.VOLUNTEER_PROJECT_NAME,
        master_url=f"{settings.SITE_URL}{request.path.rpartition('/')[0]}/",
        platforms=tuple(Platform(name, PLATFORMS.get(name, name)) for name in names),
        min_passwd_length=1,
    )
    return HttpResponse(write_project_config(config), content_type=XML)


@require_safe
def lookup_account(request: HttpRequest) -> HttpResponse:
    """Return the account key for an email address and BOINC password.

    Failed attempts are rate-limited. Neither the reply nor its timing reveals whether the email
    address has an account.
    """
    email = clean_email(request.GET.get("email_addr", "")[:MAX_PARAMETER_LENGTH])
    password_hash = request.GET.get("passwd_hash", "")[:MAX_PARAMETER_LENGTH]
    ip = throttle.client_address(request)
    limits = ((LOOKUP_PER_EMAIL_AND_IP, f"{email}|{ip}"), (LOOKUP_PER_IP, ip))
    wait = throttle.retry_after(*limits)
    if wait is not None:
        minutes = int(wait.total_seconds() // 60) + 1
        advice = f"Try again in {counted(minutes, 'minute')}."
        return _error(BoincError.GENERIC, f"Too many failed attempts. {advice}")
    volunteer = _authenticate(email, password_hash)
    if volunteer is None:
        throttle.record_attempt(*limits)
        return _error(BoincError.BAD_PASSWD, WRONG_CREDENTIALS)
    return _account_key_response(volunteer)


@require_safe
def create_account(request: HttpRequest) -> HttpResponse:
    """Reject a client's request for an account, as an anonymous account's results do not count."""
    return _error(BoincError.ACCT_CREATION_DISABLED, SIGN_UP_ON_WEBSITE)


def _authenticate(email: str, password_hash: str) -> Volunteer | None:
    people = Volunteer.objects.filter(user__is_active=True).select_related("user")
    found = people.filter(user__email=email).first()
    # Compute a hash for unknown email addresses too, so that the timing reveals nothing.
    expected = passwd_hash(email_password(found or Volunteer(user_id=0, nonce="")), email)
    same = hmac.compare_digest(password_hash.lower().encode("utf-8", "replace"), expected.encode())
    return found if same and found is not None and found.user.email == email else None


def _account_key_response(volunteer: Volunteer) -> HttpResponse:
    try:
        device = device_for_email(user=volunteer.user)
    except TooManyDevices as error:
        return _error(BoincError.GENERIC, str(error))
    return HttpResponse(write_account(device_key(device)), content_type=XML)


def _error(number: BoincError, text: str) -> HttpResponse:
    return HttpResponse(write_error(number, text), content_type=XML)
