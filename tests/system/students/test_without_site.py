"""A student's work before `login`, on the computers of `test_journey.py`.

The package has none of the site's files, so that a change to the site does not repeat these tests.
"""

import shutil
import subprocess
import sys

import pytest

from tests.live_site import ROOT
from tests.system.students.computers import COMPUTERS, WITH_SITE_FILES, new_computer


@pytest.fixture(scope="module")
def wheel(tmp_path_factory):
    project = tmp_path_factory.mktemp("project")
    for name in ("pacman_engine", "pymw_bridge"):
        shutil.copytree(ROOT / name, project / name)
    for name in ("pyproject.toml", ".gitignore"):
        shutil.copy(ROOT / name, project)
    for name in ("tournament", "templates", "static", "docs"):
        (project / name).mkdir()
    (project / "tournament" / "__init__.py").write_text('__version__ = "1"\n')
    (project / "README.md").touch()
    build = [sys.executable, "-m", "hatchling", "build", "-t", "wheel"]
    subprocess.run(build, cwd=project, check=True)
    (built,) = project.glob("dist/*.whl")
    return built


@pytest.mark.conda
@pytest.mark.long
@pytest.mark.parametrize("name", COMPUTERS)
def test_a_student_works_on_their_own_computer(name, wheel, tmp_path):
    with new_computer(name, tmp_path) as computer:
        computer.install(computer.path(wheel))
        computer.take_steps(["without_site.py"], f"not ({' or '.join(WITH_SITE_FILES)})")
