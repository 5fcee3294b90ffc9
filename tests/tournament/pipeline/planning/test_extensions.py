"""Tests for deadline extensions and for teams that enter a tournament after its start."""

import json
import re
from types import SimpleNamespace

import pytest
from django.utils import timezone

from pacman_engine.job.random_choices import JobRandom
from pymw_bridge.boinc.states import Reach
from tests.tournament.factories import add_agent, make_teams
from tests.tournament.pipeline.real_tournament import LAYOUTS
from tests.tournament.queries import playing_agents
from tests.tournament.simulated_term import DAY, HOUR, notifications_of, play_to_completion, tick
from tournament.classroom.privacy.deletion import delete_person
from tournament.classroom.series.models import Series
from tournament.core.errors import Refusal
from tournament.domain.agents.models import Check, Membership
from tournament.domain.courses.models import FIRST
from tournament.domain.tournaments.entrants import NotPlayingReason
from tournament.domain.tournaments.models import HIDDEN, AuditEvent, Tournament
from tournament.domain.tournaments.selectors import pinned_images
from tournament.pipeline import controls
from tournament.pipeline.planning import extensions, late_entry
from tournament.pipeline.planning.drafts import create_tournament
from tournament.pipeline.planning.pinned_versions import Pins
from tournament.pipeline.submissions.checks import HAD_NUMPY
from tournament.results.ratings.leaderboard import leaderboard
from tournament.volunteers.jobs.workunit_terms import terms_of


@pytest.fixture
def cup(clock, rivals):
    closes = {"submissions_close_at": timezone.now() + HOUR, "starts_itself": True}
    teams = [*rivals, *make_teams(2)]
    return create_tournament(
        course=FIRST, name="Cup", actor=None, teams=teams, layouts=LAYOUTS, **closes
    )


def extend(cup, team, by=None, **options):
    until = by and timezone.now() + by
    outcome = extensions.extend(
        tournament=cup, team=team, until=until, reason="had flu", actor=None, **options
    )
    return outcome.message


def test_an_extension_applies_to_one_team_only(cup, rivals, clock, client_of, bob, eve):
    extend(cup, rivals[0], DAY)
    assert "Your extra time ends" in client_of(bob).get("/my-team/").text
    assert "Your extra time" not in client_of(eve).get("/my-team/").text
    clock.shift(2 * HOUR)
    for team in rivals:
        add_agent(team)
    assert [str(agent) for agent in playing_agents(cup)[:2]] == ["Early Birds v1", "Night Owls v2"]
    extensions.revoke(extension=cup.extensions.get(), actor=None)
    assert {agent.version for agent in playing_agents(cup)} == {1}


@pytest.mark.database
def test_an_extension_delays_nobody_and_reruns_only_that_teams_jobs(cup, rivals, clock, bob):
    extend(cup, rivals[0], DAY, counts_for_all=True)
    clock.shift(2 * HOUR)
    play_to_completion(crashes=rivals[:1])
    assert leaderboard(course=FIRST)[-1].team == rivals[0]
    fixed = add_agent(rivals[0], state="checking", sha256="cd" * 32)
    Check.objects.create(agent=fixed)
    clock.shift(DAY)
    add_agent(rivals[0])
    tick()
    assert not cup.jobs.filter(state="waiting").exists(), "its check is open"
    rivals[0].agents.update(state="ready")
    tick()
    again = cup.jobs.filter(state="waiting")
    assert [fixed.sha256 in str(job.spec) for job in again] == [True] * 3
    play_to_completion()
    assert (leaderboard(course=FIRST)[0].team, leaderboard(course=FIRST)[0].tally.jobs) == (
        rivals[0],
        3,
    )
    assert any(
        "1st of 4." in one and "3 won, 0 drawn, 0 lost" in one for one in notifications_of(bob)
    )


def test_a_team_joins_a_finished_tournament_with_fresh_seeds(
    cup, clock, make_team, vic, eve, anonymous
):
    clock.shift(DAY)
    play_to_completion()
    Membership.objects.filter(user=eve).delete()
    late = make_team("Late", vic, eve)
    assert extend(cup, late) == f"Late could not enter: {NotPlayingReason.NOTHING}."
    add_agent(late)
    assert extend(cup, late).startswith("Late joined the tournament with v1.")
    assert [job.state for job in cup.jobs.all()] == ["done"] * 6 + ["waiting"] * 4
    entry = late.entries.get()
    assert [one.user for one in entry.participants.all()] == [vic]
    assert entry.secret not in anonymous.get("/tournaments/cup/").text
    play_to_completion()
    document, job = (
        json.loads(anonymous.get("/tournaments/cup/jobs.json").getvalue()),
        cup.jobs.last(),
    )
    rng = JobRandom(document["secret"] + document["late_secrets"]["Late"], "cup", job.key)
    assert (
        job.spec["matches"][0]["seed"]
        == rng.seed(1)
        != JobRandom(cup.secret, "cup", job.key).seed(1)
    )
    assert extend(cup, late).startswith("Late keeps v1 ")


def test_an_impossible_extension_is_rejected_with_the_reason(cup, rivals, clock):
    with pytest.raises(Refusal, match="Choose a time after"):
        extend(cup, rivals[0])
    (outsider,) = make_teams(1)
    with pytest.raises(Refusal, match="is not in this tournament"):
        extend(cup, outsider, DAY)
    clock.shift(DAY)
    play_to_completion()
    Tournament.objects.update(wasmtime="1.0.0")
    assert re.search(r"could not enter: .*fuel table.*'1\.0\.0'", extend(cup, outsider))
    assert Tournament.objects.get().state == "finished"


def test_a_late_submission_that_needs_numpy_gets_the_numpy_image(cup, clock, monkeypatch):
    clock.shift(DAY)
    play_to_completion()
    (late,) = make_teams(1)
    Check.objects.create(agent=late.agents.get(), state="done", report={HAD_NUMPY: True})
    monkeypatch.setattr(extensions, "missing_numpy", lambda: "")
    monkeypatch.setattr(late_entry, "blocking_reason", lambda _: "")
    monkeypatch.setattr(extensions, "pins_for", lambda *_: Pins(image="ef" * 32))
    extend(cup, late)
    assert cup.jobs.last().spec["runtime"]["image"] == "ef" * 32
    assert pinned_images()["ef" * 32] == ["Cup"]


@pytest.mark.parametrize("because", ["extension", "series", "hidden"])
def test_jobs_go_only_to_trusted_hosts_while_the_code_must_stay_private(
    cup, clock, rivals, because
):
    clock.shift(DAY)
    tick()
    task = SimpleNamespace(call=SimpleNamespace(args=[cup.jobs.first().spec]))
    assert terms_of([task])[0].reach == Reach.VOLUNTEERS
    if because == "extension":
        extend(cup, rivals[0], DAY)
    elif because == "hidden":
        controls.set_visibility(tournament=cup, actor=None, shown_until=HIDDEN)
    else:
        series = Series.objects.create(course=cup.course, at="02:00", next_at=timezone.now() + DAY)
        Tournament.objects.update(series=series)
    assert terms_of([task])[0].reach == Reach.TRUSTED


def test_only_a_rejected_entry_is_shown_as_an_error(cup, rivals, clock, client_of, ada):
    def levels(team, until):
        given = {"team": team.pk, "until": until, "reason": "could not enter the lab"}
        page = client_of(ada).post("/tournaments/cup/teams/", given, follow=True)
        return [message.level_tag for message in page.context["messages"]]

    assert levels(rivals[0], f"{timezone.now() + 3 * DAY:%Y-%m-%dT%H:%M}") == ["success"]
    clock.shift(DAY)
    play_to_completion()
    (late,) = make_teams(1)
    late.agents.update(state="rejected")
    assert levels(late, "") == ["error"]


def test_deleting_an_account_removes_the_reason_from_the_activity_log(cup, rivals, bob):
    extend(cup, rivals[0], DAY)
    mentions = AuditEvent.objects.filter(sentence__contains="had flu")
    assert mentions.exists()
    delete_person(user=bob)
    assert not mentions.exists()
