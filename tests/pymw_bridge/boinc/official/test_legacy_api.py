"""Tests for using an official BOINC project through the legacy PyMW API."""

from __future__ import annotations

import pytest

import pymw_bridge.compat as pymw
from pymw_bridge import InterfaceException
from pymw_bridge.interpreter.images import ImageStore
from tests.pymw_bridge.boinc.official.fake_server import KEY
from tests.pymw_bridge.boinc.official.hosts import VolunteerLoop
from tests.pymw_bridge.master import jobs


@pytest.fixture
def interface(url, tmp_path, monkeypatch):
    """The legacy `BOINCInterface` for the project's URL, with a dummy runtime image."""
    monkeypatch.setenv("PYMW_OFFICIAL_KEY", KEY)
    monkeypatch.setattr("pymw_bridge.boinc.tasks.payload.function_image", lambda store: image)
    image = ImageStore(tmp_path / "images").keep(b"no image")
    return pymw.interfaces.boinc.BOINCInterface(url, poll=0.1)


def test_set_boinc_args_sets_the_replication_and_quorum(interface, project):
    interface.set_boinc_args(target_nresults=3, min_quorum=2)
    with (
        pymw.PyMW_Master(interface=interface) as master,
        VolunteerLoop(project, interface.poll_now),
    ):
        task = master.submit_task(jobs.add, (3, 4))
        assert master.get_result(task) == (task, 7)
    (job,) = project.jobs.values()
    assert (job.copies, job.quorum) == (3, 2)


def test_a_quorum_above_the_maximum_is_rejected(interface):
    with pytest.raises(InterfaceException, match="<= 5; got quorum=6"):
        interface.set_boinc_args(min_quorum=6)
    interface.close()
