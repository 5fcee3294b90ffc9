"""Run the agent API tests again inside the WebAssembly sandbox.

The sandboxed guest has a different Python build, 32-bit integers and different hash values.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from tests.pymw_bridge.interpreter.guests import result_of

TESTS = Path(__file__).parents[2]
HERE = "pacman_engine/agent_api"
MODULES = {
    # The minimum number of tests in each module that must pass in the sandbox.
    "test_capture_agent": 7,
    "test_containers": 17,
    "test_copies": 12,
    "test_distances": 9,
    "test_api_surface": 104,
    "test_golden_facts": 32,
    "test_grid": 9,
    "test_agent_adapter": 14,
    "test_spelling": 19,
    "test_states": 21,
    "test_agent_rules": 19,
    "test_name_collisions": 30,
    "test_ordering_and_equality": 32,
}

SKIPPED_IN_GUEST = {
    "test_an_agent_without_choose_action_exits",  # captures output
    "test_importing_the_api_does_not_use_the_global_rng",  # starts a process
    "test_sets_of_positions_are_iterated_alike_in_every_process",  # starts processes
}


def files_for_guest(module: str) -> dict[str, str | bytes]:
    needed = ("__init__", "boards", "guest_pytest", "test_states", module)
    names = ["pacman_engine/__init__.py", *(f"{HERE}/{name}.py" for name in needed)]
    content: dict[str, str | bytes] = {"tests/__init__.py": ""}
    golden = [str(path.relative_to(TESTS)) for path in (TESTS / "data/golden").glob("*.*")]
    for name in [*names, *golden]:
        content[f"tests/{name}"] = (TESTS / name).read_bytes()
    return content


@pytest.mark.parametrize("module", MODULES)
def test_the_agent_api_is_the_same_in_the_guest(module: str) -> None:
    source = f"""
        import json
        from tests.pacman_engine.agent_api import guest_pytest
        result = json.loads(guest_pytest.main("tests.pacman_engine.agent_api.{module}"))
    """
    outcome: dict[str, Any] = result_of(source, files_for_guest(module), seconds=600)
    assert outcome["failed"] == {}
    assert set(outcome["left_out"]) <= SKIPPED_IN_GUEST
    assert outcome["passed"] >= MODULES[module]
