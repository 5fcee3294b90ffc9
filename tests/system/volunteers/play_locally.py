"""Plays all jobs of a site by the interface multicore (`python -m`, with its VAR_DIR).

Prints, by the key of a job, the evidence digests of its matches. Writes nothing into the site.
"""

from __future__ import annotations

import json
import os
import sys

import django


def digests() -> dict[str, list[str]]:
    """What the jobs come to on this machine; all are submitted before the first is awaited."""
    from pymw_bridge import Master, get_interface
    from tournament.core.files import store
    from tournament.domain.tournaments.models import Job
    from tournament.pipeline.dispatch.dispatcher import PLAY

    with Master(get_interface("multicore", workers=os.cpu_count() or 1)) as master:
        tasks = {}
        for job in Job.objects.all():
            teams = job.spec["teams"]
            files = {team["file"]: str(store.path(team["sha256"])) for team in teams}
            pairs = [(path, name) for name, path in files.items()]
            tasks[job.key] = master.submit_task(PLAY, input_data=(job.spec,), data_files=pairs)
        return {
            key: [match["evidence_digest"] for match in task.result()["matches"]]
            for key, task in tasks.items()
        }


if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    json.dump(digests(), sys.stdout)
