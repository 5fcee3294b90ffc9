"""Tests for the site's system checks, the `doctor` command and the safeguards of the demo."""

from __future__ import annotations

import re
import socket
from collections.abc import Callable
from datetime import datetime, time, timedelta
from io import StringIO
from typing import Any

import pytest
from django.core import checks
from django.core.management import CommandError, call_command
from django.core.signing import TimestampSigner
from django.test import Client
from django.utils import timezone

from pymw_bridge.interpreter.wasmtime_versions import RELEASE, SUPPORTED_UNTIL
from tournament.core import sandbox_backends
from tournament.processes.checks import demo_accounts_error
from tournament.web.pages.proxy_check import HEADER, new_token

pytestmark = pytest.mark.django_db


@pytest.fixture
def demo_account(make_user: Callable[..., Any]) -> Any:
    return make_user("demo-student", is_demo=True)


@pytest.fixture(autouse=True)
def _sound_site(settings: Any) -> None:
    settings.VAR.chmod(0o700)
    settings.DEBUG = True
    settings.SITE_URL = "http://127.0.0.1:8000"
    settings.ALLOWED_HOSTS = ["localhost", "127.0.0.1", "[::1]"]
    settings.HTTPS = False


def check_ids() -> set[str]:
    """Run the system checks, and return the IDs of the messages from this project's checks."""
    messages = checks.run_checks(databases=["default"])
    return {message.id for message in messages if message.id.startswith("tournament.")}


def test_demo_accounts_are_allowed_on_localhost(demo_account):
    assert demo_accounts_error("127.0.0.1") == ""
    assert "tournament.E001" not in check_ids()


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("DEBUG", False),
        ("SITE_URL", "https://contest.example"),
        ("ALLOWED_HOSTS", ["127.0.0.1", "contest.example"]),
        ("ALLOWED_HOSTS", ["*"]),
        ("ALLOWED_HOSTS", [".localdomain"]),
    ],
)
def test_demo_accounts_are_an_error_on_a_reachable_site(demo_account, settings, name, value):
    setattr(settings, name, value)
    assert "demo accounts" in demo_accounts_error()
    assert "tournament.E001" in check_ids()


@pytest.mark.parametrize("host", ["0.0.0.0", "::", "10.0.0.5", "contest.example", ""])
def test_the_web_server_refuses_a_public_address_with_demo_accounts(demo_account, host):
    with pytest.raises(CommandError, match="demo accounts") as refused:
        call_command("web", host=host, port=8000)
    assert refused.value.returncode == 2


def test_closed_demo_accounts_are_allowed(demo_account, settings):
    settings.DEBUG = False
    call_command("demo", close_accounts=True, stdout=StringIO())
    assert demo_accounts_error() == ""
    demo_account.refresh_from_db()
    assert not demo_account.is_active


def test_a_site_without_demo_accounts_may_listen_anywhere(bob, settings):
    settings.DEBUG = False
    assert demo_accounts_error("0.0.0.0") == ""


def test_var_must_be_private(settings):
    settings.VAR.chmod(0o755)
    assert "tournament.E003" in check_ids()


def test_var_must_exist(settings, tmp_path):
    settings.VAR = tmp_path / "nowhere"
    assert "tournament.E002" in check_ids()


def test_using_light_isolation_causes_a_warning(settings, light_isolation):
    assert "tournament.W001" not in check_ids()
    settings.SANDBOX = "process"
    assert "tournament.W001" in check_ids()
    assert "tournament.W002" not in check_ids()
    settings.ALLOW_LIGHT_ISOLATION = False
    assert "tournament.W002" in check_ids()


def test_a_missing_image_is_reported_with_the_build_command(settings, monkeypatch, tmp_path):
    monkeypatch.setenv("IMAGES_DIR", str(tmp_path))
    assert "tournament.W002" in check_ids()
    out = StringIO()
    call_command("doctor", stdout=out)
    assert f"backend wasm: {sandbox_backends.backend_status('wasm').missing}" in out.getvalue()
    assert "python -m pacman_engine image build" in out.getvalue()


def test_an_available_sandbox_is_reported_with_its_image(settings, runtime_image):
    assert "tournament.W002" not in check_ids()
    out = StringIO()
    call_command("doctor", stdout=out)
    assert f"backend wasm: available, image {runtime_image.sha256[:12]}" in out.getvalue()
    assert "backend for checking submissions: wasm" in out.getvalue()


def doctor_output():
    call_command("doctor", stdout=(out := StringIO()))
    return out.getvalue()


def test_doctor_warns_about_an_unexpected_image_that_the_site_still_uses(
    runtime_image, monkeypatch
):
    monkeypatch.setattr("pacman_engine.runtime.expected.IMAGE", runtime_image.sha256)
    assert "tournament.W060" not in doctor_output()
    monkeypatch.setattr("pacman_engine.runtime.expected.IMAGE", "5" * 64)
    out = doctor_output()
    assert re.search(f"tournament.W060: .*{runtime_image.sha256[:12]}.*{'5' * 12}", out)
    assert "backend wasm: available" in out


def test_doctor_warns_once_the_support_for_wasmtime_has_ended(time_machine):
    last_day = datetime.combine(SUPPORTED_UNTIL, time(12), timezone.get_current_timezone())
    time_machine.move_to(last_day)
    assert "tournament.W061" not in doctor_output()
    time_machine.move_to(last_day + timedelta(days=1))
    assert "tournament.W061" in doctor_output()


def test_missing_layers_of_the_native_jail_are_listed(settings, monkeypatch):
    assert "tournament.W005" not in check_ids()
    settings.NATIVE_TRUSTED = True
    monkeypatch.setattr(
        sandbox_backends, "missing_native_layers", lambda: ["Landlock", "bubblewrap"]
    )
    assert "tournament.W005" in check_ids()
    assert "Landlock; bubblewrap" in sandbox_backends.backend_status("native").missing
    out = StringIO()
    call_command("doctor", stdout=out)
    assert "backend native: requires Landlock; bubblewrap" in out.getvalue()


def test_deployment_checks_report_the_status_of_every_backend(settings):
    messages = checks.run_checks(include_deployment_checks=True)
    reported = [message.msg for message in messages if message.id == "tournament.I001"]
    assert [line.partition(":")[0] for line in reported] == [
        "backend wasm",
        "supported engine versions",
        f"wasmtime {RELEASE}",
        "numpy",
        "backend native",
        "backend for checking submissions",
    ]


def test_https_without_a_trusted_proxy_causes_a_warning(settings):
    settings.HTTPS = True
    assert "tournament.W003" in check_ids()
    settings.SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")
    assert "tournament.W003" not in check_ids()


def test_debug_is_allowed_only_on_localhost(settings):
    assert "tournament.E004" not in check_ids()
    settings.ALLOWED_HOSTS = ["contest.example"]
    assert "tournament.E004" in check_ids()


def test_doctor_reports_an_error_with_its_fix(settings):
    settings.VAR.chmod(0o755)
    out = StringIO()
    with pytest.raises(SystemExit) as ended:
        call_command("doctor", stdout=out)
    assert ended.value.code == 1
    assert "tournament.E003" in out.getvalue()
    assert "chmod 700" in out.getvalue()


def test_doctor_succeeds_if_there_are_only_warnings(settings):
    settings.SANDBOX = "process"
    out = StringIO()
    call_command("doctor", stdout=out)
    assert "tournament.W001" in out.getvalue()


def test_doctor_omits_silenced_checks(settings):
    settings.SANDBOX, settings.SILENCED_SYSTEM_CHECKS = "process", ["tournament.W001"]
    call_command("doctor", stdout=(out := StringIO()))
    assert "tournament.W001" not in out.getvalue()


@pytest.mark.parametrize("arguments", [["--port", "0"], ["--port", "x"], ["--port", "70000"]])
def test_an_invalid_port_is_rejected(arguments):
    with pytest.raises(CommandError, match="1 to 65535"):
        call_command("web", *arguments)


def test_the_demo_requires_debug_mode(settings):
    settings.DEBUG = False
    with pytest.raises(CommandError, match="with DEBUG=1") as refused:
        call_command("demo", stdout=StringIO())
    assert refused.value.returncode == 2


def test_the_demo_fails_early_if_its_port_is_in_use():
    with socket.create_server(("127.0.0.1", 0)) as server:
        port = server.getsockname()[1]
        with pytest.raises(CommandError, match=f"port {port} ") as refused:
            call_command("demo", port=port, stdout=StringIO())
    assert refused.value.returncode == 2


@pytest.mark.parametrize("wrong", ["--teams=1", "--teams=17", "--length=0", "--length=-1"])
def test_an_out_of_range_demo_size_is_rejected(wrong):
    with pytest.raises(CommandError, match=r"between [12] and") as refused:
        call_command("demo", wrong, stdout=StringIO())
    assert refused.value.returncode == 2


def test_the_arrival_endpoint_requires_a_signed_token():
    client = Client(SERVER_NAME="localhost")
    assert client.get("/arrival/").status_code == 404
    forged = TimestampSigner(key="k" * 50, salt="arrival").sign("doctor")
    assert client.get("/arrival/", headers={HEADER: forged}).status_code == 404
    reported = client.get("/arrival/", headers={HEADER: new_token()}).json()
    assert (reported["host"], reported["address"], reported["secure"]) == (
        "localhost",
        "127.0.0.1",
        False,
    )
