"""The page on which staff write an email to one of the dashboard's lists."""

from __future__ import annotations

from uuid import uuid4

from django import forms
from django.conf import settings
from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods

from tournament.core.errors import Refusal
from tournament.core.plurals import counted, listed
from tournament.domain.permissions import Resource
from tournament.results.notices import staff_messages
from tournament.web.common.access import SignedInRequest, requires
from tournament.web.common.current_course import course_of
from tournament.web.common.text_fields import BodyField, SubjectField

from .filters import ALL, FILTERS, Filter
from .progress import course_progress
from .recipients import Recipients, recipients_of, suggested_email

ALREADY_SENT = "This email has already been sent. It was not sent again."
LIST_CHANGED = (
    "The list has changed since you opened this page, so nothing was sent. Check the recipients,"
    " then send again."
)


class MessageForm(forms.Form):
    subject = SubjectField()
    text = BodyField()
    form_key = forms.UUIDField(widget=forms.HiddenInput, initial=uuid4)


@requires(Resource.TEAMS)
@require_http_methods(["GET", "HEAD", "POST"])
def write(request: SignedInRequest) -> HttpResponse:
    course, shown = course_of(request), FILTERS.get(request.GET.get("show", ALL))
    if shown is None:
        raise Http404("Unknown list.")
    progress = course_progress(course)
    recipients = recipients_of(course, progress, shown)
    form = MessageForm(request.POST or None, initial=suggested_email(course, progress, shown))
    if form.is_valid():
        try:
            _send(request, form, shown, recipients)
        except Refusal as refusal:
            form.add_error(None, str(refusal))
        else:
            return redirect(f"{reverse('agents:instructor')}?show={shown.key}")
    context = {
        "form": form,
        "shown": shown,
        "recipients": recipients,
        "sends_mail": settings.HAS_MAIL_SERVER,
    }
    return render(request, "dashboard/email.html", context)


def _send(request: SignedInRequest, form: MessageForm, shown: Filter, to: Recipients) -> None:
    """Queue the emails to `to`. Raises Refusal if the page showed different recipients."""
    is_repeat = staff_messages.was_sent(form.cleaned_data["form_key"])
    if not is_repeat and request.POST.get("recipients") != to.digest:
        raise Refusal(LIST_CHANGED)
    count = staff_messages.send(
        course=course_of(request),
        by=request.user,
        people=[one.person.pk for one in to.reachable],
        audience=shown.heading.lower(),
        **form.cleaned_data,
    )
    if not count:
        messages.info(request, ALREADY_SENT)
        return
    emails = counted(count, "email")
    if settings.HAS_MAIL_SERVER:
        messages.success(request, f"{emails} queued for sending.")
    else:
        messages.warning(
            request, f"This site has no mail server, so {emails} only went to the server log."
        )
    if names := [*(str(one.person) for one in to.unreachable), *to.empty_teams]:
        messages.warning(request, f"Could not be reached: {listed(names)}.")
