"""The email backend of a site without a mail server."""

from __future__ import annotations

import sys
from collections.abc import Sequence

from django.core.mail import EmailMessage
from django.core.mail.backends.base import BaseEmailBackend


class LogBackend(BaseEmailBackend):
    """Prints each email as text. Django's console backend encodes it, which breaks long links."""

    def send_messages(self, email_messages: Sequence[EmailMessage]) -> int:
        for one in email_messages:
            head = f"To: {', '.join(one.to)}\nSubject: {one.subject}"
            sys.stdout.write(f"{head}\n\n{one.body}\n{'-' * 79}\n")
        sys.stdout.flush()
        return len(email_messages)
