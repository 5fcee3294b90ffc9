"""The API that students' agents use, compatible with the Berkeley capture-the-flag contest.

One implementation serves `captureAgents`, `contest.capture_agents` and all mixed forms. These names
resolve to the modules in `modules/`, but only after `importing.install()` (in a team's child
process) or inside `importing.installed()` (for comparisons and tests). Start reading at
`capture_agent.py` and `game_state.py`. `agent_adapter.py` is how the engine calls a loaded team.
"""
