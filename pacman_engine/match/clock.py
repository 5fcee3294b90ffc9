"""The match clock, which enforces each agent's start-up, move and total time limits."""

from __future__ import annotations

from pacman_engine.state import AGENTS
from pacman_engine.teams.faults import FaultKind
from pacman_engine.teams.interface import TeamFault
from pacman_engine.teams.limits import TimeLimits

MIN_CALL_SECONDS = 0.001  # the code that calls an agent needs a positive time limit


class TimeLimitExceeded(Exception):
    """Raised when an agent's move is so late that it forfeits. `fault` holds the reason."""

    def __init__(self, fault: TeamFault) -> None:
        super().__init__(fault.message)
        self.fault = fault


class Clock:
    """Tracks the seconds used, and the time warnings received, by the four agents of one match."""

    def __init__(self, limits: TimeLimits) -> None:
        self.limits = limits
        self._startup = [0.0] * AGENTS
        self._total = [0.0] * AGENTS
        self._warnings = [0] * AGENTS

    def startup_left(self, agent: int) -> float:
        return max(self.limits.startup - self._startup[agent], MIN_CALL_SECONDS)

    def record_startup(self, agent: int, seconds: float) -> None:
        self._startup[agent] += seconds

    def move_left(self, agent: int) -> float:
        """Return the seconds that the agent's next move may take before it is interrupted."""
        return max(min(self.limits.move, self.limits.total - self._total[agent]), MIN_CALL_SECONDS)

    def record_timeout(self, agent: int) -> TeamFault:
        """Record that the agent's move timed out, and return the fault that forfeits the match.

        All the time that was allowed for the move is added to the agent's total time.
        """
        left = self.move_left(agent)
        self._total[agent] += left
        if left < self.limits.move:
            return self._total_fault(agent, left)
        message = f"The move was not done after {self.limits.move:g} s."
        return TeamFault(FaultKind.MOVE_TIME, message, seconds=left)

    def record_move(self, agent: int, seconds: float) -> bool:
        """Charge the agent for a completed move, and return True if the move earns a time warning.

        Raises `TimeLimitExceeded` if the move forfeits the match.
        """
        self._total[agent] += seconds
        if seconds > self.limits.move:
            message = f"The move took {seconds:.2f} s; {self.limits.move:g} s are allowed."
            raise TimeLimitExceeded(TeamFault(FaultKind.MOVE_TIME, message, seconds=seconds))
        if self._total[agent] > self.limits.total:
            raise TimeLimitExceeded(self._total_fault(agent, seconds))
        if seconds <= self.limits.warning:
            return False
        self._warnings[agent] += 1
        if self._warnings[agent] >= self.limits.warnings:
            message = (
                f"This was move number {self._warnings[agent]} that took more than "
                f"{self.limits.warning:g} s."
            )
            raise TimeLimitExceeded(TeamFault(FaultKind.WARNINGS, message, seconds=seconds))
        return True

    def _total_fault(self, agent: int, seconds: float) -> TeamFault:
        message = (
            f"Agent {agent} has used up its {self.limits.total:g} s for all moves of the match."
        )
        return TeamFault(FaultKind.TOTAL_TIME, message, seconds=seconds)
