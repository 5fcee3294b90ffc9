"""A repeated upload is not counted twice, unless storing it again would change something."""

from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from threading import Barrier

import pytest
from django.db import connection
from django.utils import timezone

from tests.timeouts import LONG_TIMEOUT
from tests.tournament.factories import make_tournament
from tests.tournament.pipeline.submissions.upload_factories import READY, SOURCE, zipped
from tests.tournament.web.api.clients import api_client, problem_of
from tests.tournament.web.api.uploading import OTHER_SOURCE, checked, submit
from tournament.core.background import work
from tournament.core.files import store
from tournament.domain.agents.models import Agent, Check, Membership
from tournament.domain.courses.models import FIRST
from tournament.pipeline.games import change_game
from tournament.pipeline.submissions import activation, checks, uploads

pytestmark = pytest.mark.database


@pytest.fixture
def api(bob, bobs_team):
    return api_client(bob)


def outcome(response):
    return response.status_code, response.json().get("version")


def test_a_repeat_is_recognised_during_the_check_and_beyond_the_quota(api, settings):
    settings.UPLOADS_PER_HOUR = 1
    first = submit(api, key="one")
    assert outcome(submit(api, key="one")) == outcome(submit(api)) == (200, 1)
    checked(first)
    assert outcome(submit(api, key="one")) == outcome(submit(api, key="two")) == (200, 1)
    assert outcome(submit(api, zipped({"team/myTeam.py": SOURCE}), "team.zip")) == (200, 1)
    assert Agent.objects.count() == Check.objects.count() == 1


def test_a_key_returns_its_submission_after_a_teammates_upload(api, eve, bobs_team):
    Membership.objects.create(team=bobs_team, user=eve)
    checked(submit(api, key="created"))
    submit(api, key="repeated")
    checked(submit(api_client(eve), OTHER_SOURCE))

    assert outcome(submit(api, key="created", based_on=0)) == (200, 1)
    assert outcome(submit(api, key="repeated")) == (200, 1)
    assert outcome(submit(api, key="new")) == (201, 3)


def test_a_key_belongs_to_one_content_of_one_team(api, eve, eves_team):
    checked(submit(api, key="one"))
    assert problem_of(submit(api, OTHER_SOURCE, key="one")) == (422, "idempotency-key-reused")
    assert outcome(submit(api, OTHER_SOURCE, key="ONE")) == (201, 2)
    assert outcome(submit(api_client(eve), OTHER_SOURCE, key="one")) == (201, 1)


def test_a_refused_upload_uses_neither_its_key_nor_the_file_store(api, monkeypatch):
    first = submit(api)
    with monkeypatch.context() as patch:
        patch.setattr(store, "put", pytest.fail)
        assert submit(api, OTHER_SOURCE, key="one").status_code == 409
    checked(first)
    assert outcome(submit(api, OTHER_SOURCE, key="one")) == (201, 2)


def test_the_same_code_is_new_if_the_team_chose_an_earlier_submission(api, bob, bobs_team):
    earlier = checked(submit(api))
    checked(submit(api, OTHER_SOURCE))
    activation.choose(agent=earlier, user=bob)

    third = submit(api, OTHER_SOURCE)
    assert outcome(third) == (201, 3)
    assert outcome(submit(api, OTHER_SOURCE)) == (200, 3)

    checked(third)
    activation.choose(agent=earlier, user=bob)
    activation.use_latest(team=bobs_team, user=bob)
    assert outcome(submit(api, OTHER_SOURCE)) == (200, 3)


def test_another_main_file_is_new(api):
    archive = zipped({"one.py": SOURCE, "two.py": OTHER_SOURCE})
    checked(submit(api, archive, "team.zip", main="one.py"))
    assert outcome(submit(api, archive, "team.zip", main="two.py")) == (201, 2)


def test_the_same_code_is_new_after_a_server_error(api):
    submit(api)
    Check.objects.update(state="failed")
    assert outcome(submit(api)) == (201, 2)


def test_the_same_code_is_new_if_it_lacked_a_module_or_came_from_the_staff(api, ada):
    checked(submit(api))
    Agent.objects.update(native_only=True)
    second = checked(submit(api))
    Agent.objects.filter(pk=second.pk).update(uploaded_by=None, added_by=ada)
    assert outcome(submit(api)) == (201, 3)


def test_rejected_code_is_new_only_if_the_checks_conditions_changed(api, monkeypatch):
    def reject(response, backend="wasm"):
        assert response.status_code == 201
        report = {**READY, "verdict": "rejected", "backend": backend}
        monkeypatch.setattr(checks, "_run_engine_check", lambda *arguments: report)
        checks.run_check(work.claim(Check, Check.objects.get(agent=response.json()["id"]).pk))

    reject(submit(api))
    assert outcome(submit(api)) == (200, 1)

    change_game(FIRST, None, rules="full-sight", length=1200, limits={}, layouts=[])
    reject(submit(api))
    assert outcome(submit(api)) == (200, 2)

    monkeypatch.setattr(checks, "missing_numpy", lambda: "The status of numpy has changed.")
    reject(submit(api), backend="process")
    assert outcome(submit(api)) == (201, 4)


def test_a_repeat_after_the_deadline_is_still_on_time(clock, api):
    make_tournament(submissions_close_at=timezone.now() + timedelta(minutes=1))
    checked(submit(api))
    clock.shift(timedelta(minutes=5))
    body = submit(api).json()
    assert (body["missed_deadlines"], body["next_tournament"]["slug"]) == ([], "spring-cup")


@pytest.mark.parametrize("key", ["one", None])
def test_two_simultaneous_uploads_create_one_submission(
    database_file, bob, bobs_team, key, monkeypatch
):
    both_unchecked, put = Barrier(2, timeout=LONG_TIMEOUT), store.put

    def put_together(content):
        both_unchecked.wait()
        return put(content)

    def send(client):
        try:
            return outcome(submit(client, key=key))
        finally:
            connection.close()

    monkeypatch.setattr(store, "put", put_together)
    monkeypatch.setattr(uploads, "queue", lambda check: None)
    with ThreadPoolExecutor(2) as pool:
        outcomes = sorted(pool.map(send, [api_client(bob), api_client(bob)]))
    assert outcomes == [(200, 1), (201, 1)]
    assert Agent.objects.count() == 1
