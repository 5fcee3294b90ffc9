"""The workflow that leads from a team's upload to a stored match result.

Read the subpackages in order. `submissions` stores and checks uploads, `planning` starts a
tournament and creates its jobs, and `dispatch` runs the jobs and stores their results. `controls`,
`job_controls` and `entry_controls` have the instructor's actions on a started tournament.
"""
