"""Tests for the labels of request times, and for their totals over several processes."""

from __future__ import annotations

import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.tournament.web.monitoring.conftest import AUTHORISED, parse
from tournament.web.monitoring import readiness, request_times
from tournament.web.monitoring.request_times import Labels, Recorder

HOME = Labels("home", "GET", 200)


def count(recorder):
    return sum(sum(times.counts) for times in recorder.totals().values())


def test_requests_are_labelled_without_any_text_from_the_client(client, course):
    client.get("/")
    client.get(f"/courses/{course.slug}/")
    client.get("/tournaments/no-such-cup/")
    client.get("/no/such/page/")
    client.generic("PROPFIND", "/another/page/")
    client.get("/static/js/live.js").getvalue()
    client.get("/get_project_config.php")
    client.get("/healthz")
    assert {labels[:2] for labels in request_times.recorder().totals()} == {
        ("home", "GET"),
        ("tournaments:detail", "GET"),
        ("unmatched", "GET"),
        ("unmatched", "other"),
        ("static", "GET"),
        ("boinc_at_the_top:project_config", "GET"),
    }


def test_nothing_is_recorded_without_a_token(client, settings):
    settings.METRICS_TOKEN = ""
    client.get("/static/js/live.js").getvalue()
    assert count(request_times.recorder()) == 0


def test_the_histogram_is_cumulative_and_covers_every_status(client, monkeypatch):
    monkeypatch.setitem(readiness.CHECKS, "database", lambda: ["down"])
    for status, seconds in ((200, 0.25), (200, 0.5), (500, 30.0)):
        request_times.recorder().add(Labels("home", "GET", status), seconds)
    found = parse(client.get("/metrics", headers=AUTHORISED).text)
    name = "pacman_http_request_duration_seconds"
    bounds = ("0.1", "0.25", "10.0", "+Inf")
    assert [found[f"{name}_bucket", bound, "GET", "home"] for bound in bounds] == [0, 1, 2, 3]
    assert found[f"{name}_sum", "GET", "home"] == 30.75
    assert found["pacman_http_requests_total", "GET", "home", "500"] == 1


def test_totals_cover_all_past_and_present_processes_in_a_fixed_number_of_files(tmp_path):
    def serve(_):
        recorder = Recorder(tmp_path)
        for _ in range(10):
            recorder.add(HOME, 0.1)
            recorder.flush()

    serve(0)
    files = set(tmp_path.iterdir())
    with ThreadPoolExecutor(4) as threads:
        list(threads.map(serve, range(8)))
    assert count(Recorder(tmp_path)) == 90
    assert set(tmp_path.iterdir()) == files


def test_an_idle_process_saves_its_last_requests(tmp_path, monkeypatch):
    monkeypatch.setattr(request_times, "FLUSH_INTERVAL", 0.0)
    recorder = Recorder(tmp_path)
    for expected in (1, 2):
        before = set(threading.enumerate())
        recorder.add(HOME, 0.1)
        for timer in set(threading.enumerate()) - before:
            timer.join()
        assert count(Recorder(tmp_path)) == expected


def test_counts_are_kept_while_they_cannot_be_saved(tmp_path):
    folder = tmp_path / "metrics"
    folder.touch()
    recorder = Recorder(folder)
    recorder.add(HOME, 0.1)
    assert count(recorder) == 0
    folder.unlink()
    assert count(recorder) == 1


@pytest.mark.parametrize("content", [b"", b"\xff\x00", b"[]", b'{"format": "other", "rows": 1}'])
def test_a_damaged_file_resets_the_totals(tmp_path, content):
    (tmp_path / "requests.json").write_bytes(content)
    recorder = Recorder(tmp_path)
    recorder.add(HOME, 0.1)
    assert count(recorder) == 1
