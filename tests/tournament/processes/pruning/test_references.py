"""Tests that the registry of references to stored files is complete."""

from __future__ import annotations

import hashlib
import io
import re
from datetime import timedelta

import pytest
from django.apps import apps
from django.core.management import call_command
from django.db import models
from django.urls import reverse

from pacman_engine.teams.upload.archive import find_team
from tests.course_teams import SMALL_LIBRARY
from tests.tournament.classroom.submission_import.import_helpers import Review, folders
from tests.tournament.pipeline.real_tournament import run_master, started_tournament
from tests.tournament.pipeline.trial_matches.real_trials import play_trials
from tests.tournament.queries import referenced_files
from tests.tournament.volunteers.boinc_client import publish_app, submit_workunits
from tests.tournament.web.library.games import set_game
from tournament.classroom.disputes.services import open_dispute
from tournament.classroom.practice.models import PracticeMatch
from tournament.classroom.privacy.export import write_personal_data
from tournament.classroom.similarity.services import add_zip
from tournament.core.files import store
from tournament.domain.agents.models import Agent, Trial
from tournament.domain.courses.models import FIRST
from tournament.domain.files.models import ReleasedFile
from tournament.domain.files.references import REFERENCES, missing_files
from tournament.domain.tournaments.models import Match
from tournament.pipeline.submissions.uploads import add_version
from tournament.processes.pruning.sweep import prune

NOT_REFERENCES = {
    "accounts.AccessToken": "sha256",
    "accounts.Attempts": "key",
    "accounts.ConfirmationMail": "sign_up",
    "agents.Check": "report",
    "agents.CourseEvent": "parts",
    "agents.ImportedSubmitter": "key name people sha256",  # only compared with the next import
    "agents.PendingDeletion": "courses",
    "agents.Team": "former_slugs",
    "agents.Trial": "level",
    "agents.UploadKey": "digest",
    "contests.Contest": "evidence_digest",
    "files.ReleasedFile": "sha256",
    "games.CourseGame": "layouts library limits",  # `CourseLibrary` refers to every library
    "games.Recheck": "conditions fault library setup",
    "grades.CalculatedGrade": "sanctions",
    "grades.Grade": "changes run_marks runs sanctions",
    "grades.Grading": "calculated_from earlier_terms parts",
    "lti.Connection": "grade_scopes",
    "lti.OneTimeToken": "data sha256",
    "lti.Platform": "deployment_ids origins",
    "lti.Transfer": "confirmed",
    "notices.Notice": "parts",
    "practice.Practice": "boards conditions image opponents",
    "ratings.TeamRating": "earlier_ranks",
    "ratings.TournamentRating": "faults pairs places ratings ratings_key",
    "ratings.VersionRating": "kept",
    "series.Series": "also pattern teams weekdays without",
    "similarity.SimilarityCheck": "inputs result",
    "similarity.StarterCode": "fingerprints",
    "standings.EntryTotals": "against",
    "standings.TeamTotals": "against",
    "statistics.MatchFigures": "counts",
    "statistics.StoredSummary": "document",
    "tournaments.AuditEvent": "parts",
    "tournaments.Entry": "byes image secret",
    "tournaments.Fault": "location",
    "tournaments.Job": "former hosts",
    "tournaments.MasterSeat": "outages",
    "tournaments.Match": "digest evidence_digest fuel pruned_replay_digest",
    "tournaments.ReplacedSubmission": "image secret",
    "tournaments.Tournament": "baselines confirmed image layouts library limits secret waits_for",
    "volunteers.Host": "ip",
    "volunteers.ProjectEvent": "parts",
    "volunteers.Result": "digest",
    "volunteers.Workunit": "excluded",
}
"""Columns that could hold a digest, but that name no file that must be kept."""


def test_every_column_that_could_name_a_stored_file_is_classified():
    known = {(one.model, one.lookup.partition("__")[0]) for one in REFERENCES}
    known |= {(label, name) for label, names in NOT_REFERENCES.items() for name in names.split()}
    suspects = {
        (model._meta.label, field.name)
        for model in apps.get_models()
        for field in model._meta.concrete_fields
        if isinstance(field, models.JSONField)
        or field.max_length == 64
        or re.search("sha256|digest|logs$", field.name)
    }
    assert suspects == known, "Update REFERENCES in references.py, or NOT_REFERENCES above."


@pytest.mark.database
def test_digests_inside_json_columns_are_references(rivals):
    played = {"replay": "a" * 64, "logs": {"red": "b" * 64}}
    first, second = (team.agents.get() for team in rivals)
    Trial.objects.create(agent=first, report={"matches": [played, {"state": "waiting"}]})
    Trial.objects.create(agent=second)
    started_tournament(rivals)
    Agent.objects.update(sha256="c" * 64)
    assert referenced_files() == {"a" * 64, "b" * 64, "c" * 64, first.sha256}


@pytest.fixture
def used_site(
    settings, runtime_image, short_trials, finish_work, client_of, ada, bob, eve, request
):
    """Use every feature that stores files, with real matches. Return the tournament."""
    settings.WHOLE_MATCHES = True
    set_game(FIRST, SMALL_LIBRARY, length=12)
    teams = [request.getfixturevalue(name) for name in ("bobs_team", "eves_team")]
    for team, user, name in zip(teams, (bob, eve), ("wanderer", "greedy"), strict=True):
        add_version(team=team, user=user, filename="team.zip", archive=find_team(name))
    finish_work()
    play_trials()
    tournament = started_tournament(teams, length=12)
    client_of(eve).post("/my-team/practice/allow/", {"allowed": "1"})
    form = {"agent": teams[0].agents.get().pk, "opponent": teams[1].agents.get().pk}
    client_of(bob).post("/my-team/practice/", {**form, "boards": ["glowworm"]})
    run_master(workers=1)
    open_dispute(match=Match.objects.first(), team=teams[0], reason="Please check.", actor=bob)
    run_master(workers=1)
    finish_work()
    review = Review(client_of(ada), folders({"Imported": "code"}))
    while questions := review.plan.unanswered:
        review.answer("new" if "new" in questions[0].choices else next(iter(questions[0].choices)))
    review.confirm()
    assert Agent.objects.filter(is_imported=True).exists()
    code = [find_team("greedy").to_zip()]
    add_zip(course=tournament.course, filename="public.zip", chunks=code, by=ada)
    publish_app()
    submit_workunits()
    return tournament


@pytest.mark.django_db(transaction=True)
def test_a_fully_used_site_loses_no_file(used_site, client_of, bob, tmp_path):
    assert all(any(reference.read()) for reference in REFERENCES)
    stored = store.names()
    ReleasedFile.objects.bulk_create(ReleasedFile(sha256=one, kind="any") for one in stored)

    assert prune(grace=timedelta(0), delete_orphans=True, force=True).deleted == []

    assert store.names() == stored
    assert not missing_files(stored)
    match, practice = Match.objects.first(), PracticeMatch.objects.first()
    trial_replay = Trial.objects.first().report["matches"][0]["replay"]
    for digest in (match.replay_sha256, practice.replay_sha256, practice.logs, trial_replay):
        assert [path.suffix for path in store.paths(digest)] == [".gz"]
    client = client_of(bob)
    for url in (match.job.get_absolute_url(), f"{practice.get_absolute_url()}film.json"):
        assert client.get(url).status_code == 200
    download = client.get(reverse("replays:replay", args=[match.pk])).content
    assert hashlib.sha256(download).hexdigest() == match.replay_sha256
    write_personal_data(io.BytesIO(), bob)
    options = ("--out", tmp_path / "public", "--private", tmp_path / "private")
    call_command("export_report", used_site.slug, *options, stdout=io.StringIO())
