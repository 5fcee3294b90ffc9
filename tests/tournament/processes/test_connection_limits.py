"""Tests that the web server's connection limit fits the limit on open files."""

from __future__ import annotations

import subprocess
import sys

import pytest

SCRIPT = """
import resource, sys
from tournament.processes.connection_limits import connection_limit, raise_open_file_limit
resource.setrlimit(resource.RLIMIT_NOFILE, (256, int(sys.argv[1])))
raise_open_file_limit(10_000)
print(resource.getrlimit(resource.RLIMIT_NOFILE)[0], connection_limit())
"""


@pytest.mark.parametrize("hard", [256, 1024])
def test_the_soft_limit_is_raised_and_leaves_room_for_files(hard):
    output = subprocess.check_output([sys.executable, "-c", SCRIPT, str(hard)])
    soft, connections = map(int, output.split())
    assert soft == hard
    assert hard // 2 <= connections <= hard - 128
