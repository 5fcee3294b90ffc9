"""Tests for the settings and the data folder of the demo with volunteers."""

from __future__ import annotations

import os
from unittest.mock import patch

import pytest
from django.core.management import CommandError

from tournament.processes.demo.volunteers import clients, environment


def test_the_demo_shares_only_the_runtime_images_with_a_real_site(tmp_path):
    real = {"DATABASE_URL_FILE": "x", "CELERY_BROKER_URL": "x", "SITE_URL": "x", "EMAIL_HOST": "x"}
    given = {**real, "VAR_DIR": str(tmp_path), "WEB_HOST": "x", "WEB_PORT": "8001"}
    with patch.dict(os.environ, given, clear=True):
        environment.use_demo_settings()
        variables = dict(os.environ)
    assert not real.keys() & variables.keys()
    assert variables["VAR_DIR"] == str(tmp_path / environment.FOLDER_NAME)
    assert variables["IMAGES_DIR"] == str(tmp_path / "images")
    assert (variables["WEB_HOST"], variables["WEB_PORT"]) == ("127.0.0.1", "8001")


def test_only_the_demos_own_data_is_deleted(tmp_path):
    folder = tmp_path / environment.FOLDER_NAME
    (folder / "clients").mkdir(parents=True)
    (folder / "link").symlink_to(tmp_path)
    for site in (folder, tmp_path):
        (site / "site.sqlite3").touch()
    environment.delete_earlier_run(folder)
    with pytest.raises(CommandError):
        environment.delete_earlier_run(tmp_path)
    assert not list(folder.iterdir())
    assert (tmp_path / "site.sqlite3").exists()


def test_two_demos_cannot_use_one_folder(tmp_path):
    with environment.locked(tmp_path), pytest.raises(CommandError), environment.locked(tmp_path):
        pass


def test_a_missing_client_is_reported_with_its_package(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(CommandError, match="boinc-client"):
        clients.find_client()
