"""The form for a user's email notification settings."""

from django import forms

from tournament.results.notices.deadline_reminders import REMINDER_LEAD_TIME


class EmailSettingsForm(forms.Form):
    """A form for choosing which emails to receive. The field names match fields of `User`."""

    mails_notices = forms.BooleanField(label="Every notification", required=False)
    mails_deadlines = forms.BooleanField(
        label=f"A reminder {REMINDER_LEAD_TIME.seconds // 3600} hours before each deadline",
        required=False,
    )
