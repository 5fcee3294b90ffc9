"""Result validation: the transitioner, the quorum rules, host reputation and purging.

Start with `daemon.Daemon`, which applies the pure functions in the other modules to the store.
"""
