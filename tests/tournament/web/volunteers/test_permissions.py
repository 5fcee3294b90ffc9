"""Permission matrix tests that request every volunteer URL as every role."""

from __future__ import annotations

import pytest

from tests.tournament.factories import make_tournament
from tests.tournament.permission_matrix import A, I, M, S, Stop, to, trespass, unwalked, walk
from tests.tournament.volunteers.project import (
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
    Stop("/volunteer/", to(A, S, M, I)),
    Stop("/volunteer/tab/", to(S, M, I), "post"),
    Stop("/volunteer/keys/", to(S, M, I), "post"),
    Stop("/volunteer/keys/{device}/revoke/", to(M), "post"),
    Stop("/volunteer/password/", to(S, M, I), "post"),
    Stop("/volunteer/name/", to(S, M, I), "post"),
    Stop("/volunteer/everybody/", to(A, S, M, I)),
    Stop("/volunteer/hosts/", to(S, M, I)),
    Stop("/volunteer/hosts/live/", to(S, M, I)),
    Stop(HOST, to(M, I)),
    Stop(f"{HOST}live/", to(M, I)),
    Stop(f"{HOST}trust/", to(I), "post"),
    Stop(f"{HOST}untrust/", to(I), "post"),
    Stop(f"{HOST}restore/", to(I), "post"),
    Stop(f"{HOST}distrust/", to(I), "post"),
    Stop(STAFF, to(I)),
    Stop(f"{STAFF}hosts/", to(I)),
    Stop(f"{STAFF}queue/", to(I)),
    Stop(f"{STAFF}results/", to(I)),
    Stop(f"{STAFF}log/", to(I)),
    Stop(f"{STAFF}people/admit/", to(I), "post"),
    Stop(f"{STAFF}people/{{volunteer}}/admit/", to(I), "post"),
    Stop(f"{STAFF}people/{{volunteer}}/dismiss/", to(I), "post"),
    Stop(f"{STAFF}workunits/{{workunit}}/abort/", to(I), "post"),
    Stop(f"{STAFF}workunits/{{workunit}}/reissue/", to(I), "post"),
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
    assert walk(WALK, numbers, audience, people[audience]) == []


def test_the_owner_of_another_course_has_no_access(numbers, robotics, ida, client_of):
    assert trespass(WALK, numbers, client_of(ida)) == []


def test_the_permission_matrix_covers_every_url():
    assert unwalked(WALK, "volunteers", volunteer=1, device=1, host=1, workunit=1) == []


def test_actions_reject_get_requests(numbers, people):
    for stop in WALK:
        if stop.method == "post":
            path = stop.path.format(**numbers)
            assert people[I].get(path).status_code == 405, path
