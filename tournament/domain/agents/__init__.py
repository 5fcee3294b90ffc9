"""Teams and their submissions. A submission is stored as an `Agent` row.

Start with `models.py`. `active_version.py` decides which of a team's submissions plays.
"""
