"""Tests that `doctor` imports the packages in `NATIVE_PACKAGES` as an agent would."""

from __future__ import annotations

import re
from io import StringIO

import pytest
from django.core.management import call_command

from tests.native_packages import write_packages

pytestmark = [pytest.mark.system, pytest.mark.django_db, pytest.mark.usefixtures("runtime_image")]


def installed(name, source, *, requested=True):
    info = f"{name}-1.dist-info"
    return {
        f"{name}/__init__.py": source,
        f"{info}/METADATA": f"Name: {name}\nVersion: 1\n",
        f"{info}/RECORD": f"{name}/__init__.py,,\n",
        **({f"{info}/REQUESTED": ""} if requested else {}),
    }


@pytest.fixture
def doctor(settings, monkeypatch, tmp_path):
    settings.NATIVE_TRUSTED = True

    def run(files):
        if files is not None:
            monkeypatch.setenv("NATIVE_PACKAGES", str(write_packages(tmp_path / "packages", files)))
        call_command("doctor", stdout=(out := StringIO()))
        return out.getvalue()

    return run


def test_each_package_is_reported_as_working_broken_or_unsupported(doctor):
    out = doctor(
        installed("mazetools", "")
        | installed("scipy", "", requested=False)
        | installed("dependency", "1 / 0", requested=False)
        | installed("threaded", "import threading; threading.Thread(target=print).start()")
        | installed("crashing", "import os; os._exit(3)")
        | installed("tensorflow", "")
    )
    assert "agents can import: mazetools, scipy\n" in out
    assert re.search(r"W062: .*threaded.*can't start new thread", out)
    assert re.search(r"W062: .*crashing.*code 3", out)
    assert re.search(r"W063: tensorflow .*threads", out)
    assert "dependency" not in out


@pytest.mark.root  # Otherwise the jail has the site's own user.
def test_a_folder_that_only_its_owner_can_read_is_reported(doctor, tmp_path):
    doctor(installed("scipy", ""))
    (tmp_path / "packages").chmod(0o700)
    assert re.search(r"W062: .*scipy", doctor(None))


def test_an_empty_folder_is_reported(doctor, tmp_path):
    (tmp_path / "packages").mkdir()
    assert "W064" in doctor({})


def test_keras_without_torch_is_explained(doctor):
    assert "install torch" in doctor(installed("keras", "import torch"))


def test_a_native_backend_without_packages_is_pointed_out(doctor):
    assert "NATIVE_PACKAGES is not set" in doctor(None)


def test_nothing_is_imported_while_the_native_backend_is_off(doctor, settings):
    settings.NATIVE_TRUSTED = False
    assert "W062" not in doctor(installed("scipy", "1 / 0"))
