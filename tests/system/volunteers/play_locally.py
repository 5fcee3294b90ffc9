"""Plays all of a site's jobs locally with PyMW's `multicore` interface.

Run it with `python -m` and the site's `VAR_DIR`. It prints JSON that maps each job key to the
evidence digests of the job's matches. It does not change the site's data.
"""

from __future__ import annotations

import json
import os
import sys

import django


def digests() -> dict[str, list[str]]:
    """Play all jobs in parallel, and return a dict of job key to the matches' evidence digests."""
    from pacman_engine.job.documents import input_files
    from pymw_bridge import Master, get_interface
    from tournament.core.files import store
    from tournament.domain.tournaments.models import Job
    from tournament.pipeline.dispatch.job_tasks import PLAY_JOB_TASK

    with Master(get_interface("multicore", workers=os.cpu_count() or 1)) as master:
        tasks = {}
        for job in Job.objects.all():
            files = input_files(job.spec).items()
            pairs = [(str(store.path(sha256)), name) for name, sha256 in files]
            tasks[job.key] = master.submit_task(
                PLAY_JOB_TASK, input_data=(job.spec,), data_files=pairs
            )
        return {
            key: [match["evidence_digest"] for match in task.result()["matches"]]
            for key, task in tasks.items()
        }


if __name__ == "__main__":
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "tournament.settings")
    django.setup()
    json.dump(digests(), sys.stdout)
