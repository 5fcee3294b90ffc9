"""Transfer of one email to the mail server, with the outcome classified by SMTP reply code.

The server takes responsibility for a message only at the end of DATA, a line with a single period.
A failure before that line is safe to retry. After that line, only the server's reply determines the
outcome.
"""

from __future__ import annotations

import re
import selectors
import smtplib
import socket
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from enum import Enum, auto
from ipaddress import ip_address
from typing import Any, cast
from urllib.parse import urlsplit

from django.conf import settings
from django.core.mail import DNS_NAME, EmailMessage, mailers
from django.core.mail.backends.base import BaseEmailBackend
from django.core.mail.backends.smtp import EmailBackend
from django.utils.encoding import punycode

MAX_REPLY_LENGTH = 500
_ACCEPTED = range(200, 300)
_TEMPORARY = range(400, 500)
_PERMANENT = range(500, 600)
_START_DATA = 354


class Status(Enum):
    SENT = auto()
    DEFERRED = auto()  # not sent; this message may be accepted later
    REJECTED = auto()  # not sent; retrying this message will not help
    UNAVAILABLE = auto()  # not sent; connecting or signing in failed, which affects all mail
    UNKNOWN = auto()  # the whole message was transferred, but the server did not confirm it


@dataclass(frozen=True)
class Outcome:
    """Result of one attempt. `detail` is the server's reply or the network error."""

    status: Status
    detail: str = ""


def mail_domain() -> str:
    """Return the domain name for the SMTP greeting and for message IDs.

    Strict servers accept only a full domain name or a bracketed address. A container's own host
    name is neither.
    """
    host = urlsplit(settings.SITE_URL).hostname or ""
    with suppress(ValueError):
        address = ip_address(host)
        return f"[{address}]" if address.version == 4 else f"[IPv6:{address}]"
    name = punycode(host) if "." in host else str(DNS_NAME)
    return name if "." in name else "[127.0.0.1]"


def mail_options() -> dict[str, Any]:
    """Return the mail server's address, credentials and encryption."""
    return cast("dict[str, Any]", settings.MAILERS["default"]["OPTIONS"])


def mail_connection(**options: Any) -> BaseEmailBackend:
    """Return Django's email backend, set up to greet the mail server with `mail_domain`."""
    backend: BaseEmailBackend = mailers.default
    if not isinstance(backend, EmailBackend):
        return backend
    base: Any = backend.connection_class

    class Client(base):  # type: ignore[misc]
        def __init__(self, *arguments: Any, **more: Any) -> None:
            super().__init__(*arguments, **{**more, "local_hostname": mail_domain()})

    return _with_client(backend, Client, **options)


def _with_client(backend: EmailBackend, client: type, **options: Any) -> EmailBackend:
    changed: EmailBackend = type("Backend", (type(backend),), {"connection_class": client})(
        alias="default", **(mail_options() | options)
    )
    return changed


class Transfer:
    """One attempt to send one email.

    Call `send` first. If `send` returns None, call `wait` to read the mail server's final reply.
    Always finish with `close`.
    """

    def __init__(self, *, reply_timeout: float, before_end_of_data: Callable[[], None]) -> None:
        self._before_end_of_data = before_end_of_data
        self._backend: Any = mail_connection()
        if isinstance(self._backend, EmailBackend):
            client = _client_class(self._backend, reply_timeout, before_end_of_data)
            self._backend = _with_client(self._backend, client)

    def send(self, message: EmailMessage) -> Outcome | None:
        """Transfer the message. Return None if the server's final reply has yet to be read."""
        try:
            self._backend.open()
        except (OSError, ValueError) as error:
            return Outcome(Status.UNAVAILABLE, describe(error))
        is_smtp = isinstance(self._backend, EmailBackend)
        if not is_smtp:
            self._before_end_of_data()
        try:
            self._backend.send_messages([message])
        except smtplib.SMTPHeloError as error:
            return Outcome(Status.UNAVAILABLE, describe(error))
        except OSError as error:
            is_permanent = _reply_of(error)[0] in _PERMANENT
            return Outcome(Status.REJECTED if is_permanent else Status.DEFERRED, describe(error))
        except ValueError as error:  # the address or a header cannot be encoded
            return Outcome(Status.REJECTED, describe(error))
        return None if is_smtp and self._backend.connection.is_reply_due else Outcome(Status.SENT)

    def wait(self, seconds: float) -> Outcome | None:
        """Read the server's final reply, or return None if none arrives in `seconds`."""
        client = self._backend.connection
        if not _is_readable(client.sock, seconds):
            return None
        try:
            code, text = client.getreply()
        except OSError as error:
            return Outcome(Status.UNKNOWN, describe(error))
        client.is_reply_due = False
        statuses = (
            (_ACCEPTED, Status.SENT),
            (_TEMPORARY, Status.DEFERRED),
            (_PERMANENT, Status.REJECTED),
        )
        status = next((status for codes, status in statuses if code in codes), Status.UNKNOWN)
        return Outcome(status, _printable(code, text))

    def close(self) -> None:
        """Close the connection. An error at this point does not change the outcome."""
        with suppress(OSError):
            self._backend.close()


def describe(error: Exception) -> str:
    return _printable(*_reply_of(error))


def _reply_of(error: Exception) -> tuple[int, bytes | str]:
    """Return the reply code and text; the code is 0 if the error is not a reply."""
    if isinstance(error, smtplib.SMTPRecipientsRefused):
        return next(iter(error.recipients.values()))
    if isinstance(error, smtplib.SMTPResponseException):
        return error.smtp_code, error.smtp_error
    return 0, str(error) or type(error).__name__


def _printable(code: int, text: bytes | str) -> str:
    if isinstance(text, bytes):
        text = text.decode(errors="replace")
    line = f"{code} {text}" if code > 0 else text
    words = "".join(char if char.isprintable() else " " for char in line).split()
    return " ".join(words)[:MAX_REPLY_LENGTH]


def _is_readable(connection: socket.socket, seconds: float) -> bool:
    with selectors.DefaultSelector() as selector:
        selector.register(connection, selectors.EVENT_READ)
        return bool(selector.select(seconds))


def _client_class(
    backend: EmailBackend, reply_timeout: float, before_end_of_data: Callable[[], None]
) -> type:
    """Return an SMTP client class that sends a message without waiting for the server to accept it.

    `Transfer.wait` reads the server's final reply later. The client waits up to `reply_timeout`
    seconds for each earlier reply. It calls `before_end_of_data` just before it sends the line that
    ends the message.

    The class is created at run time, because its base class depends on the TLS settings of
    `backend`.
    """
    base: Any = backend.connection_class

    class Client(base):  # type: ignore[misc]
        is_reply_due = False

        def getreply(self) -> Any:
            if self.sock:
                self.sock.settimeout(reply_timeout)
            return super().getreply()

        def data(self, message: bytes) -> tuple[int, bytes]:
            """Send the message, but leave the final reply for `Transfer.wait` to read."""
            code, text = self.docmd("DATA")
            if code != _START_DATA:
                raise smtplib.SMTPDataError(code, text)
            try:
                self.send(re.sub(rb"(?m)^\.", b"..", message).removesuffix(b"\r\n") + b"\r\n")
                before_end_of_data()
                if _is_readable(self.sock, 0):  # the server has hung up or rejected it early
                    raise smtplib.SMTPDataError(*self.getreply())
                self.send(b".\r\n")
            except BaseException:
                self.close()  # the server would treat QUIT as a line of the message
                raise
            self.is_reply_due = True
            return 250, b""

        def quit(self) -> Any:
            return self.close() if self.is_reply_due else super().quit()

    return Client
