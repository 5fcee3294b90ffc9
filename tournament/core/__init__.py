"""Infrastructure for the site that does not depend on any of its apps or models.

It covers settings helpers, database connections, file storage, background work and HTTP limits.
Start with `background/work.py` and `work_queue.py` for background tasks, and `database/locks.py`
for the locking rules.
"""
