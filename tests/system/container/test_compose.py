"""Tests for `compose.yaml` and the settings that it gives the site."""

from __future__ import annotations

import json
import re
import subprocess
from pathlib import Path
from typing import Any

import pytest

from tests.live_site import ROOT
from tests.system.container import compose
from tests.tournament.core.test_env import load_settings
from tournament.processes.doctor.mail import DOCKER_HOST_NAME
from tournament.processes.supervisor import SHUTDOWN_TIMEOUT

pytestmark = pytest.mark.conda

WITH_PROXY = compose.SETTINGS + "COMPOSE_PROFILES=https\n"


def site_settings(folder: Path, settings: str, expression: str):
    environment = compose.services(folder, settings)["site"]["environment"]
    done = load_settings(folder, expression, **{**environment, "VAR_DIR": str(folder / "var")})
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def test_the_guide_sets_up_a_site_with_https_in_five_commands(tmp_path: Path):
    script = (ROOT / "docs/installation.md").read_text().split("```")[1].removeprefix("sh\n")
    write_settings = re.search(r"^.*<<'EOF'\n(.*\n)+?EOF$", script, re.MULTILINE)[0]
    assert len(script.replace(write_settings, "one command").splitlines()) <= 5
    assert not re.search("&&|;", script)
    subprocess.run(["sh", "-ec", write_settings], cwd=tmp_path, check=True)
    assert (tmp_path / ".env").stat().st_mode & 0o077 == 0
    services = compose.services(tmp_path, (tmp_path / ".env").read_text())
    assert set(services) == {"site", "database", "proxy"}


def test_the_proxy_is_optional_and_only_loopback_is_published(tmp_path: Path):
    services = compose.services(tmp_path)
    assert set(services) == {"site", "database"}
    assert [port["host_ip"] for one in services.values() for port in one.get("ports", [])] == [
        "127.0.0.1"
    ]


def test_every_service_restarts_keeps_its_data_and_has_bounded_logs(tmp_path: Path):
    for service in compose.services(tmp_path, WITH_PROXY).values():
        assert service["restart"] == "unless-stopped"
        assert any(volume["type"] == "volume" for volume in service["volumes"])
        assert {"max-size", "max-file"} <= set(service["logging"]["options"])
        assert "healthcheck" in service or "build" in service


def test_the_site_has_no_privileges_and_enough_time_to_stop(tmp_path: Path):
    site = compose.services(tmp_path)["site"]
    assert (site["read_only"], site["cap_drop"]) == (True, ["ALL"])
    assert site["security_opt"] == ["no-new-privileges:true"]
    assert not {"cap_add", "privileged", "user"} & set(site)
    assert int(site["stop_grace_period"].removesuffix("s")) > SHUTDOWN_TIMEOUT


@pytest.mark.parametrize("name", ["SITE_URL", "DATABASE_PASSWORD"])
@pytest.mark.parametrize("line", ["", "{}="], ids=["missing", "empty"])
def test_a_missing_setting_is_named(tmp_path: Path, name: str, line: str):
    done = compose.config(tmp_path, re.sub(f"{name}=.*", line.format(name), compose.SETTINGS))
    assert done.returncode != 0
    assert name in done.stderr
    assert ".env" in done.stderr


def test_the_site_and_mysql_get_the_same_password_unchanged(tmp_path: Path):
    site = site_settings(tmp_path, compose.SETTINGS, "s.DATABASES['default']")
    mysql = compose.services(tmp_path)[site["HOST"]]["environment"]
    assert site["PASSWORD"] == mysql["MYSQL_PASSWORD"] == compose.PASSWORD
    assert (site["USER"], site["NAME"]) == (mysql["MYSQL_USER"], mysql["MYSQL_DATABASE"])


def test_other_settings_reach_only_the_site(tmp_path: Path):
    settings = WITH_PROXY + "EMAIL_HOST=smtp.uni.example\nEMAIL_HOST_PASSWORD='a$b #c'\n"
    assert (
        site_settings(tmp_path, settings, "s.MAILERS['default']['OPTIONS']['password']") == "a$b #c"
    )
    services = compose.services(tmp_path, settings)
    receivers = [name for name, one in services.items() if "a$b #c" in one["environment"].values()]
    assert receivers == ["site"]


@pytest.mark.parametrize(
    ("lines", "trusts_headers", "secure_cookies"),
    [
        ("SITE_URL=https://contest.example", True, True),
        ("SITE_URL=http://contest.example:8000", False, False),
        ("SITE_URL=http://contest.example\nBEHIND_PROXY=1", True, False),
    ],
)
def test_proxy_headers_are_trusted_only_behind_a_proxy(
    tmp_path: Path, lines: str, trusts_headers: bool, secure_cookies: bool
):
    wanted = "[bool(s.SECURE_PROXY_SSL_HEADER), s.SESSION_COOKIE_SECURE]"
    found = site_settings(tmp_path, f"DATABASE_PASSWORD=secret\n{lines}\n", wanted)
    assert found == [trusts_headers, secure_cookies]


def test_the_proxy_follows_the_published_port(tmp_path: Path):
    services = compose.services(tmp_path, WITH_PROXY + "WEB_PORT=8123\n")
    [port] = services["site"]["ports"]
    assert (port["published"], port["target"]) == ("8123", 8000)
    assert services["proxy"]["environment"]["UPSTREAM"] == "127.0.0.1:8123"


def test_the_proxy_restarts_with_the_site_and_does_not_wait_for_its_migrations(tmp_path: Path):
    dependency = compose.services(tmp_path, WITH_PROXY)["proxy"]["depends_on"]["site"]
    assert (dependency["restart"], dependency["condition"]) == (True, "service_started")


def test_the_image_changes_with_the_proxys_files_but_has_none_of_the_operators():
    folder = "packaging/container/proxy"
    command = ["git", "ls-files", "--cached", "--others", "--exclude-standard", folder]
    listing = subprocess.check_output(command, cwd=ROOT, text=True)
    lines = (ROOT / ".dockerignore").read_text().splitlines()
    included = {line.removeprefix("!") for line in lines if line.startswith(f"!{folder}")}
    assert included == set(listing.split())


def mounts_on(target: str, service: dict[str, Any]) -> list[tuple[str, str]]:
    return [(one["type"], one["source"]) for one in service["volumes"] if one["target"] == target]


def test_nightly_backups_go_to_a_volume_of_their_own(tmp_path: Path):
    site = compose.services(tmp_path)["site"]
    assert mounts_on(site["environment"]["BACKUP_DIR"], site) == [("volume", "backups")]


def test_an_empty_setting_turns_nightly_backups_off(tmp_path: Path):
    site = compose.services(tmp_path, compose.SETTINGS + "BACKUP_DIR=\n")["site"]
    assert site["environment"]["BACKUP_DIR"] == ""


def test_an_operators_disk_replaces_the_backup_volume(tmp_path: Path):
    override = "services: {site: {volumes: ['/mnt/disk:/backups']}}"
    (tmp_path / "compose.override.yaml").write_text(override)
    site = compose.services(tmp_path)["site"]
    assert mounts_on(site["environment"]["BACKUP_DIR"], site) == [("bind", "/mnt/disk")]
    assert mounts_on("/data", site) == [("volume", "data")]


def test_the_name_that_doctor_suggests_for_a_mail_relay_is_the_server(tmp_path: Path):
    site = compose.services(tmp_path)["site"]
    assert site["extra_hosts"] == [f"{DOCKER_HOST_NAME}=host-gateway"]
