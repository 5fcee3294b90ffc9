"""Playing one match, recording it as a replay, and verifying or showing that replay.

Start with `referee`, then read `replay`. `rerun` runs a replay's agents again, and `playback`
converts a replay into frames.
"""
