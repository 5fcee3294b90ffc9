"""The modules that agents import under the Berkeley contest's names, such as `util` and `game`.

Most files only re-export code from `agent_api` and add snake_case aliases. Start reading at
`agent_api/importing.py`, which maps the contest's names to these files.
"""
