"""Forms for posting and editing an announcement."""

from __future__ import annotations

from uuid import uuid4

from django import forms

from tournament.web.common.text_fields import BodyField, SubjectField


class _AnnouncementForm(forms.Form):
    title = SubjectField()
    text = BodyField(help_text="You can use Markdown, such as **bold**, lists and links.")


class PostForm(_AnnouncementForm):
    form_key = forms.UUIDField(widget=forms.HiddenInput, initial=uuid4)


class EditForm(_AnnouncementForm):
    revision = forms.IntegerField(widget=forms.HiddenInput)
