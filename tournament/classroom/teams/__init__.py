"""Team workflows: forming teams, invitations, assignment by staff, and baseline teams.

Start with `membership`, which has the students' operations. The models are in `domain.agents`.
"""
