"""Course workflows: creating and archiving a course, inviting people and removing them.

Start with `lifecycle`. The models are in `tournament.domain.courses`.
"""
