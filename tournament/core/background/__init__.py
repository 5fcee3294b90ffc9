"""Background work: tasks are stored as database rows and run by Celery workers.

Start with `work.py`, which defines a task's states and leases. `work_queue.py` registers and runs
the kinds of task, and `mail.py` builds email delivery on both.
"""
