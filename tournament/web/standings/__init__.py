"""The leaderboard, and the cross-table and rating plots that other pages show.

The numbers come from `tournament.results`. Start with `views.py`.
"""
