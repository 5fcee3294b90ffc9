"""Matches outside tournaments: trial matches, practice and the comparison of two submissions.

`standalone_match` plays all of them. For a level, `plan` chooses the trial matches, `matches`
plays one, and `strength` weighs the results.
"""
