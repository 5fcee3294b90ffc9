"""The schemas of check reports, and their conversion from the stored reports."""

from __future__ import annotations

import shlex
from collections.abc import Iterable, Mapping
from typing import Any

from ninja import Field, Schema

from pacman_engine.teams.diagnosis.fault_messages import readable_message, readable_stderr
from pacman_engine.teams.limits import TimeLimits
from pacman_engine.trials.plan import game_document
from pacman_engine.trials.records import records_of
from pacman_engine.trials.text import rerun_arguments
from tournament.domain.agents.models import Agent
from tournament.domain.games.selectors import game_of
from tournament.pipeline.submissions.checks import WAITS_FOR_NUMPY
from tournament.results.fault_groups import cause_of_log, group_by_cause
from tournament.web.agents.check_progress import fault_of, queue_position, steps_of
from tournament.web.agents.failures import Failure
from tournament.web.agents.trial_progress import TrialProgress, TrialRow, trial_progress
from tournament.web.api.schemas import absolute_url
from tournament.web.common.failure_card import fault_title, last_own
from tournament.web.guide.hint_links import guide_link

from .submission_schemas import SubmissionLevel, SubmissionStatus, describe_level, status_of

LOCAL_TEAM_FOLDER = "myteam"  # the name that the guide uses for a team's folder


class CheckStep(Schema):
    name: str
    title: str
    state: str = Field(description="`waiting`, `running`, `passed`, `failed` or `skipped`.")
    seconds: float | None = Field(description="The time that the team's code has used.")
    detail: str


class CheckVariable(Schema):
    name: str = Field(description="A name or an attribute chain, such as `self.target`.")
    value: str = Field(description="A short description of the value, for display.")


class CheckFrame(Schema):
    """One frame of a traceback."""

    file: str = ""
    line: int | None = None
    function: str = ""
    code: str = ""
    own: bool = Field(False, description="Whether the file is part of the submission.")
    variables: list[CheckVariable] = Field(
        [], description="The values in this line, if it is the last of the team's own lines."
    )


class CheckError(Schema):
    """An error of the team's agents."""

    kind: str
    title: str
    message: str
    hint: str | None
    guide_url: str | None = Field(description="The section of the guide that explains the hint.")
    file: str | None = Field(description="The last of the team's own files in the traceback.")
    line: int | None
    move: int | None
    traceback: list[CheckFrame]


class CheckWarning(Schema):
    message: str
    guide_url: str | None


class TrialMatch(Schema):
    title: str
    state: str = Field(description="`waiting`, `running`, `passed`, `warned` or `skipped`.")
    seconds: float | None = Field(description="The time that the team's code has used.")
    detail: str
    url: str | None


class TrialError(CheckError):
    """An error of the team's agents in one or more trial matches."""

    command: str = Field(description="A command that reproduces the first such match locally.")
    match_url: str | None = Field(description="That match's page, which `debug` accepts.")


class SubmissionError(CheckError):
    """An error that rejected a submission, or that made it forfeit matches."""

    version: int
    context: str = Field(description="What the error cost the team, for display.")
    url: str = Field(description="The submission's check report.")
    match_url: str | None = Field(description="A match with the error, which `debug` accepts.")


class TrialRecord(Schema):
    """The results against one opponent."""

    opponent: str
    verdict: str = Field(
        description="`beaten`, `even` (too close to call), `not beaten` or `not played`."
    )
    won: int
    drawn: int
    lost: int


class TrialMatches(Schema):
    """The full-length matches that follow a successful check. They never reject a submission."""

    is_finished: bool
    level: SubmissionLevel | None
    records: list[TrialRecord] = Field(description="One for each opponent, weakest first.")
    matches: list[TrialMatch] = Field(description="The results decide whether more follow.")
    errors: list[TrialError]
    warnings: list[CheckWarning]


class CheckReport(Schema):
    """The progress and the result of a submission's automatic check."""

    status: SubmissionStatus
    is_finished: bool = Field(description="Whether the check is over. Trial matches may follow.")
    queue_position: int | None = Field(description="1 if the check is next. Null if not known.")
    waits_for_numpy: bool = Field(description="Whether the server must first set up numpy.")
    main: str | None = Field(description="The submission's main file.")
    layout: str | None
    steps: list[CheckStep]
    error: CheckError | None = Field(
        description="The reason for a rejection. An accepted submission has an error if it failed"
        " on every real layout, so that it will probably forfeit its matches."
    )
    warnings: list[CheckWarning]
    stdout: str
    stderr: str
    trial: TrialMatches | None
    url: str


def describe_check(agent: Agent) -> CheckReport:
    """Describe a submission's check. A running check that is preloaded costs no query."""
    check = agent.check_row
    report, fault = check.report, fault_of(check)
    position, trial = queue_position(check), trial_progress(agent)
    return CheckReport(
        status=status_of(agent),
        is_finished=check.is_over,
        queue_position=position.number if position else None,
        waits_for_numpy=WAITS_FOR_NUMPY in report and not check.is_over,
        main=report.get("main") or None,
        layout=report.get("board") or None,
        steps=[CheckStep.model_validate(step) for step in steps_of(check)],
        error=_error(fault) if fault else None,
        warnings=_warnings(report.get("warnings", [])),
        stdout=report.get("stdout", ""),
        stderr=readable_stderr(report.get("stderr", "")),
        trial=_trial(trial) if trial else None,
        url=absolute_url(agent.get_absolute_url()),
    )


def describe_failure(failure: Failure) -> SubmissionError:
    return SubmissionError(
        **dict(_error(failure.error.fault)),
        version=failure.agent.version,
        context=failure.context,
        url=absolute_url(failure.agent.get_absolute_url()),
        match_url=_optional_url(failure.error.url.partition("#")[0]),
    )


def _optional_url(path: str) -> str | None:
    return absolute_url(path) if path else None


def _error(fault: Mapping[str, Any]) -> CheckError:
    frames = fault.get("traceback") or []
    own = last_own(frames) or {}
    hint = guide_link(fault["hint"]) if fault.get("hint") else None
    return CheckError(
        kind=fault.get("kind", ""),
        title=fault_title(fault.get("kind", "")),
        message=readable_message(fault.get("message", "")),
        hint=hint.text if hint else None,
        guide_url=absolute_url(hint.url) if hint else None,
        file=own.get("file"),
        line=own.get("line"),
        move=fault.get("move"),
        traceback=[CheckFrame.model_validate(frame) for frame in frames],
    )


def _warnings(texts: Iterable[str]) -> list[CheckWarning]:
    return [
        CheckWarning(message=link.text, guide_url=absolute_url(link.url) if link.code else None)
        for link in map(guide_link, texts)
    ]


def _trial(progress: TrialProgress) -> TrialMatches:
    rows = progress.rows
    forfeited = [row for row in rows if row.match["fault"]]
    groups = group_by_cause(forfeited, lambda row: cause_of_log(row.match["fault"]))
    options = _game_options(progress) if forfeited else []
    return TrialMatches(
        is_finished=progress.trial.is_over,
        level=describe_level(progress.level),
        records=[
            TrialRecord(
                opponent=one.label,
                verdict=one.verdict,
                won=one.count(1),
                drawn=one.count(0),
                lost=one.count(-1),
            )
            for one in records_of(progress.trial.report)
        ],
        matches=[
            TrialMatch(
                title=row.title,
                state=row.state,
                seconds=row.match["seconds"],
                detail=row.detail,
                url=_optional_url(row.url),
            )
            for row in rows
        ],
        errors=[_trial_error(group[0], options) for group in groups],
        warnings=_warnings(dict.fromkeys(text for row in rows for text in row.match["warnings"])),
    )


def _game_options(progress: TrialProgress) -> list[str] | None:
    """Return the options that make the `play` command use the trial's game, not the current one.

    Return None if no options can, because the trial used an earlier library or earlier limits.
    """
    played = game_document(progress.trial.report)
    now = game_of(progress.trial.agent.team.course_id).document()
    if played.get("library") != now.get("library"):
        return None
    if played["limits"] not in (now["limits"], TimeLimits().document()):
        return None
    options = {
        "length": ["--length", str(played["length"])],
        "rules": ["--rules", played["rules"]],
        "limits": ["--default-limits"],
    }
    return [word for name in options if played[name] != now[name] for word in options[name]]


def _trial_error(row: TrialRow, options: list[str] | None) -> TrialError:
    # The team does not have a course baseline's code, but `debug` needs only the replay.
    if "submission" in row.match or (options is None and row.url):
        arguments = ["debug", absolute_url(row.url), LOCAL_TEAM_FOLDER]
    else:
        arguments = [*rerun_arguments(row.match, LOCAL_TEAM_FOLDER), *(options or ())]
    return TrialError(
        **dict(_error(row.match["fault"])),
        command=shlex.join(["pacman-engine", *arguments]),
        match_url=_optional_url(row.url),
    )
