"""The Celery application. Its broker only wakes workers; the truth is in rows (work.py)."""

from __future__ import annotations

import os

from celery import Celery

from pymw_bridge.celery.connections import worker_settings
from tournament.background import broker

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")

broker.install()
app = Celery("tournament")
app.add_defaults(worker_settings())
app.config_from_object("django.conf:settings", namespace="CELERY")
app.autodiscover_tasks(["tournament.background"])
