from django import forms

from tournament.results.notices.deadlines import AHEAD


class MailForm(forms.Form):
    """Fields of the account."""

    mails_notices = forms.BooleanField(label="Every notification", required=False)
    mails_deadlines = forms.BooleanField(
        label=f"A reminder {AHEAD.seconds // 3600} hours before each deadline", required=False
    )
