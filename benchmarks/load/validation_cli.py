"""Script that times how fast the server validates the results that BOINC clients reported.

    python -m benchmarks.load.validation_cli SPEC WORKUNITS

The outputs are real, and validation re-simulates their matches. SPEC is a JSON file with the spec
of the job that produced all the outputs. The script picks WORKUNITS workunits whose two results
have been reported. It runs the BOINC daemon until each has a canonical result, and prints
statistics as JSON. All other workunits are postponed.
"""

from __future__ import annotations

import argparse
import json
import os
import sys
import time
from pathlib import Path
from typing import Any

import django


def main() -> int:
    parser = argparse.ArgumentParser()
    parser.add_argument("spec", type=Path)
    parser.add_argument("workunits", type=int)
    options = parser.parse_args()
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    from benchmarks.load import validation  # needs `django.setup()`

    spec: dict[str, Any] = json.loads(options.spec.read_text("utf-8"))
    now = time.time()
    print(json.dumps(validation.measure(spec, options.workunits, now=now)))
    return 0


if __name__ == "__main__":
    sys.exit(main())
