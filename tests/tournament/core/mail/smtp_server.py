"""An SMTP server on loopback that can delay, reject or drop messages at each step."""

from __future__ import annotations

import asyncio
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from email import message_from_bytes, policy
from email.message import EmailMessage
from threading import Event, Thread
from typing import Any

import pytest
from aiosmtpd.smtp import SMTP

from tournament.core import mail_settings
from tournament.core.background import mail

HANG_UP = "hang up"
SILENCE = "silence"


class MailServer:
    """An SMTP handler with scripted replies.

    `replies` maps (step, recipient) to a reply, and "*" matches every recipient. The steps are
    MAIL, RCPT, DATA (the command) and END (the end of DATA). The reply `HANG_UP` closes the
    connection. The reply `SILENCE`, at END, withholds the confirmation until `release` is set.
    """

    def __init__(self) -> None:
        self.port = 0
        self.replies: dict[tuple[str, str], str] = {}
        self.attempts: list[str] = []
        self.greetings: list[str] = []
        self.received: list[EmailMessage] = []
        self.accepted: list[EmailMessage] = []
        self.release = Event()

    def recipients(self) -> list[str]:
        return sorted(message["To"] for message in self.accepted)

    def reply(self, step: str, address: str = "*") -> str:
        return self.replies.get((step, address)) or self.replies.get((step, "*"), "")

    async def handle_MAIL(self, smtp, session, envelope, address, options):
        self.greetings.append(session.host_name)
        if reply := self.reply("MAIL"):
            return reply
        envelope.mail_from = address
        return "250 OK"

    async def handle_RCPT(self, smtp, session, envelope, address, options):
        self.attempts.append(address)
        reply = self.reply("RCPT", address)
        if reply == HANG_UP:
            smtp.transport.abort()
        elif not reply:
            envelope.rcpt_tos.append(address)
        return reply or "250 OK"

    async def handle_DATA(self, smtp, session, envelope):
        message = message_from_bytes(envelope.content, policy=policy.default)
        reply = self.reply("END", envelope.rcpt_tos[0])
        self.received.append(message)
        if reply not in ("", HANG_UP, SILENCE):
            return reply
        self.accepted.append(message)
        if reply == HANG_UP:
            smtp.transport.abort()
        elif reply == SILENCE:
            await asyncio.to_thread(self.release.wait)
        return "250 OK"


class _Session(SMTP):
    async def smtp_DATA(self, arg):
        reply = self.event_handler.reply("DATA", self.envelope.rcpt_tos[0])
        if reply == HANG_UP:
            # TCP_CORK makes the client receive the go-ahead and the end of the stream together.
            connection = self.transport.get_extra_info("socket")
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 1)
            self.transport.write(b"354 Go ahead\r\n")
            self.transport.write_eof()
            await self._reader.read()
        elif reply:
            await self.push(reply)
        else:
            await super().smtp_DATA(arg)


@contextmanager
def running(*, ssl: Any = None, **options: Any) -> Iterator[MailServer]:
    """Run a `MailServer` in a thread and yield it. `options` go to aiosmtpd's `SMTP` class."""
    server, loop = MailServer(), asyncio.new_event_loop()
    listener = loop.run_until_complete(
        loop.create_server(
            lambda: _Session(server, loop=loop, hostname="localhost", **options),
            "127.0.0.1",
            0,
            ssl=ssl,
        )
    )
    server.port = listener.sockets[0].getsockname()[1]
    thread = Thread(target=loop.run_forever)
    thread.start()

    async def stop() -> None:
        listener.close()
        sessions = asyncio.all_tasks() - {asyncio.current_task()}
        for session in sessions:
            session.cancel()
        await asyncio.gather(*sessions, return_exceptions=True)
        await loop.shutdown_default_executor()

    try:
        yield server
    finally:
        server.release.set()
        asyncio.run_coroutine_threadsafe(stop(), loop).result()
        loop.call_soon_threadsafe(loop.stop)
        thread.join()
        loop.close()


def use_mail_server(settings: Any, **options: Any) -> None:
    """Send email over SMTP. Options that are not given keep their values."""
    options = settings.MAILERS["default"].get("OPTIONS", mail_settings.smtp_options()) | options
    settings.HAS_MAIL_SERVER = True
    settings.MAILERS = {
        "default": {"BACKEND": "django.core.mail.backends.smtp.EmailBackend", "OPTIONS": options}
    }


def configure_site(server: MailServer, settings: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    """Point the site at `server`, without TLS or a password."""
    use_mail_server(settings, host="127.0.0.1", port=server.port, use_tls=False, use_ssl=False)
    monkeypatch.setattr(mail, "REQUEST_WAIT", mail.WORKER_WAIT)  # a busy machine replies slowly
