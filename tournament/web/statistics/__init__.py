"""The statistics pages, a team's statistics and a tournament's highlights.

The presenters serve both the site and the static report, which differ only in their `links`. Start
with `page.py` and `coach.py`, which assemble the cards.
"""
