"""Background work: tasks are stored as database rows and run by Celery workers.

Start with `work.py`, which defines the queue and its leases. `mail.py` builds email delivery on top
of that queue.
"""
