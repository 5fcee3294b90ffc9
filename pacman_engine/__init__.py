"""The engine for Pacman capture the flag: layouts, rules, referee, replays and command line.

Start with `state` and `rules` for the game itself, `match` for playing one match, and `job` for
playing a series of three matches between two teams. `teams` loads and sandboxes students' code,
which uses the API in `agent_api`.
"""

ENGINE_VERSION = "3"
"""Change this whenever the engine could play a given match differently, and keep the previous
version in `pacman_engine.runtime.versions`.
"""

PROTOCOL = 3
"""Version of the protocol between referee and sandbox. Increase it whenever a message changes.

Each runtime image supports exactly one version.
"""
