"""The PyMW interface that sends jobs to an external project on an official BOINC server."""

from __future__ import annotations

from django.conf import settings

from pacman_engine import ENGINE_VERSION
from pymw_bridge.boinc.functions.image import function_image
from pymw_bridge.interfaces.fallback import FallbackInterface
from pymw_bridge.interfaces.multicore import MulticoreInterface
from pymw_bridge.interfaces.official import OfficialInterface
from tournament.core.files import runtime_images
from tournament.pipeline.dispatch.validation import Validator
from tournament.volunteers.project import APPS

from .interface import ENTRIES
from .output_check import validate_output
from .validator import wait_for_finding
from .workunit_terms import terms_of


def official_interface(*, workers: int, nice: int, checker: Validator) -> FallbackInterface:
    """Create the PyMW interface that sends jobs to an external BOINC project.

    The project's hosts are untrusted, so `checker` validates their outputs and `VOLUNTEER_QUORUM`
    hosts must agree. This server runs `workers` processes, with the Unix niceness `nice`, for these
    jobs:

    - Jobs that must stay on this server.
    - Jobs that no host accepts within `VOLUNTEER_PATIENCE` seconds.
    - Jobs that are re-run because a host's result blames a team for an agent error.

    Raise InterfaceException if the project does not accept jobs from this site.
    """
    hosts = OfficialInterface(
        project=settings.PYMW_OFFICIAL_PROJECT,
        account_key=settings.PYMW_OFFICIAL_KEY,
        app=APPS[ENGINE_VERSION],
        terms=terms_of,
        entries=ENTRIES,
        function_image=lambda: function_image(runtime_images.store()),
        quorum=settings.VOLUNTEER_QUORUM,
        examine=lambda task, output: wait_for_finding(
            checker.run(validate_output, task.call.args[0], output)
        ),
    )
    server = MulticoreInterface(workers, nice=nice)
    return FallbackInterface(hosts, server, patience=float(settings.VOLUNTEER_PATIENCE))
