"""The site's central models, with their states, queries and permissions.

A course has teams, a team submits agents, and a tournament plays jobs between those agents. Start
with `agents/models.py` and `tournaments/models/`. The workflows that change these models are in the
higher layers.
"""
