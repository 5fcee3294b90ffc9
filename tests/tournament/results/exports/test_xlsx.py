"""Tests for writing Excel workbooks."""

from __future__ import annotations

import errno
import io

import pytest
from xlsxwriter.packager import Packager

from tournament.results.exports.rows import Rows
from tournament.results.exports.xlsx import write_workbook


def test_a_full_disk_is_reported_as_an_os_error(monkeypatch):
    def fail(self):
        self.workbook.worksheets()[0]._opt_close()
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr(Packager, "_create_package", fail)
    with pytest.raises(OSError, match="No space left"):
        write_workbook(io.BytesIO(), "standings", Rows({"team": str}, ["Owls"]))
