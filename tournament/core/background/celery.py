"""The Celery application. The broker only wakes workers; `work.py` stores the tasks themselves."""

from __future__ import annotations

import os
from typing import Any

from celery import Celery
from kombu.transport import virtual

from pymw_bridge.celery.connection_settings import worker_settings
from tournament.core.background import broker

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")

broker.install()
app = Celery("tournament")
app.add_defaults(worker_settings())
app.config_from_object("django.conf:settings", namespace="CELERY")
app.autodiscover_tasks(["tournament.core.background"])


def _acknowledge_locally(source: Any, **kwargs: Any) -> None:
    """Turn off kombu's emulation of message acknowledgements if the broker is Redis.

    A worker may hold only a few unacknowledged messages. With the emulation, a message counts
    towards that limit for ever if its acknowledgement fails during an outage. A worker at the limit
    stops reading from Redis, so it never reconnects either.

    Without the emulation, lost messages are not redelivered. Nor does a worker try to give back the
    messages that it holds, which an outage would turn into an error report. That is safe, because
    `work_queue.sweep` periodically sends new messages for queued tasks.
    """
    if source.broker_url.startswith(("redis", "sentinel")):
        source.broker_transport_options["ack_emulation"] = False
        virtual.QoS.restore_at_shutdown = False


app.on_after_configure.connect(_acknowledge_locally)
