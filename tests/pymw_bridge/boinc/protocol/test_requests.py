"""Tests for parsing scheduler requests, both recorded from real clients and malformed."""

from __future__ import annotations

from dataclasses import replace

import pytest
from hypothesis import given, settings

from pymw_bridge.boinc.protocol import ProtocolError, SchedulerRequest, read_request
from pymw_bridge.boinc.protocol.request import (
    GpuRequest,
    HostInfo,
    InProgress,
    ReportedFile,
    StickyFile,
    Trickle,
)
from pymw_bridge.boinc.protocol.xml_reader import Element, Limits, parse
from pymw_bridge.boinc.states import ClientState
from tests.pymw_bridge.boinc.protocol.recordings import REQUESTS, recorded
from tests.pymw_bridge.boinc.protocol.request_writer import write_request
from tests.pymw_bridge.boinc.protocol.strategies import scheduler_requests

# For each recording: the RPC sequence number, seconds of work requested, idle CPUs, reported
# results and other results.
EXPECTED = {
    "1_attach_request.xml": (0, 1.0, 0.0, [], []),
    "2_computing_request.xml": (0, 180.0, 1.0, [], ["sh_wu_1_0"]),
    "3_first_report_request.xml": (1, 180.0, 1.0, ["sh_wu_1_0"], []),
    "4_two_jobs_request.xml": (4, 180.0, 1.0, [], []),
    "5_computing_two_request.xml": (5, 144.0, 0.0, [], ["py_wu_1_0", "sh_wu_2_0"]),
    "6_report_while_computing_request.xml": (6, 169.0, 0.0, ["sh_wu_2_0"], ["py_wu_1_0"]),
    "7_report_with_progress_request.xml": (8, 180.0, 1.0, ["py_wu_1_0"], []),
}
MINIMAL = "<scheduler_request><authenticator>key</authenticator>{}</scheduler_request>"


def read(inner: str) -> SchedulerRequest:
    return read_request(MINIMAL.format(inner).encode())


def test_every_recording_has_expected_values() -> None:
    assert set(REQUESTS) == set(EXPECTED)


@pytest.mark.parametrize("name", REQUESTS)
def test_a_recorded_request_is_parsed_correctly(name: str) -> None:
    request = read_request(recorded(name))
    parsed = (
        request.rpc_seqno,
        request.cpu_req_secs,
        request.cpu_req_instances,
        [result.name for result in request.results],
        list(request.other_results),
    )
    assert parsed == EXPECTED[name]
    assert request.authenticator == "0123456789abcdef0123456789abcdef"
    assert request.client_version == (7, 20, 5)
    assert request.platforms == ("x86_64-pc-linux-gnu",)
    assert request.allow_multiple_clients
    assert request.wants_work


@pytest.mark.parametrize("name", REQUESTS)
def test_a_recorded_request_describes_its_host(name: str) -> None:
    host = read_request(recorded(name)).host
    assert replace(host, d_free=0.0) == HostInfo(
        host_cpid="b2ce7db1bd596de109c047e43f91aea4",
        domain_name="volunteer",
        ip_addr="127.0.0.1",
        os_name="Linux Debian",
        os_version="Debian GNU/Linux 12 (bookworm) [6.1.0-42-amd64|libc 2.36]",
        p_vendor="AuthenticAMD",
        p_model="AMD EPYC [Family 25 Model 17 Stepping 1]",
        p_ncpus=1,
        m_nbytes=25_276_510_208.0,
        d_total=270_553_174_016.0,
    )
    assert host.d_free > 7e10


def test_a_new_client_has_no_host_id_and_no_signing_key() -> None:
    first = read_request(recorded("1_attach_request.xml"))
    second = read_request(recorded("2_computing_request.xml"))
    assert (first.hostid, first.code_sign_key) == (0, "")
    assert second.hostid == 1
    assert second.code_sign_key.startswith("1024\ne2f7697e")
    assert second.code_sign_key.endswith("10001\n.")


def test_a_report_contains_the_clients_measurements() -> None:
    (result,) = read_request(recorded("7_report_with_progress_request.xml")).results
    assert result.success
    assert (result.state, result.exit_status) == (ClientState.FILES_UPLOADED, 0)
    assert (result.cpu_time, result.elapsed) == (6.040628, 25.260316)
    assert (result.platform, result.version_num) == ("x86_64-pc-linux-gnu", 100)
    assert result.stderr.startswith("<stderr_txt>\n20:05:32 mmap size 8192")
    assert "'<heartbeat/><wss>1.793229e+07</wss><max_wss>" in result.stderr
    output = ReportedFile("py_wu_1_0_r20324583_0", 20_076, "1796806e6114be8cc5c174384600d587")
    assert result.files == (output,)


@pytest.mark.parametrize(
    ("inner", "success"),
    [
        ("<state>5</state><exit_status>0</exit_status>", True),
        ("<state>3</state><exit_status>0</exit_status>", False),
        ("<state>5</state><exit_status>1</exit_status>", False),
        ("<state>5</state><exit_status>-186</exit_status>", False),
        # An unreadable state or exit status does not count as success.
        ("<exit_status>0</exit_status>", False),
        ("<state>77</state><exit_status>0</exit_status>", False),
        ("<state>5</state>", False),
        ("<state>5</state><exit_status>99999999999</exit_status>", False),
    ],
)
def test_success_requires_the_uploaded_state_and_exit_status_zero(
    inner: str, success: bool
) -> None:
    (result,) = read(f"<result><name>r</name>{inner}</result>").results
    assert result.success is success


def test_stderr_is_decoded_and_only_its_tail_is_kept() -> None:
    text = "<![CDATA[" + "x" * 70_000 + "Gr&#195;&#188;&#195;&#159;e <b> \x1b]]>"
    (result,) = read(f"<result><name>r</name><stderr_out>{text}</stderr_out></result>").results
    assert len(result.stderr) == 32_000
    assert result.stderr.endswith("xGrüße <b>")


def test_other_platforms_come_after_the_primary_one() -> None:
    others = (
        "<alt_platform><name>b</name></alt_platform><alt_platform><name>c</name></alt_platform>"
    )
    request = read(f"{others}<platform_name>a</platform_name>")
    assert request.platforms == ("a", "b", "c")


@pytest.mark.parametrize(
    ("percent", "usable"),
    [("100", 8), ("50.000000", 4), ("1", 1), ("0", 8), ("-5", 8), ("500", 8), ("99", 7)],
)
def test_the_share_of_cpus_that_the_owner_allows_is_respected(percent: str, usable: int) -> None:
    preferences = (
        f"<global_preferences><max_ncpus_pct>{percent}</max_ncpus_pct></global_preferences>"
    )
    request = read(
        "<host_info><p_ncpus>8</p_ncpus></host_info>"
        f"<working_global_preferences>{preferences}</working_global_preferences>"
    )
    assert request.host.usable_ncpus == usable


def test_dont_send_work_overrides_a_work_request() -> None:
    request = read("<cpu_req_secs>9</cpu_req_secs><dont_send_work>1</dont_send_work>")
    assert not request.wants_work


def test_jobs_in_progress_and_sticky_files_are_read() -> None:
    request = read(
        "<in_progress_results><ip_result><name>a</name><report_deadline>99</report_deadline>"
        "<time_remaining>7.5</time_remaining></ip_result></in_progress_results>"
        "<file_info><name>f</name><nbytes>12.000000</nbytes><status>1</status></file_info>"
    )
    assert request.in_progress == (InProgress("a", time_remaining=7.5, deadline=99.0),)
    assert request.sticky_files == (StickyFile("f", nbytes=12, status=1),)


def test_a_trickle_message_keeps_its_text_unchanged() -> None:
    text = '{"done": "<b>&lt;"}'
    request = read(
        "<msg_from_host><result_name>r_0</result_name>\n<time>17</time>\n"
        f"<variety>progress</variety>\n{text}\n</msg_from_host>"
    )
    assert request.trickles == (Trickle("r_0", time=17, variety="progress", text=text),)


def test_a_malformed_trickle_is_dropped_and_the_rest_is_parsed() -> None:
    request = read("<msg_from_host><time>x</time><result_name></msg_from_host><hostid>3</hostid>")
    assert request.trickles == ()
    assert request.hostid == 3


@pytest.mark.parametrize("name", REQUESTS)
def test_a_truncated_request_is_rejected(name: str) -> None:
    """A partial list of jobs would make the missing jobs look lost."""
    body = recorded(name).rstrip()
    for end in range(0, len(body), 97):
        with pytest.raises(ProtocolError):
            read_request(body[:end])


def test_a_request_larger_than_any_client_sends_is_refused() -> None:
    with pytest.raises(ProtocolError, match="longer than"):
        read(" " * 8_000_000)


def test_unknown_elements_are_ignored() -> None:
    assert read("<new_in_9><hostid>5</hostid></new_in_9><hostid>3</hostid>").hostid == 3


@given(scheduler_requests)
@settings(max_examples=40, deadline=None)
def test_a_request_survives_a_round_trip(request: SchedulerRequest) -> None:
    assert read_request(write_request(request)) == request


@pytest.mark.parametrize("name", REQUESTS)
def test_a_scripted_client_writes_no_element_that_a_real_one_does_not(name: str) -> None:
    body = recorded(name)
    written = paths(write_request(read_request(body)))
    assert written <= paths(body) | {"host_info/product_name"}


def paths(body: bytes) -> set[str]:
    """Return the paths of all elements in a request, such as "host_info/p_ncpus"."""

    def below(element: Element, before: str) -> set[str]:
        found: set[str] = set()
        for child in element.children:
            found |= {before + child.name} | below(child, f"{before}{child.name}/")
        return found

    return below(parse(body, "scheduler_request", limits=Limits(nbytes=100_000)), "")


def test_gpu_types_are_mapped_to_the_names_used_in_replies() -> None:
    request = read_request(
        b"<scheduler_request><coprocs>"
        b"<coproc_cuda><count>1</count><name>a card</name><req_secs>180.5</req_secs></coproc_cuda>"
        b"<coproc_intel_gpu><req_secs>0</req_secs></coproc_intel_gpu>"
        b"<coproc><type>asic</type><req_secs>7</req_secs></coproc>"
        b"</coprocs></scheduler_request>"
    )
    assert request.gpus == (
        GpuRequest("NVIDIA", 180.5),
        GpuRequest("intel_gpu"),
        GpuRequest("asic", 7.0),
    )
