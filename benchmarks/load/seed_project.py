"""Script that adds hosts or workunits to the site that the environment variables configure.

python -m benchmarks.load.seed_project hosts NUMBER        prints [host ID, account key] pairs
python -m benchmarks.load.seed_project workunits NUMBER    adds to the existing queue
"""

from __future__ import annotations

import argparse
import json
import os
import sys

import django


def main() -> int:
    parser = argparse.ArgumentParser()
    parser.add_argument("what", choices=["hosts", "workunits"])
    parser.add_argument("number", type=int)
    options = parser.parse_args()
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    from benchmarks.load import boinc_factories  # needs `django.setup()`

    if options.what == "workunits":
        boinc_factories.add_workunits(options.number)
        return 0
    boinc_factories.publish_dummy_app()
    print(json.dumps(boinc_factories.add_hosts(options.number)))
    return 0


if __name__ == "__main__":
    sys.exit(main())
