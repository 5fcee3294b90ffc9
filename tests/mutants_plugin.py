"""Pytest plugin for `make mutants`, which runs pytest once for each mutant."""

import os
from pathlib import Path

import pytest
from hypothesis import Phase, settings

from tests import migrated_db
from tournament.processes import sandbox_images

# The set-up has built the image, and a mutated engine would ask for another one.
sandbox_images.prepare_image = lambda write: None
# Likewise, a mutated module in `core/database` would replace the checkout's migrated database.
migrated_db.ROOT = Path(os.environ["MUTANTS_CHECKOUT"])


@pytest.hookimpl(trylast=True)
def pytest_configure():
    """Repeat the same examples for every mutant, and do not shrink one that fails."""
    phases = [Phase.explicit, Phase.generate]
    settings.register_profile("mutants", settings(), phases=phases, derandomize=True)
    settings.load_profile("mutants")


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_collection_modifyitems(items):
    """Keep mutmut's order, fastest first. pytest-django would start with the database tests."""
    order = {item: ("db" in item.fixturenames, at) for at, item in enumerate(items)}
    yield
    items.sort(key=order.get)
