"""Team workflows: forming teams, invitations, assignment by staff, and baseline teams.

Start with `membership`, which has the operations that students perform. The models are in
`tournament.domain.agents`.
"""
