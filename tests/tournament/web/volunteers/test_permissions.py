"""Permission matrix tests that request every volunteer URL as every role."""

from __future__ import annotations

import pytest

from tests.tournament.factories import make_tournament
from tests.tournament.permission_matrix import (
    A,
    Endpoint,
    I,
    M,
    S,
    access_violations,
    allow,
    cross_course_violations,
    uncovered_patterns,
)
from tests.tournament.volunteers.boinc_factories import (
    make_device,
    make_host,
    make_volunteer,
    make_workunit,
)
from tournament.domain.permissions import Audience

pytestmark = pytest.mark.django_db
HOST = "/volunteer/hosts/{host}/"
STAFF = "/instructor/volunteers/"
# The team member (`M`) is Bob, who owns the host and the key.
WALK = [
    Endpoint("/volunteer/", allow(A, S, M, I)),
    Endpoint("/volunteer/tab/", allow(S, M, I), "post"),
    Endpoint("/volunteer/keys/", allow(S, M, I), "post"),
    Endpoint("/volunteer/keys/{device}/revoke/", allow(M), "post"),
    Endpoint("/volunteer/password/", allow(S, M, I), "post"),
    Endpoint("/volunteer/name/", allow(S, M, I), "post"),
    Endpoint("/volunteer/everybody/", allow(A, S, M, I)),
    Endpoint("/volunteer/hosts/", allow(S, M, I)),
    Endpoint("/volunteer/hosts/live/", allow(S, M, I)),
    Endpoint("/volunteer/approval/", allow(S, M, I)),
    Endpoint(HOST, allow(M, I)),
    Endpoint(f"{HOST}live/", allow(M, I)),
    Endpoint(f"{HOST}trust/", allow(I), "post"),
    Endpoint(f"{HOST}untrust/", allow(I), "post"),
    Endpoint(f"{HOST}restore/", allow(I), "post"),
    Endpoint(f"{HOST}distrust/", allow(I), "post"),
    Endpoint(STAFF, allow(I)),
    Endpoint(f"{STAFF}hosts/", allow(I)),
    Endpoint(f"{STAFF}queue/", allow(I)),
    Endpoint(f"{STAFF}results/", allow(I)),
    Endpoint(f"{STAFF}log/", allow(I)),
    Endpoint(f"{STAFF}students/", allow(I), "post"),
    Endpoint(f"{STAFF}people/admit/", allow(I), "post"),
    Endpoint(f"{STAFF}people/{{volunteer}}/admit/", allow(I), "post"),
    Endpoint(f"{STAFF}people/{{volunteer}}/dismiss/", allow(I), "post"),
    Endpoint(f"{STAFF}workunits/{{workunit}}/abort/", allow(I), "post"),
    Endpoint(f"{STAFF}workunits/{{workunit}}/reissue/", allow(I), "post"),
]


@pytest.fixture
def numbers(bob):
    return {
        "volunteer": make_volunteer(bob).pk,
        "device": make_device(bob).pk,
        "host": make_host(bob).pk,
        "workunit": make_workunit(batch=make_tournament().slug).pk,
    }


@pytest.mark.parametrize("audience", list(Audience))
def test_permission_matrix(audience, numbers, people):
    assert access_violations(WALK, numbers, audience, people[audience]) == []


def test_the_owner_of_another_course_has_no_access(numbers, robotics, ida, client_of):
    assert cross_course_violations(WALK, numbers, client_of(ida)) == []


def test_the_permission_matrix_covers_every_url():
    assert uncovered_patterns(WALK, "volunteers", volunteer=1, device=1, host=1, workunit=1) == []


def test_actions_reject_get_requests(numbers, people):
    for stop in WALK:
        if stop.method == "post":
            path = stop.path.format(**numbers)
            assert people[I].get(path).status_code == 405, path
