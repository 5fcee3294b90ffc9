"""Tests for reading and validating settings from environment variables."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

import pytest
from django.core.exceptions import ImproperlyConfigured

from tournament.core import env


def test_a_value_can_be_read_from_a_file(monkeypatch, tmp_path):
    (tmp_path / "key").write_text("kept in a file\n")
    monkeypatch.setenv("PASS_FILE", str(tmp_path / "key"))
    assert env.text("PASS") == "kept in a file"


def test_setting_both_a_value_and_its_file_is_rejected(monkeypatch, tmp_path):
    monkeypatch.setenv("PASS", "a")
    monkeypatch.setenv("PASS_FILE", str(tmp_path / "key"))
    with pytest.raises(ImproperlyConfigured, match="not both"):
        env.text("PASS")


def test_a_missing_file_is_named_in_the_error(monkeypatch, tmp_path):
    monkeypatch.setenv("PASS_FILE", str(tmp_path / "none"))
    with pytest.raises(ImproperlyConfigured, match=r"PASS_FILE.*No such file"):
        env.text("PASS")


@pytest.mark.parametrize(
    ("value", "expected"), [("1", True), ("On", True), ("", False), ("no", False)]
)
def test_a_flag_is_parsed_as_true_or_false(monkeypatch, value, expected):
    monkeypatch.setenv("SWITCH", value)
    assert env.flag("SWITCH") is expected


def test_an_invalid_flag_is_rejected(monkeypatch):
    monkeypatch.setenv("SWITCH", "maybe")
    with pytest.raises(ImproperlyConfigured, match="SWITCH must be 1 or 0"):
        env.flag("SWITCH")


@pytest.mark.parametrize("value", ["x", "-1", "11", "1.5", "", "٣"])
def test_an_invalid_or_out_of_range_number_is_rejected(monkeypatch, value):
    monkeypatch.setenv("COUNT", value)
    with pytest.raises(ImproperlyConfigured, match="COUNT must be a whole number from 0 to 10"):
        env.number("COUNT", 5, maximum=10)


def test_an_invalid_choice_lists_the_allowed_values(monkeypatch):
    monkeypatch.setenv("MODE", "closed")
    with pytest.raises(ImproperlyConfigured, match="one of open, invite"):
        env.choice("MODE", "open", ("open", "invite"))


def test_names_are_split_at_commas(monkeypatch):
    monkeypatch.setenv("HOSTS", " a.example, ,b.example")
    assert env.names("HOSTS") == ["a.example", "b.example"]


def test_concurrent_callers_create_only_one_secret_key(tmp_path):
    path = tmp_path / "secret_key"
    with ThreadPoolExecutor(8) as pool:
        keys = set(pool.map(lambda _: env.secret_key("NO_SUCH_KEY", path), range(16)))
    assert len(keys) == 1
    assert path.stat().st_mode & 0o777 == 0o600
    assert [p.name for p in tmp_path.iterdir()] == ["secret_key"]


def test_a_short_secret_key_is_rejected(monkeypatch, tmp_path):
    monkeypatch.setenv("KEY", "short")
    with pytest.raises(ImproperlyConfigured, match="at least 32"):
        env.secret_key("KEY", tmp_path / "key")


def load_settings(tmp_path, expression: str, **values: str) -> subprocess.CompletedProcess[str]:
    code = f"import json; from tournament import settings as s; print(json.dumps({expression}))"
    keep = {name: os.environ[name] for name in ("PATH", "HOME") if name in os.environ}
    return subprocess.run(
        [sys.executable, "-c", code],
        env={**keep, "VAR_DIR": str(tmp_path / "var"), **values},
        capture_output=True,
        text=True,
    )


def test_the_defaults_are_a_private_site_on_this_machine(tmp_path):
    done = load_settings(
        tmp_path,
        "[s.DEBUG, s.ALLOWED_HOSTS, s.DATABASES['default']['ENGINE'], s.ALLOW_LIGHT_ISOLATION]",
    )
    debug, hosts, engine, light = json.loads(done.stdout)
    assert (debug, light) == (False, False)
    assert set(hosts) == {"localhost", "127.0.0.1", "[::1]"}
    assert engine == "django.db.backends.sqlite3"
    assert (tmp_path / "var").stat().st_mode & 0o777 == 0o700
    assert (tmp_path / "var" / "secret_key").stat().st_mode & 0o777 == 0o600


def test_by_default_agents_are_sandboxed_and_images_are_stored_in_var(tmp_path):
    values_code = "[s.SANDBOX, s.NATIVE_TRUSTED, str(s.IMAGES), str(images_folder())]"
    expression = f"(lambda images_folder: {values_code})({IMAGES_FOLDER})"
    own = str(tmp_path / "var" / "images")
    assert json.loads(load_settings(tmp_path, expression).stdout) == ["wasm", False, own, own]
    (tmp_path / "where").write_text("/srv/images\n")
    done = load_settings(tmp_path, expression, IMAGES_DIR_FILE=str(tmp_path / "where"))
    assert json.loads(done.stdout)[2:] == ["/srv/images"] * 2


IMAGES_FOLDER = "__import__('pacman_engine.runtime', fromlist=['x']).images_folder"


def test_https_turns_on_the_secure_cookies(tmp_path):
    done = load_settings(
        tmp_path,
        "[s.SESSION_COOKIE_SECURE, s.CSRF_COOKIE_SECURE, s.SECURE_SSL_REDIRECT, s.ALLOWED_HOSTS]",
        SITE_URL="https://contest.example/",
    )
    assert json.loads(done.stdout)[:3] == [True, True, True]
    assert "contest.example" in json.loads(done.stdout)[3]


def test_the_file_broker_uses_the_projects_own_transport(tmp_path):
    transport = "type(__import__('kombu').Connection(s.CELERY_BROKER_URL).transport).__module__"
    assert (
        json.loads(load_settings(tmp_path, transport).stdout) == "tournament.core.background.broker"
    )


@pytest.mark.parametrize("password", ["p%40s%2Fs", "p@s/s"])
def test_mysql_uses_utf8mb4_and_the_given_socket(tmp_path, password):
    done = load_settings(
        tmp_path,
        "s.DATABASES['default']",
        DATABASE_URL=f"mysql://u:{password}@localhost/contest?unix_socket=/run/db.sock",
    )
    database = json.loads(done.stdout)
    assert database["PASSWORD"] == "p@s/s"
    assert database["OPTIONS"]["charset"] == "utf8mb4"
    assert database["OPTIONS"]["unix_socket"] == "/run/db.sock"


@pytest.mark.parametrize(
    ("name", "value", "sentence"),
    [
        ("DEBUG", "perhaps", "DEBUG must be 1 or 0"),
        ("DATABASE_URL", "postgres://u@h/d", "sqlite or mysql"),
        ("DATABASE_URL", "nonsense", "DATABASE_URL must look like"),
        ("SITE_URL", "contest.example", "SITE_URL must be a URL"),
        ("SITE_URL", "https://uni.example/pacman/", "SITE_URL must end after the host"),
        ("CELERY_BROKER_URL", "redi://localhost", "redi:// is not a supported"),
        ("CELERY_BROKER_URL", "localhost:6379", "CELERY_BROKER_URL must look like redis://"),
        ("CELERY_BROKER_URL", "sqs://", "sqs:// is missing"),
        ("CELERY_BROKER_URL", "redis://host:port", "host or port"),
        ("EMAIL_USE_SSL", "maybe", "EMAIL_USE_SSL must be 1 or 0"),
        ("REGISTRATION", "closed", "REGISTRATION must be one of"),
        ("REGISTRATION", "invite", "REGISTRATION_INVITE_CODE"),
        ("REGISTRATION", "domain", "REGISTRATION_DOMAINS"),
        ("UPLOAD_MAX_BYTES", "10", "UPLOAD_MAX_BYTES must be a whole number"),
        ("SECRET_KEY", "short", "SECRET_KEY must be at least 32"),
        ("VAR_DIR", "/proc/none", "directory named in VAR_DIR"),
        ("TIME_ZONE", "Mars/Olympus", "TIME_ZONE"),
        ("PYMW_INTERFACE", "teleport", "PYMW_INTERFACE must be one of"),
        ("SANDBOX", "none", "SANDBOX must be one of wasm, native, process"),
        ("SANDBOX", "native", "SANDBOX=native requires NATIVE_TRUSTED=1"),
        ("SANDBOX", "process", "requires ALLOW_LIGHT_ISOLATION=1"),
    ],
)
def test_an_invalid_setting_stops_startup_with_a_clear_message(tmp_path, name, value, sentence):
    done = load_settings(tmp_path, "1", **{name: value})
    assert done.returncode != 0
    assert done.stderr.splitlines()[-1].startswith("django.core.exceptions.ImproperlyConfigured: ")
    assert sentence in done.stderr.splitlines()[-1]


@pytest.mark.parametrize(
    "end", ["/pacman", "?a=1", "#top", "?", ":port", ":99999", ",b", "@b", "["]
)
def test_an_origin_has_only_a_scheme_a_host_and_a_port(end, monkeypatch):
    monkeypatch.setenv("ORIGIN", "https://[::1]:8443/")
    assert env.origin("ORIGIN", "") == "https://[::1]:8443"
    monkeypatch.setenv("ORIGIN", f"https://contest.example{end}")
    with pytest.raises(ImproperlyConfigured, match="ORIGIN"):
        env.origin("ORIGIN", "")
