"""Tests against replies recorded from an official BOINC server.

They check that the client parses the recordings, and that the fake server replies in the same way.
"""

from __future__ import annotations

import base64
import json
import re
from urllib.parse import parse_qs, urlsplit

import pytest

from pymw_bridge.boinc.official.client import Client, JobStatus
from pymw_bridge.boinc.official.replies import (
    AccessDenied,
    BatchState,
    BrokenReply,
    Failure,
    RequestRejected,
    ServerAway,
    has_php_messages,
)
from pymw_bridge.boinc.task_documents import read_output
from tests.pymw_bridge.boinc.official.fake_server import KEY, Batch, Project
from tests.pymw_bridge.boinc.protocol.recordings import FOLDER

RECORDED = json.loads((FOLDER / "official.json").read_text("utf-8"))


class RecordedTransport:
    """A stub transport that returns the same recorded reply to every request."""

    url = "https://example.org/lab/"

    def __init__(self, name):
        self.reply = RECORDED["replies"][name]

    def post(self, *_args):
        if self.reply["status"] == 500:
            raise BrokenReply("status 500", self.reply["body"].encode())
        if "body_base64" in self.reply:
            return base64.b64decode(self.reply["body_base64"])
        return self.reply["body"].encode()

    def get(self, page, **_query):
        return self.post()


def client(name):
    return Client(RecordedTransport(name), KEY)


def test_batches_are_parsed_despite_php_warnings():
    batches = client("query_batches").batches()
    assert [batch.id for batch in batches][:2] == [1, 2]
    assert {batch.name for batch in batches} >= {"first"}
    assert {batch.state for batch in batches} <= set(BatchState)
    assert batches[0].created > 1.7e9


def test_changes_list_the_state_of_each_job():
    changes = client("query_batch2_mixed").changes(["mixed"], 0)
    states = {"m_ok": "IN_PROGRESS", "m_fail": "IN_PROGRESS", "m_differ": "IN_PROGRESS"}
    assert changes.states == {**states, "m_hold": "IN_PROGRESS", "m_cancel": "ERROR"}
    assert changes.server_time == 1797533158.76


def test_failures_include_their_reason():
    failures = client("query_batch_complete_with_errors").failures(10)
    assert failures["m_fail"] == Failure("too_many_error_results", (7, 7, 7, 7))
    assert failures["m_differ"].reason == "too_many_success_results"
    assert "m_ok" not in failures


def test_missing_files_are_named():
    assert client("query_files_absent").missing_files(["a", "b"]) == ["a", "b"]
    assert client("query_files_present").missing_files(["a", "b"]) == []


def test_a_recorded_output_parses_as_a_job_result():
    document = read_output(client("get_output_match").output("match_r3"), 1 << 20)
    assert document.ok
    assert document.value["format"].startswith("pacman-result/")


def test_the_status_of_a_completed_job_is_parsed():
    assert client("query_completed_job").job_status("t1") is JobStatus.DONE
    assert client("query_completed_job_failed").job_status("m_fail") is JobStatus.NO_RESULT
    assert client("error_query_completed_job_none").job_status("nix") is JobStatus.UNKNOWN


def test_the_unclosed_tags_in_an_abort_reply_are_tolerated():
    client("abort_jobs").abort_jobs(["m_cancel"])
    with pytest.raises(RequestRejected, match="no job nix"):
        client("error_abort_jobs_one_unknown").abort_jobs(["a", "nix", "b"])


def test_the_projects_own_templates_are_detected():
    assert client("get_templates").has_template("echo")
    assert not client("get_templates_none").has_template("pymw")


@pytest.mark.parametrize("noisy", [False, True])
def test_php_warnings_are_detected(noisy):
    assert has_php_messages(client("ping_noisy_php" if noisy else "ping").ping()) is noisy


CALLS = {
    "submit_batch": lambda client: client.submit("pymw", 1, []),
    "create_batch": lambda client: client.create_batch("pymw", "name"),
    "query_batches": lambda client: client.batches(),
    "query_batch": lambda client: client.names(1),
    "query_files": lambda client: client.missing_files(["jf_1"]),
}


@pytest.mark.parametrize(
    ("name", "kind", "text"),
    [
        ("error_submit_batch_again", RequestRejected, "^batch not in init state$"),
        ("error_submit_job_name_exists", RequestRejected, "Duplicate entry 't1' for key 'name'"),
        ("error_submit_file_missing", RequestRejected, "can't open /srv/project/download/244/jf_0"),
        ("error_no_submit_access", AccessDenied, "^no submit access$"),
        ("error_no_file_access", AccessDenied, "^no file access$"),
        ("error_bad_authenticator", AccessDenied, "^bad authenticator$"),
        ("error_no_app", AccessDenied, "^app not found: nix$"),
        ("error_bad_command", RequestRejected, "^bad command$"),
        ("error_upload_request_over_8M", RequestRejected, "^can't parse request message:$"),
        ("error_not_xml_noisy_php", RequestRejected, "can't parse request message"),
        ("error_web_stopped", ServerAway, "^project down for maintenance$"),
        ("error_query_files_with_batch_no_table", BrokenReply, "incomplete"),
        ("error_500_no_table", BrokenReply, "status 500"),
    ],
)
def test_errors_have_distinct_types_and_short_messages(name, kind, text):
    body = RECORDED["replies"][name]["body"]
    operation = next((each for each in CALLS if f"<{each}>" in body), "submit_batch")
    with pytest.raises(kind, match=text) as caught:
        CALLS[operation](client(name))
    assert type(caught.value) is kind
    assert len(str(caught.value)) <= 300


@pytest.mark.parametrize("name", ["error_get_output_deleted", "error_get_output_no_canonical"])
def test_an_error_in_place_of_an_output_raises(name):
    with pytest.raises(RequestRejected, match=r"no such file|no canonical result"):
        client(name).output("t1")


def test_the_fake_server_replies_like_the_recorded_one():
    """The fake and recorded replies must match except for numbers.

    The test simulates the same host activity as in the recording.
    """
    project = Project()
    project.batches.update({number: Batch(number, "", "", "", 0) for number in range(1, 49)})
    for step in RECORDED["life_of_a_batch"]:
        if step["step"].startswith("hosts compute"):
            while project.next_job():
                pass
        if step["step"].startswith("one is done"):
            ends = {"good": {"output": b"result"}, "bad": {"error": "too_many_error_results"}}
            for job in project.jobs.values():
                if (how := ends.get(job.name.partition("_")[2])) is not None:
                    project.end(job, **how, statuses=(7, 7) * ("error" in how))
        if "request" not in step:
            query = parse_qs(urlsplit(step["path"]).query)
            assert project.output({name: each[0] for name, each in query.items()}) == b"result"
        elif step["step"] != "after that":  # this reply includes the real server's history
            files = [(name, text.encode()) for name, text in step.get("files", ())]
            status, body = project.post(step["request"], files)
            assert (status, shape(body)) == (step["status"], shape(step["body"])), step["step"]


def shape(text):
    return re.sub(r"[0-9.]+", "0", " ".join(text.split()))
