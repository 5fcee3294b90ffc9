"""File storage and downloads.

Start with `store.py`, the content-addressed store that holds submissions, replays and logs.
`downloads.py` sends large files to browsers, and `disk.py` measures the free space.
"""
