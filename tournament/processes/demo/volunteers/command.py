"""The steps of the demo with volunteers, in order."""

from __future__ import annotations

from typing import Any

from django.conf import settings
from django.core.management.base import CommandError
from django.urls import reverse

from pymw_bridge.boinc.signing import SigningKey
from tournament.core.files import runtime_images
from tournament.domain.accounts.models import User
from tournament.domain.tournaments.models import ComputedBy
from tournament.processes import app_build
from tournament.processes.demo import people, progress
from tournament.processes.demo import tournament as demo_tournament
from tournament.processes.demo.base_command import DemoCommand
from tournament.processes.demo.site_process import SiteExited, SiteProcess, running_site
from tournament.processes.demo.volunteers import clients, environment
from tournament.processes.demo.volunteers.report import format_hosts
from tournament.processes.migrate import prepare_quickly
from tournament.processes.sandbox_images import prepare_image
from tournament.processes.terminal import Reading, count_progress
from tournament.volunteers.services import releases


class Command(DemoCommand):
    help = (
        "Play the demo tournament on two real BOINC clients, then serve the site until you press "
        "Ctrl-C. Every run starts with an empty site. WEB_PORT sets the site's port."
    )
    make_target = "demo-volunteers"
    requires_system_checks = []  # They would warn about the key and the app that the demo creates.

    def handle(self, *args: Any, **options: Any) -> None:
        self._check_numbers(options)
        program = clients.find_client()
        with environment.locked(settings.VAR):
            self._check_port(settings.WEB_HOST, settings.WEB_PORT)
            self._write(f"Setting up an empty site in {settings.VAR}")
            environment.delete_earlier_run(settings.VAR)
            prepare_quickly(self._write)
            prepare_image(self._write)
            try:
                with running_site() as site:
                    self._run(site, program, options)
            except (SiteExited, progress.Stuck, releases.CannotRelease) as error:
                raise CommandError(str(error)) from error

    def _run(self, site: SiteProcess, program: str, options: dict[str, Any]) -> None:
        self._enter_teams(options["teams"], volunteers=list(clients.COMPUTERS))
        instructor = people.instructor()
        assert instructor is not None  # noqa: S101 - created above
        self._publish_app()
        progress.wait_for_web_server(site, settings.WEB_HOST, settings.WEB_PORT)
        with clients.running_clients(program, site, instructor):
            self._await_checks(site)
            self._await_hosts(site, instructor)
            self._play(site, options["length"])
            if not options["no_serve"]:
                self._serve(site)

    def _publish_app(self) -> None:
        app = app_build.build_app([app_build.own_platform()], self._write)
        releases.deploy(worker=app, key=SigningKey.generate())
        self._write("Signed the volunteer app with a throwaway key and published it.")

    def _await_hosts(self, site: SiteProcess, instructor: User) -> None:
        def probe() -> Reading:
            found, total = len(clients.connected_hosts()), len(clients.COMPUTERS)
            return count_progress(found, total, "BOINC clients attached")

        progress.watch(site, "Hosts", probe)
        clients.trust_hosts(instructor)
        for host in clients.connected_hosts():
            self._write(f"  {host}: BOINC {host.client_version}, owned by {host.user}, trusted")

    def _play(self, site: SiteProcess, length: int) -> None:
        tournament = demo_tournament.ensure_started(
            again=False, length=length, computed_by=ComputedBy.VOLUNTEERS
        )
        if image := runtime_images.store().get(tournament.image):
            clients.share_machine_code(image)
        self._write(
            "The clients now download the app, the runtime image and their first jobs.",
            f"To watch them, sign in as {people.INSTRUCTOR} at {_hosts_url()}",
        )
        progress.wait_for_matches(site, tournament)
        self._write("", format_hosts(tournament))
        self._show(tournament)

    def _serve(self, site: SiteProcess) -> None:
        note = f"To see the volunteers' hosts, sign in as {people.INSTRUCTOR} at {_hosts_url()}"
        self._announce(site, settings.SITE_URL, note)
        while True:
            site.pause(progress.POLL_INTERVAL)


def _hosts_url() -> str:
    return f"{settings.SITE_URL}{reverse('volunteers:all_hosts')}"
