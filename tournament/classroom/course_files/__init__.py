"""Course files: the TOML files of `run --config`, which describe a game, tournament and marks.

`reading` needs no database, because the `run` command uses it before Django is set up.
"""
