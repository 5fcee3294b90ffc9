"""Course files, which describe a game, a tournament and its marks in the TOML of `run --config`.

`reading` needs no database, because `run` uses it before Django is set up.
"""
