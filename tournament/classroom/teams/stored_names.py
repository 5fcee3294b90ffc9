"""Replacing the stored copies of a team's name. Pages and replays read the name from the team."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from django.db.models import Q, QuerySet

from tournament.core.database.locks import lock_rows
from tournament.core.old_sentences import Reader
from tournament.core.sentences import Part, Sentence, about, subject_key
from tournament.domain.agents.models import Team
from tournament.domain.tournaments import audit
from tournament.domain.tournaments.actions import Action
from tournament.domain.tournaments.models import Job, Tournament
from tournament.domain.tournaments.states import LIVE_STATES, JobState
from tournament.results.notices.models import Notice
from tournament.results.replays.gif_rendering import regenerate_gifs
from tournament.results.replays.models import Gif

_BATCH = 200


def rename_in_jobs(names: Mapping[Team, str]) -> None:
    """Give teams their new names in the jobs still to be played, and in cached standings.

    Call this in the transaction that renames the teams, before it locks them.
    """
    entered = Tournament.objects.filter(entries__team__in=list(names), state__in=LIVE_STATES)
    live = Tournament.objects.filter(pk__in=list(entered.values_list("pk", flat=True)))
    lock_rows(live)
    # A job that has been handed out keeps its spec, because results are validated against it.
    unplayed = Q(state=JobState.WAITING, attempt=0)
    rows = _jobs_of(list(names)).filter(unplayed).values_list("pk", "first__team", "second__team")
    sides, by_key = {pk: teams for pk, *teams in rows}, {t.pk: name for t, name in names.items()}
    jobs = list(Job.objects.select_for_update().filter(unplayed, pk__in=sides).order_by("pk"))
    for job in jobs:
        for team, key in zip(job.spec.get("teams", ()), sides[job.pk], strict=False):
            team["name"] = by_key.get(key, team["name"])
    Job.objects.bulk_update(jobs, ["spec"], _BATCH)
    for tournament in live.order_by("pk"):  # An event gives the tournament a new `cache_version`.
        sentence = "A team was renamed."
        audit.record(tournament=tournament, action=Action.EDIT, sentence=sentence, actor=None)


def redraw(teams: Collection[Team]) -> None:
    """Withdraw the teams' GIFs and queue new ones. Call this after `rename_in_jobs`."""
    regenerate_gifs(Gif.objects.filter(match__job__in=_jobs_of(teams)))


def _jobs_of(teams: Collection[Team]) -> QuerySet[Job]:
    return Job.objects.filter(Q(first__team__in=teams) | Q(second__team__in=teams))


def rename_in_notices(old_names: Mapping[Team, str]) -> None:
    """Put the teams' current names into the notifications that mention them."""
    names = {subject_key(team): team.name for team in old_names}
    courses = {team.course_id for team in old_names}
    notices = Notice.objects.filter(course__in=courses)
    has_name = Q(*(("sentence__contains", one) for one in old_names.values()), _connector="OR")
    plain = notices.filter(has_name, parts__isnull=True)
    rows = list((about(notices, names) | plain).select_for_update().order_by("pk"))
    if not rows:
        return
    others = Team.objects.filter(course__in=courses).values_list("name", flat=True)
    keys = {name: subject_key(team) for team, name in old_names.items()}
    reader = Reader(dict.fromkeys(others, "") | keys)

    def renamed(part: Part) -> Part:
        name = next((names[key] for key in part.subjects if key in names), "")
        return part._replace(text=name) if name and not part.is_reason else part

    for row in rows:
        parts = reader.parts(row.sentence) if row.parts is None else row.stored_parts()
        columns = Notice.columns(Sentence.of(map(renamed, parts)))
        row.sentence, row.parts = columns["sentence"], row.parts and columns["parts"]
    Notice.objects.bulk_update(rows, ["sentence", "parts"], _BATCH)
