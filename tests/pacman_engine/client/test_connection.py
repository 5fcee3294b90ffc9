"""Tests of the API client's requests, against the real site and against misbehaving servers."""

from pacman_engine.client.courses import find_course
from pacman_engine.client.login import current_login


def test_a_saved_login_reaches_the_site(bob, log_in):
    log_in(bob)
    connection = current_login().connect()
    assert connection.get("/me")["username"] == "bob"
    assert find_course(connection, None)["role"] == "student"
