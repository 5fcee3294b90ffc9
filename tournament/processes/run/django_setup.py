"""Setting up Django for the `run` command, with a private database and no site's settings."""

from __future__ import annotations

import logging
import os
from urllib.parse import quote

import django

from pacman_engine.runtime import images_folder
from tournament.core import env
from tournament.processes.run.errors import RunError
from tournament.processes.run.options import Options
from tournament.processes.run.private_folder import PrivateFolder

LAB_TIMEOUT = 30
"""Seconds after which this machine plays a job that no lab machine has taken."""


def set_up_django(options: Options, folder: PrivateFolder) -> None:
    """Load Django with the `run` command's settings, keeping its data and log in `folder`.

    A site's environment variables, such as `DATABASE_URL`, are ignored. Only the site's runtime
    images are reused, because they are slow to build.
    """
    backend = options.settings["backend"]
    variables = {
        "VAR_DIR": str(folder.data),
        "DATABASE_URL": f"sqlite:///{quote(str(folder.data / 'site.sqlite3'))}",
        "IMAGES_DIR": str(images_folder()),
        "NUMPY": env.text("NUMPY", "1"),
        "SANDBOX": backend,
        "NATIVE_TRUSTED": "1" if backend == "native" else "0",
        "WHOLE_MATCHES": "0",
        "PYMW_INTERFACE": options.interface,
        "CELERY_BROKER_URL": _broker(options),
        "VOLUNTEER_PATIENCE": str(LAB_TIMEOUT),
    }
    env.use_only(variables)
    os.environ["DJANGO_SETTINGS_MODULE"] = "tournament.settings"
    django.setup()

    from tournament.core.background import wakeups

    wakeups.disable()
    logging.raiseExceptions = False  # A full disk is reported once, not for every log message.
    logging.basicConfig(
        filename=folder.log,
        format="%(asctime)s %(levelname)s %(name)s: %(message)s",
        encoding="utf-8",
        force=True,
    )


def _broker(options: Options) -> str:
    if options.interface != "celery":
        return "memory://"
    url = options.broker or env.text("CELERY_BROKER_URL")
    if not url:
        raise RunError(
            "--interface celery needs the URL of the lab's message broker. Set CELERY_BROKER_URL, "
            "or use --broker."
        )
    return url
