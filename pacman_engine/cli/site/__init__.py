"""The commands that use a site's API, each in a module of its own name.

Start with `command`, which they all use. `check` and `text` format the site's answers. The options
are defined in `pacman_engine.cli.site_parser`.
"""
