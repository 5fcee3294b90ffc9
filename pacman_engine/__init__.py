"""The engine for Pacman capture the flag: layouts, rules, referee, replays and command line.

Start with `state` and `rules` for the game itself, `referee` for playing one match, and `job` for
the three matches of a pairing. `teams` loads and sandboxes students' code, which uses the API in
`agent_api`. Only dedicated modules perform I/O.
"""

ENGINE_VERSION = "3"
"""Change this whenever the engine could play a given match differently, and keep the previous
version in `pacman_engine.versions`.
"""
