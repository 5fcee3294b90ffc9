"""Play loads the image with numpy if only the course's library needs it."""

import pytest
from playwright.sync_api import expect

from tests.system.browser.test_course_game import SET_GAME
from tests.system.browser.test_play import AGENT, press, visit, write

SOURCE = b"import numpy\nTOTAL = int(numpy.arange(4).sum())\n"


@pytest.mark.usefixtures("numpy_image")
def test_a_team_that_never_names_numpy_plays_with_a_library_that_does(site, open_page, request):
    request.addfinalizer(lambda: site.run("manage.py", "shell", "-c", SET_GAME % "None"))
    site.run("manage.py", "shell", "-c", SET_GAME % f"Library({{'sums.py': {SOURCE}}}), length=8")
    page = visit(open_page())
    write(page, AGENT.format("import sums; raise ValueError(f'total {sums.TOTAL}')"))
    press(page, "Run")
    expect(page.locator(".play-exception")).to_contain_text("total 6")
    page.evaluate("localStorage.clear()")
