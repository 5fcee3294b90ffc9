"""Importing a course file through the pages."""

from django.core.files.uploadedfile import SimpleUploadedFile

from tests.tournament.web.tournaments.form_posts import form_with
from tournament.domain.agents.models import Agent, Check

GAME, IMPORT, DOWNLOAD = (f"/instructor/game/{end}" for end in ("", "import/", "course.toml"))


def preview(staff, text, prefix=""):
    file = SimpleUploadedFile("course.toml", text.encode() if isinstance(text, str) else text)
    return staff.post(prefix + IMPORT, {"file": file}, follow=True)


def import_file(staff, text, prefix=""):
    """Confirm the preview as a browser would, and let new baselines pass their checks."""
    (shown,) = form_with(preview(staff, text, prefix), "text")["text"]
    done = staff.post(prefix + IMPORT, {"text": shown.replace("\n", "\r\n")})
    Agent.objects.filter(state="checking").update(state="ready")
    Check.objects.update(state="done")
    return done["Location"]


def create_from(staff, text, prefix="", **changes):
    url = import_file(staff, text, prefix)
    page = staff.get(url, follow=True)
    created = staff.post(page.wsgi_request.get_full_path(), form_with(page, "name") | changes)
    assert created.status_code == 302, created.context["layout"].form_with_errors.errors
