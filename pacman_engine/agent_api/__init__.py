"""The API that students' agents use, compatible with the Berkeley capture-the-flag contest.

Agents may import a module as `captureAgents`, as `contest.capture_agents`, or by a mix of the two
such as `contest.captureAgents`. All these names resolve to the same module in `modules/`. The
imports work only after `importing.install()` (in a team's child process) or inside
`importing.installed()` (for comparisons and tests).

Start reading at `capture_agent.py` and `game_state.py`. The engine calls a loaded team through
`agent_adapter.py`.
"""
