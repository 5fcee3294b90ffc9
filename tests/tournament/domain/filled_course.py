"""A course with a real row or file for every URL, for the tests of what each visitor may see."""

from __future__ import annotations

import json
from datetime import timedelta
from uuid import uuid4

from django.db import transaction
from django.utils import timezone

from pacman_engine.match.log import TeamLog
from pacman_engine.teams.faults import Side
from pacman_engine.teams.upload.archive import TeamArchive
from pacman_engine.trials.plan import new_trial
from tests.pacman_engine.match.playback import scripted_replays
from tests.tournament.classroom.marks.schemes import parts_of
from tests.tournament.factories import enter_teams, make_teams, make_tournament, store_totals
from tests.tournament.simulated_term import make_baselines
from tests.tournament.volunteers.boinc_factories import (
    make_host,
    make_returned_result,
    make_sent_result,
    make_volunteer,
    make_workunit,
)
from tests.tournament.web.library.games import LIBRARY, set_game
from tournament.classroom.grades.models import Grade, Grading, Override
from tournament.classroom.lti.models import Connection, Platform
from tournament.classroom.practice.models import Practice, PracticeMatch
from tournament.classroom.series.models import Series
from tournament.classroom.teams.invitations import invite, revoke
from tournament.core.files import store
from tournament.core.sandbox_backends import current_image_or_none
from tournament.domain.agents.models import Agent, Check, Membership, Team, Trial
from tournament.domain.courses.enrolment import lock
from tournament.domain.courses.models import Course
from tournament.domain.games.models import Recheck
from tournament.domain.layouts.models import CourseLayout
from tournament.domain.tournaments.models import (
    Accommodation,
    Extension,
    Job,
    Match,
    PlannedExtension,
    Tournament,
)
from tournament.results.notices.models import Announcement
from tournament.results.replays.models import Gif

LAYOUT = "%%%%%%%%\n%1 .. 2%\n%3 .. 4%\n%%%%%%%%"
PICTURE, CODE, REPLAY, RULES = PUBLISHED = (
    "private picture",
    "private code",
    "private replay",
    "private rules",
)
"""Text in the files and pages that everyone who can see the course may read."""
LOG, GRADE, OVERRIDE, EXTENSION, ACCOMMODATION, ANNOUNCEMENT = RESTRICTED = (
    "secret of the log",
    "secret of the grade",
    "secret of the override",
    "secret of the extension",
    "secret of the accommodation",
    "private announcement",
)
"""Text that even a public course shows only to some of its people."""


def fill_course(course, job, *, member, rival, invitee, volunteer):
    """Fill the course around a finished job, and return a value for each URL parameter.

    The teams of `member` and `rival` played the job, and `member` has invited `invitee`. The
    computer of `volunteer` plays for the course.
    """
    team, other_team = (Membership.objects.get(user=user).team for user in (member, rival))
    cup, agent, person = job.tournament, team.agents.get(), member.enrolments.get()
    Tournament.objects.update(state="finished", finished_at=timezone.now())
    store_totals(cup)
    [running] = enter_teams(make_tournament("Autumn cup", state="running"), [team, other_team])
    Tournament.objects.update(image=current_image_or_none().sha256)
    series = Series.objects.create(course=course, name="Spring cup", at="02:00")
    run = make_tournament("Spring run", series=series, night=timezone.localdate())
    layout = CourseLayout.objects.create(course=course, name="own", name_key="own", text=LAYOUT)
    Course.objects.update(rules=RULES)
    with transaction.atomic():
        lock(course)
        platform = Platform.objects.create(name="Moodle")  # offers no services to this course
        Connection.objects.create(course=course, platform=platform, title="AI")
        post = Announcement.objects.create(
            course=course, title=cup.name, text=ANNOUNCEMENT, form_key=uuid4()
        )
    return {
        **_add_files(job, agent, member),
        **_add_invitations(team, member, invitee),
        **_add_grades(cup, team, person),
        **_add_extensions(running.tournament, series, team, person),
        **_add_volunteer(volunteer, job, running),
        "teams/slug": team.slug,
        **dict.fromkeys(("tournaments/slug", "tournaments/slug/bracket"), cup.slug),
        "tournaments/slug/edit": make_tournament("Winter cup").slug,
        "courses/slug": course.slug,
        "agents/pk": agent.pk,
        "memberships/pk": Membership.objects.get(user=member).pk,
        "people/pk": person.pk,
        "announcements/pk": post.pk,
        "layouts/pk": layout.pk,
        "layouts/name": layout.name,
        "series/pk": series.pk,
        "season/day": run.night.isoformat(),
        "team": team.pk,
        "jobs/pk": job.pk,
        "images/sha256": "0" * 64,
        "library/sha256": set_game(course, LIBRARY).library,
        "files/path": "paths.py",
        "guide/name": "faq",
        "person": person.pk,
        "merge/other": rival.enrolments.get().pk,
        "teams/team": team.pk,
        "side": "red",
        **dict.fromkeys(("number", "first"), 1),
        "second": 2,
        "groups/key": "x",
        "%(first)s/key": "x",
        **dict.fromkeys(("name", "token", "secret", "result", "uidb64", "step_id"), "x"),
    }


def _store_json(document):
    return store.put(json.dumps(document).encode())


def _add_files(job, agent, member):
    """Store code, a GIF, and the replay and log of a tournament, trial and practice match."""
    picture = store.put(PICTURE.encode())
    code = store.put(TeamArchive({"myTeam.py": f"# {CODE}".encode()}, "myTeam.py").to_zip())
    replay = _store_json(scripted_replays.match({0: "EEE"}) | {"layout_name": REPLAY})
    call = {"call": "act", "move": 0, "stdout": LOG, "stderr": "", "drawn": "", "truncated": False}
    log = TeamLog().document() | {"calls": [call | {"agent": n} for n in (0, 1)]}
    logs, match = _store_json([log] * 3), job.matches.get(number=1)
    Match.objects.update(replay_sha256=replay)
    Job.objects.filter(pk=job.pk).update(first_logs=logs, second_logs=logs)
    Gif.objects.create(match=match, state="done", sha256=picture, still_sha256=picture)
    Agent.objects.update(sha256=code)
    Agent.objects.filter(pk=agent.pk).update(published=True, uploaded_by=member)
    Check.objects.bulk_create(
        Check(agent=one, state="done", gif_sha256=picture) for one in Agent.objects.all()
    )
    report = new_trial()
    report["matches"][0] |= {"state": "played", "end": "length", "moves": 12, "score": 0}
    report["matches"][0] |= {"replay": replay, "logs": {Side.RED: logs}}
    Trial.objects.create(agent=agent, report=report, state="done")
    Recheck.objects.create(agent=agent, state="done")
    practice = Practice.objects.create(
        team=agent.team,
        agent=agent,
        planned=2,
        played=1,
        opponents=["baseline"],
        boards=[["own", LAYOUT]],
        conditions={"rules": "modern", "length": 40, "limits": {}},
    )
    outcome = {"score": 0, "forfeited": False, "opponent_forfeited": False, "seconds": 1}
    PracticeMatch.objects.create(
        practice=practice, number=1, replay_sha256=replay, logs=logs, **outcome
    )
    return {
        "matches/pk": match.pk,
        "practice/pk": practice.pk,
        "gifs/sha256": picture,
        "teams/sha256": code,
    }


def _add_invitations(team, member, invitee):
    """Add a revoked invitation, because a valid link may name the team, and an open one."""
    revoked = invite(team=team, by=member, who="somebody@uni.example")
    revoke(invitation=revoked)
    waiting = invite(team=team, by=member, who=invitee.username)
    [baseline] = make_baselines(1)
    [empty] = make_teams(1, "Empty")
    Team.objects.filter(pk=empty.pk).update(plays_without_members=True)
    return {
        "invitations/pk": waiting.pk,
        "invitations/token": revoked.link.rstrip("/").rpartition("/")[2],
        **dict.fromkeys(("teams/slug/give", "teams/slug/retire"), empty.slug),
        "teams/slug/strength": baseline.slug,
    }


def _add_grades(cup, team, person):
    grading = Grading.objects.create(
        tournament=cup,
        name="Project",
        parts=parts_of(points=10),
        weight=100,
        published_at=timezone.now(),
    )
    entry = cup.entries.get(team=team)
    with transaction.atomic():
        lock(cup.course_id)
        Tournament.objects.select_for_update().get(pk=cup.pk)
        Grade.objects.create(
            grading=grading, person=person, entry=entry, value=7, most=10, reason=GRADE
        )
        Override.objects.create(grading=grading, team=team, kind="set", value=8, comment=OVERRIDE)
    return {"gradings/pk": grading.pk}


def _add_extensions(tournament, series, team, person):
    until = timezone.now() + timedelta(days=2)
    terms = {"team": team, "until": until, "reason": EXTENSION}
    with transaction.atomic():
        course = lock(tournament.course_id)
        extension = Extension.objects.create(tournament=tournament, **terms)
        planned = PlannedExtension.objects.create(series=series, day=until.date(), **terms)
        standing = Accommodation.objects.create(
            course=course, person=person, hours=48, reason=ACCOMMODATION
        )
    return {
        "tournaments/slug/extensions": tournament.slug,
        "extensions/number": extension.pk,
        "planned/number": planned.pk,
        "accommodations/number": standing.pk,
    }


def _add_volunteer(user, finished, running):
    volunteer, host = make_volunteer(user), make_host(user, "laptop")
    workunit = make_workunit(running, batch=running.tournament.slug, label=running.key)
    make_sent_result(workunit, host)
    returned = make_workunit(finished, batch=finished.tournament.slug, label=finished.key)
    make_returned_result(returned, host)
    return {
        **dict.fromkeys(("keys/pk", "people/pk/admit", "people/pk/dismiss"), volunteer.pk),
        "hosts/pk": host.pk,
        "workunits/pk": workunit.pk,
    }
