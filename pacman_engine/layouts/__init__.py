"""The built-in layouts (`*.lay`), generated mazes, and the reading and checking of users' layouts.

The `Layout` class is in `pacman_engine.layout`, because students' pickles name that module.
"""
