"""Storing an upload as a team's next submission and queuing its check."""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import nullcontext
from datetime import timedelta

from django.conf import settings
from django.db import transaction
from django.db.models import Max
from django.utils import timezone
from django.utils.timesince import timesince

from pacman_engine.teams.upload.archive import Limits, TeamArchive, read_upload
from tournament.core.background.work import WorkState
from tournament.core.errors import Refusal
from tournament.core.files import store
from tournament.core.http.arrival_time import arrival_time
from tournament.core.plurals import counted
from tournament.domain.accounts.models import User
from tournament.domain.agents.models import Agent, Check, Team
from tournament.domain.agents.selectors import lock_team, playing_agent
from tournament.domain.agents.states import AgentState
from tournament.pipeline.submissions.uploads_during_start import submitting

from .checks import queue
from .late_choices import keep_playing, store_choice
from .repeated_uploads import RepeatedUpload, reject_repeat, remember_key

MAX_NOTES = 5
WAIT_FOR_CHECK = (
    "Your previous submission is still being checked. Submit again when the check has finished."
)


class CheckRunning(Refusal):
    """The team's previous submission is still being checked."""

    def __init__(self) -> None:
        super().__init__(WAIT_FOR_CHECK)


class QuotaReached(Refusal):
    """The team has used its hourly quota of submissions, and must wait for `seconds`."""

    def __init__(self, wait: timedelta) -> None:
        self.seconds = int(wait.total_seconds()) + 1
        super().__init__(
            f"Your team has reached the limit of {settings.UPLOADS_PER_HOUR} submissions per hour."
            f" You can submit again in {wait // timedelta(minutes=1) + 1} min."
        )


class NewerSubmission(Refusal):
    """An upload would replace `agent`, a teammate's submission that the user may not have seen."""

    def __init__(self, agent: Agent) -> None:
        note = f" with the note “{agent.note}”" if agent.note else ""
        is_recent = timezone.now() - agent.uploaded_at < timedelta(minutes=1)
        when = "just now" if is_recent else f"{timesince(agent.uploaded_at, depth=1)} ago"
        super().__init__(
            f"{agent.uploaded_by or 'The staff'} submitted v{agent.version} {when}{note}."
            " Your code may not include those changes, so it has not been submitted yet."
        )
        self.agent = agent


def upload(
    *,
    team: Team,
    user: User,
    filename: str,
    data: bytes,
    main: str = "",
    note: str = "",
    based_on: int | None = None,
    late: Sequence[str] = (),
    keep: Sequence[str] = (),
) -> Agent:
    """Store an upload as the team's next submission and queue its check.

    `user` must have given the consent that the upload form asks for. `main` optionally names the
    file that defines the team. Raise CheckRunning or QuotaReached if the team must wait, and
    ArchiveError if the content is invalid. The messages explain what to change.

    `based_on` is the newest version that the user knows of, or 0 for none. If it is given, raise
    NewerSubmission instead of replacing a later version from a teammate. `late` and `keep` have
    slugs of tournaments past their deadline: those that this code should and should not enter.
    """
    check_quota(team)
    archive = _read_archive(data, filename, main)
    return add_version(
        team=team,
        user=user,
        filename=filename,
        archive=archive,
        note=note,
        based_on=based_on,
        late=late,
        keep=keep,
    )


def upload_once(
    *,
    team: Team,
    user: User,
    filename: str,
    data: bytes,
    main: str = "",
    note: str = "",
    based_on: int | None = None,
    key: str = "",
    keep: Sequence[str] = (),
) -> tuple[Agent, bool]:
    """Store an upload as `upload` does, unless it repeats an earlier one (see `repeated_uploads`).

    Return the submission, and True if it is new. A repeat succeeds even if the team must wait
    before its next upload. `key` is the client's idempotency key, if it sent one. Raise KeyReused
    if the team has used that key for other content.
    """
    archive = _read_archive(data, filename, main)
    try:
        try:
            check_quota(team)  # before the archive is written to the file store
        except Refusal:
            reject_repeat(team, archive.sha256, key)
            raise
        agent = add_version(
            team=team,
            user=user,
            filename=filename,
            archive=archive,
            note=note,
            based_on=based_on,
            key=key,
            keep=keep,
        )
    except RepeatedUpload as repeat:
        with transaction.atomic():
            lock_team(team.pk)
            remember_key(repeat.original, key)
        return repeat.original, False
    return agent, True


def _read_archive(data: bytes, filename: str, main: str) -> TeamArchive:
    return read_upload(data, filename, Limits(upload_bytes=settings.UPLOAD_MAX_BYTES), main)


def add_version(
    *,
    team: Team,
    user: User | None,
    filename: str,
    archive: TeamArchive,
    quota: bool = True,
    note: str = "",
    based_on: int | None = None,
    key: str | None = None,
    late: Sequence[str] = (),
    keep: Sequence[str] = (),
) -> Agent:
    """Store an already parsed archive as the team's next submission and queue its check.

    `user` is None for the submissions of baseline teams. Pass `quota=False` for a submission that
    the staff provide, which `check_quota` must not reject.

    If `key` is not None, raise RepeatedUpload instead of storing a repeat. `key` is then the
    client's idempotency key, or "".
    """
    content = archive.to_zip()
    sha256 = store.put(content)
    with transaction.atomic(), submitting(team) if user else nullcontext(arrival_time()) as arrival:
        lock_team(team.pk)
        if key is not None:
            reject_repeat(team, sha256, key)
        if quota:
            check_quota(team)
        if based_on is not None:
            _check_nothing_newer(team, user, based_on, sha256)
        keep_playing(team, keep, user, arrival)
        agent = Agent.objects.create(
            team=team,
            version=_next_version(team),
            sha256=sha256,
            filename=display_filename(filename),
            note=note,
            size=len(content),
            uploaded_by=user,
            uploaded_at=arrival,
            consent_at=arrival,
        )
        remember_key(agent, key or "")
        queue(Check.objects.create(agent=agent, report=first_report(archive)))
        for slug in late:
            store_choice(agent, slug, user, arrival)
    return agent


def check_quota(team: Team) -> None:
    """Raise CheckRunning or QuotaReached if the team must wait before its next upload."""
    if has_unfinished_check(team):
        raise CheckRunning
    hour = timezone.now() - timedelta(hours=1)
    recent = Agent.objects.filter(team=team, uploaded_at__gt=hour)
    if recent.count() < settings.UPLOADS_PER_HOUR:
        return
    oldest = recent.order_by("uploaded_at").values_list("uploaded_at", flat=True)[0]
    raise QuotaReached(oldest - hour)


def _check_nothing_newer(team: Team, user: User | None, based_on: int, sha256: str) -> None:
    """Raise NewerSubmission if the upload would replace different, later code from a teammate.

    An upload replaces the newest version that was not rejected, and also the active version if the
    team chose another one.
    """
    newest = team.agents.exclude(state=AgentState.REJECTED).order_by("-version").first()
    for agent in (newest, playing_agent(team)):
        if agent is None or agent.version <= based_on:
            continue
        if agent.sha256 != sha256 and agent.uploaded_by != user:
            raise NewerSubmission(agent)


def has_unfinished_check(team: Team) -> bool:
    unfinished = (WorkState.QUEUED, WorkState.RUNNING)
    return Check.objects.filter(
        agent__team=team, agent__state=AgentState.CHECKING, state__in=unfinished
    ).exists()


def display_filename(filename: str) -> str:
    """Return the file's base name for display, with unprintable characters replaced."""
    name = re.split(r"[/\\]", filename)[-1]
    return "".join(c if c.isprintable() else "_" for c in name)[-100:] or "upload"


def _next_version(team: Team) -> int:
    return (Agent.objects.filter(team=team).aggregate(last=Max("version"))["last"] or 0) + 1


def first_report(archive: TeamArchive) -> dict[str, object]:
    """Return the check report that a submission has before its check starts."""
    notes = list(archive.notes)
    if len(notes) > MAX_NOTES:
        hidden = len(notes) - MAX_NOTES
        more = f"{counted(hidden, 'more note')} not shown. To see all notes, run"
        more += " pacman-engine check."
        notes[MAX_NOTES:] = [more]
    return {"main": archive.main, "warnings": notes}
