"""Gives every Python process that has this folder on its `PYTHONPATH` the campaign's clock."""

import os
import runpy

runpy.run_path(os.path.join(os.path.dirname(__file__), "..", "clock.py"))["follow"]()
