"""Playing one match, recording it as a replay, and verifying or showing that replay.

Start with `referee`, then read `replay`. `rerun` runs a replay's agents again, `playback`
converts a replay into frames, and `analysis` says what each agent did.
"""
