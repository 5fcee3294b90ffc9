"""Importing a learning platform's download into a course, and uploading on behalf of a team.

An import has three steps. `staging.py` stores the download until it is confirmed, `import_plan.py`
decides what it would change, and `services.py` applies that plan. Start with `import_plan.py`.
"""
