"""Fixtures for the C and JavaScript sandbox runtimes, which are compared with the Python runtime.

The C runtime is built with sanitizers, and the JavaScript runtime runs in each browser.
"""

from __future__ import annotations

from contextlib import ExitStack
from functools import cache

import pytest

from pacman_engine.runtime import current_image

from .browser_host import IN_BROWSERS, open_browser
from .native_guests import start_native_host


@pytest.fixture(scope="package")
def tab_in():
    """Provide `tab_in(browser)`, which returns one shared tab per browser for this package."""
    with ExitStack() as stack:
        yield cache(lambda browser: stack.enter_context(open_browser(browser)))


@pytest.fixture(params=IN_BROWSERS)
def tab(request, tab_in):
    return tab_in(request.param)


@pytest.fixture(scope="module")
def native_talk(tmp_path_factory):
    with start_native_host(current_image(), tmp_path_factory.mktemp("talk")) as wit_world:
        yield wit_world


@pytest.fixture(params=["native", *IN_BROWSERS])
def wit_world(request, tab_in):
    """Return the functions that a sandbox runtime provides to its guests, once for each runtime."""
    if request.param == "native":
        return request.getfixturevalue("native_talk")
    return tab_in(request.param).talk(current_image())
