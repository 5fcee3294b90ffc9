"""Tests that official scheduler replies are parsed, and that generated replies match them."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

import pytest
from hypothesis import given, settings

from pymw_bridge.boinc.protocol import ProtocolError, SchedulerReply, write_reply
from pymw_bridge.boinc.protocol.reply import (
    ExpectedFile,
    FileRef,
    GuiUrl,
    SentApp,
    SentAppVersion,
    SentFile,
    SentResult,
    SentWorkunit,
    ServerMessage,
)
from pymw_bridge.boinc.protocol.xml_reader import Element, Limits, parse
from tests.pymw_bridge.boinc.protocol.recordings import REPLIES, recorded
from tests.pymw_bridge.boinc.protocol.reply_reader import read_reply
from tests.pymw_bridge.boinc.protocol.strategies import scheduler_replies

SERVER = "http://127.0.0.1:18080"
# Elements that the official server sends but this server omits.
OMITTED = {"rss_feeds", "file_info/no_delete"}
# The official server's element for a URL, and the more specific elements that this server uses.
RENAMED = {"file_info/url": {"file_info/download_url", "file_info/upload_url"}}


def test_there_are_recordings() -> None:
    assert len(REPLIES) == 7


def test_the_first_reply_has_a_host_id_the_signing_key_and_a_job() -> None:
    reply = read_reply(recorded("1_attach_reply.xml"))
    assert (reply.hostid, reply.userid, reply.user_name) == (1, 1, "vol1")
    assert (reply.request_delay, reply.project_name) == (7.0, "Test Project")
    assert reply.code_sign_key.startswith("1024\ne2f7697e")
    assert reply.apps == (SentApp("shapp", "Shell test app", fraction_done_exact=False),)
    (program, data) = reply.files
    assert program == SentFile(
        name="sh_app_100.sh",
        urls=(f"{SERVER}/tp/download/sh_app_100.sh",),
        nbytes=363,
        executable=True,
        signature=program.signature,
    )
    assert program.signature.startswith("c6ae3677")
    assert program.signature.endswith("\n.")
    assert (data.name, data.md5) == ("in1_v1.txt", "6f5902ac237024bdd0c176cb93063dc4")
    (version,) = reply.app_versions
    refs = (FileRef("sh_app_100.sh", main_program=True),)
    assert version == SentAppVersion("shapp", 100, "x86_64-pc-linux-gnu", refs)


def test_the_first_reply_describes_a_job_completely() -> None:
    reply = read_reply(recorded("1_attach_reply.xml"))
    assert reply.workunits == (
        SentWorkunit(
            name="sh_wu_1",
            app_name="shapp",
            rsc_fpops_est=2e10,
            rsc_fpops_bound=1e14,
            rsc_memory_bound=1e8,
            rsc_disk_bound=1e8,
            file_refs=(FileRef("in1_v1.txt", "in"),),
            command_line="2",
        ),
    )
    output = "sh_wu_1_0_r1848927379_0"
    urls = (f"{SERVER}/tp_cgi/file_upload_handler",)
    assert reply.outputs == (ExpectedFile(output, 5_000_000, urls),)
    assert reply.results == (
        SentResult(
            name="sh_wu_1_0",
            wu_name="sh_wu_1",
            report_deadline=1_795_381_407.0,
            platform="x86_64-pc-linux-gnu",
            version_num=100,
            file_refs=(FileRef(output, "out"),),
        ),
    )


def test_a_reply_without_work_has_a_message_and_acknowledgements() -> None:
    reply = read_reply(recorded("3_first_report_reply.xml"))
    assert reply.messages == (ServerMessage("Project has no tasks available"),)
    assert reply.acks == ("sh_wu_1_0",)
    assert (reply.hostid, reply.code_sign_key, reply.results) == (0, "", ())
    assert reply.gui_urls[1] == GuiUrl(
        "Your account", "View your account information", f"{SERVER}/tp/home.php"
    )


def test_two_jobs_share_an_input_file() -> None:
    reply = read_reply(recorded("4_two_jobs_reply.xml"))
    assert [result.name for result in reply.results] == ["py_wu_1_0", "sh_wu_2_0"]
    assert [version.app_name for version in reply.app_versions] == ["pyapp", "shapp"]
    assert [file.name for file in reply.files].count("in1_v1.txt") == 2
    assert len(reply.outputs) == 2


@pytest.mark.parametrize("name", REPLIES)
def test_a_generated_reply_matches_the_official_one_element_by_element(name: str) -> None:
    official = recorded(name)
    ours = write_reply(replace(read_reply(official), scheduler_version=803))
    theirs, mine = elements_of(official), elements_of(ours)
    assert set(theirs) - set(mine) == (OMITTED & set(theirs)) | (set(RENAMED) & set(theirs))
    assert set(mine) - set(theirs) <= set().union(*RENAMED.values())
    for path in set(theirs) & set(mine):
        assert mine[path] == theirs[path], path


def elements_of(body: bytes) -> dict[str, list[str | float]]:
    """Map each element path to the values found at that path, in order. Numbers become floats."""
    found: dict[str, list[str | float]] = {}
    for path, element in walk(parse(body, "scheduler_reply", limits=Limits(nbytes=100_000))):
        found.setdefault(path, []).append(value_of(element))
    return found


def walk(element: Element, before: str = "") -> Iterator[tuple[str, Element]]:
    for child in element.children:
        if before + child.name == "rss_feeds":
            yield child.name, child
            continue
        yield before + child.name, child
        yield from walk(child, f"{before}{child.name}/")


def value_of(element: Element) -> str | float:
    try:
        return float(element.text)
    except ValueError:
        return element.text


def test_a_reply_is_written_with_one_element_per_line() -> None:
    reply = SchedulerReply(
        project_name="Pacman & friends",
        request_delay=2.0,
        next_rpc_delay=30.0,
        messages=(ServerMessage("No jobs", notice=True),),
        acks=("w_0",),
        aborts=("w_1",),
        project_preferences="",
    )
    assert write_reply(reply).decode().splitlines() == [
        "<scheduler_reply>",
        "<scheduler_version>820</scheduler_version>",
        "<dont_use_dcf/>",
        "<request_delay>2.000000</request_delay>",
        "<next_rpc_delay>30.000000</next_rpc_delay>",
        '<message priority="notice">No jobs</message>',
        "<project_name>Pacman &amp; friends</project_name>",
        "<project_preferences>",
        "</project_preferences>",
        "<result_ack>",
        "<name>w_0</name>",
        "</result_ack>",
        "<result_abort>",
        "<name>w_1</name>",
        "</result_abort>",
        "</scheduler_reply>",
    ]


@given(scheduler_replies)
@settings(max_examples=40, deadline=None)
def test_a_reply_survives_a_round_trip(reply: SchedulerReply) -> None:
    assert read_reply(write_reply(reply)) == reply


@pytest.mark.parametrize(
    "reply",
    [
        SchedulerReply(acks=("r" * 256,)),
        SchedulerReply(results=(SentResult("r", "w" * 256, 0.0, "p", 1, ()),)),
        SchedulerReply(files=(SentFile("f", ("http://127.0.0.1/" + "x" * 250,), 1),)),
        SchedulerReply(code_sign_key="</code_sign_key><master_url>http://evil.example/"),
    ],
)
def test_a_reply_that_no_client_could_parse_is_not_written(reply: SchedulerReply) -> None:
    with pytest.raises(ValueError, match=r"too long"):
        write_reply(reply)


def test_a_long_user_name_and_message_are_truncated() -> None:
    reply = SchedulerReply(userid=1, user_name="ü" * 200, messages=(ServerMessage("<" * 2000),))
    read = read_reply(write_reply(reply))
    assert read.user_name == "ü" * 127
    assert read.messages[0].text == "<" * 255


def test_a_truncated_reply_is_rejected() -> None:
    with pytest.raises(ProtocolError, match="truncated"):
        read_reply(recorded("1_attach_reply.xml")[:-30])
