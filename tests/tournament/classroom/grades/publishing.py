"""Helpers that override and publish grades through the site's pages."""

from urllib.parse import urlencode, urljoin

import lxml.html
from django.contrib.messages import get_messages

from tournament.classroom import due_releases
from tournament.classroom.grades import calculated, selectors, services
from tournament.classroom.grades.models import Grading
from tournament.classroom.marks.document import read_parts
from tournament.domain.agents.models import Team
from tournament.web.grades.part_text import PartText, input_values


def page_of(grading, target):
    """Return the URL of the grade of a team or user."""
    if isinstance(target, Team):
        return f"/gradings/{grading.pk}/teams/{target.pk}/"
    return f"/gradings/{grading.pk}/students/{target.enrolments.get().pk}/"


def override(client, grading, target, value, kind="set", **fields):
    url = page_of(grading, target)
    form = {"kind": kind, "value": value, "comment": "Oral exam"}
    return client.post(url, form | {"seen": client.get(url).context["version"]} | fields)


def remove_override(client, grading, target):
    url = page_of(grading, target)
    return client.post(url, {"remove": client.get(url).context["version"]})


def editor_inputs(parts):
    """Return what the marks editor posts for a value of `Grading.parts`, without any baselines."""
    return dict(input_values([PartText.of(part) for part in read_parts(parts, int)]))


def save_marks(client, url, form):
    """Post a column's form, and then confirm its effect on the grades."""
    effect = client.post(url, form).context["regrade"].effect
    assert client.post(url, form | {"effect": effect.digest}).status_code == 302


def preview(client, grading):
    calculated.refresh(grading)
    return selectors.preview_of(Grading.objects.get(pk=grading.pk))


def publish(client, grading, **fields):
    """Publish the grades, and return the published values by student."""
    seen = preview(client, grading).digest
    client.post(f"/gradings/{grading.pk}/publish/", {"seen": seen} | fields)
    return {str(one.person): float(one.value) for one in grading.grades.all()}


def release(grading, actor):
    """Publish the grades through the service, which is much faster than the pages."""
    grading.refresh_from_db()
    seen = selectors.preview_of(grading, calculated.refresh(grading)).digest
    services.publish(grading=grading, seen=seen, actor=actor)
    grading.refresh_from_db()


def confirm_release(client, url):
    """Press the yellow button of a Release page, which must succeed. Return the form's text.

    Only a missing baseline is confirmed, because waiting does not bring it back.
    """
    page = lxml.html.fromstring(client.get(url).text)
    (form,) = page.xpath("//main//form[.//*[@name='what']]")
    (button,) = form.find_class("button-main")
    pressed = [(button.get("name"), button.get("value"))] if button.get("name") else []
    pressed += [("confirm", key) for key in form.xpath(".//@value[starts-with(., 'baseline-')]")]
    data, kind = urlencode([*form.form_values(), *pressed]), "application/x-www-form-urlencoded"
    answer = client.post(urljoin(url, form.action), data, content_type=kind)
    assert answer.status_code == 302
    assert {one.level_tag for one in get_messages(answer.wsgi_request)} == {"success"}
    return " ".join(form.text_content().split())


def todo_items(course):
    """Return the dashboard's reminders of changes to columns that have been released."""
    states = due_releases.GradingStates(course.gradings.all())
    found = due_releases.due(due_releases.unsettled(course), states)
    return [one for one in found if one.grading and one.grading.published_at]
