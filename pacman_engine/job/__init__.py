"""Creating and playing jobs. A job computes one pairing, which is three matches between two teams.

A job's spec fully determines it, so playing a job involves no further random choices. Matches 1 and
2 use the same layout, with the sides swapped and different seeds. Match 3 uses another layout and
randomly chosen sides. The spec and the result are plain JSON. Start with `spec`, then read `play`
and `result_check`.
"""

from pacman_engine.job.outcome import job_outcome, representative
from pacman_engine.job.play import JobError, play_job
from pacman_engine.job.result_check import check_result
from pacman_engine.job.spec import job_spec

__all__ = [
    "JobError",
    "check_result",
    "job_outcome",
    "job_spec",
    "play_job",
    "representative",
]

# PyMW names a task after its function's module, and volunteers accept only the released name.
play_job.__module__ = JobError.__module__ = __name__
