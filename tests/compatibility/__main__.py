"""Adds a release's meanings to the record: `python -m tests.compatibility COMMIT`.

The commit's own code interprets the inputs. Intended differences that it has become the record.
"""

import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import tomlkit

from tests.compatibility import record

ROOT = Path(__file__).parents[2]
INTERPRET = """
import json, sys, django
django.setup()
from django.core.management import call_command
from django.test.utils import setup_test_environment
from tests.compatibility import meanings, record
setup_test_environment()
call_command("migrate", verbosity=0)
known, found = record.read_record(), {}
for kind, (inputs, interpret) in meanings.KINDS.items():
    earlier = [] if kind in meanings.LISTED else known.get(kind, [])
    found[kind] = {name: interpret(name) for name in sorted({*inputs(), *earlier})}
with open("meanings.json", "w") as file:
    json.dump(found, file)
"""


def meanings_of(commit):
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        files = subprocess.check_output(["git", "archive", commit], cwd=ROOT)
        subprocess.run(["tar", "-x"], input=files, cwd=folder, check=True)
        shutil.copytree(record.RECORD.parent, folder / "tests/compatibility", dirs_exist_ok=True)
        site = {
            "DJANGO_SETTINGS_MODULE": "tournament.settings",
            "DEBUG": "1",
            "IMAGES_DIR": os.environ.get("IMAGES_DIR", str(ROOT / "var/images")),
            "PATH": os.environ["PATH"],
            "PYTHONPATH": name,
        }
        subprocess.run([sys.executable, "-c", INTERPRET], cwd=folder, env=site, check=True)
        return json.loads((folder / "meanings.json").read_text("utf-8"))


def renew(release):
    known, document = record.read_record(), record.read_differences()
    for kind, meanings in release.items():
        own, intended = known.get(kind, {}), record.intended(kind)
        for name, meaning in meanings.items():
            changed = name in own and record.difference(own[name], meaning)
            if changed and changed == intended.get(name):
                for group in document["difference"]:
                    group.get(kind, {}).pop(name, None)
            else:
                meanings[name] = record.merged(own.get(name), meaning)
                if changed and own[name]:
                    print(f"{kind}: {name!r} differs in this release: {changed}")
    groups = document.get("difference", [])
    for at, group in reversed([*enumerate(groups)]):
        if not any(group.get(kind) for kind in release):
            del groups[at]
    record.write_record(release)
    record.DIFFERENCES.write_text(tomlkit.dumps(document), "utf-8")


if __name__ == "__main__":
    (commit,) = sys.argv[1:]
    renew(meanings_of(commit))
