"""Statistics of how teams play, from single matches up to a whole course.

Each match is counted once (`match_figures`). A tournament's counted matches add up to a `summary`,
which a background worker stores (`recount`) and pages read (`stored_summaries`). An `overview` adds
up the summaries of several tournaments, and `findings` decides what is more than luck.
"""
