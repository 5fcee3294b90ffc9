"""Hypothesis strategies for BOINC protocol messages."""

from __future__ import annotations

import string

from hypothesis import strategies as st

from pymw_bridge.boinc.protocol import SchedulerReply, SchedulerRequest
from pymw_bridge.boinc.protocol import reply as replies
from pymw_bridge.boinc.protocol import request as requests
from pymw_bridge.boinc.protocol.upload import Upload
from pymw_bridge.boinc.states import ClientState

names = st.text(string.ascii_letters + string.digits + "_-.", min_size=1, max_size=40)
urls = names.map(lambda name: f"http://127.0.0.1/boinc/download/{name}?a=1&b=2")
# The protocol ignores leading and trailing whitespace, and cannot carry control characters.
prose = st.text(st.characters(codec="utf-8", exclude_categories=("Cc", "Cs")), max_size=30).map(
    str.strip
)
raw = st.text(string.ascii_letters + string.digits + "\n <>/.", max_size=60).map(str.strip)
small = st.integers(0, 2**31 - 1)
sizes = st.integers(0, 2**50)
# The protocol carries six decimal places.
reals = st.integers(0, 10**15).map(lambda number: number / 10**6)
flags = st.booleans()
md5s = st.text("0123456789abcdef", min_size=32, max_size=32)


def tuples(of: st.SearchStrategy, max_size: int = 3) -> st.SearchStrategy:
    return st.lists(of, max_size=max_size).map(tuple)


host_infos = st.builds(
    requests.HostInfo,
    **dict.fromkeys(["host_cpid", "domain_name", "os_name", "os_version"], prose),
    **dict.fromkeys(["p_vendor", "p_model", "product_name"], prose),
    ip_addr=names,
    timezone=st.integers(-40_000, 50_000),
    p_ncpus=st.integers(1, 512),
    max_ncpus_pct=st.integers(0, 100).map(float),
    **dict.fromkeys(["p_fpops", "p_iops", "m_nbytes", "d_total", "d_free"], reals),
)
reported_results = st.builds(
    requests.ReportedResult,
    name=names,
    state=st.sampled_from(ClientState),
    exit_status=st.integers(-(2**31), 2**31 - 1),
    cpu_time=reals,
    elapsed=reals,
    platform=names,
    version_num=small,
    stderr=prose.filter(lambda text: "&" not in text),
    files=tuples(st.builds(requests.ReportedFile, name=names, nbytes=sizes, md5=md5s)),
)
scheduler_requests = st.builds(
    SchedulerRequest,
    authenticator=names,
    hostid=small,
    rpc_seqno=small,
    client_version=st.tuples(small, small, small),
    allow_multiple_clients=flags,
    dont_send_work=flags,
    cpu_req_secs=reals,
    cpu_req_instances=reals,
    estimated_delay=reals,
    gpus=st.lists(
        st.builds(requests.GpuRequest, kind=names, req_secs=reals),
        max_size=3,
        unique_by=lambda g: g.kind,
    ).map(tuple),
    clock=reals,
    platforms=tuples(names),
    code_sign_key=raw,
    cross_project_id=names,
    host=host_infos,
    results=tuples(reported_results),
    other_results=tuples(names),
    in_progress=tuples(
        st.builds(requests.InProgress, name=names, time_remaining=reals, deadline=reals)
    ),
    trickles=tuples(
        st.builds(
            requests.Trickle,
            result_name=names,
            time=st.integers(0, 10**10),
            variety=names,
            text=raw,
        )
    ),
    sticky_files=tuples(
        st.builds(requests.StickyFile, name=names, nbytes=sizes, status=st.integers(-200, 1))
    ),
)

file_refs = tuples(
    st.builds(
        replies.FileRef,
        file_name=names,
        open_name=names,
        main_program=flags,
        copy_file=flags,
        optional=flags,
    )
)
scheduler_replies = st.builds(
    SchedulerReply,
    project_name=prose,
    request_delay=reals,
    next_rpc_delay=reals,
    messages=tuples(st.builds(replies.ServerMessage, text=prose, notice=flags)),
    master_url=urls,
    project_is_down=flags,
    userid=st.integers(1, 2**31 - 1),
    user_name=prose,
    user_total_credit=reals,
    user_expavg_credit=reals,
    user_create_time=sizes,
    email_hash=md5s,
    cross_project_id=md5s,
    external_cpid=md5s,
    team_name=prose,
    hostid=small,
    host_total_credit=reals,
    host_expavg_credit=reals,
    host_create_time=sizes,
    host_venue=st.sampled_from(["", "home"]),
    project_preferences=st.none() | raw,
    gui_urls=tuples(st.builds(replies.GuiUrl, name=prose, description=prose, url=urls)),
    code_sign_key=raw,
    code_sign_key_signature=raw,
    acks=tuples(names),
    aborts=tuples(names),
    aborts_if_not_started=tuples(names),
    delete_files=tuples(names),
    message_ack=flags,
    send_full_workload=flags,
    no_apps_for=tuples(names),
    apps=tuples(
        st.builds(
            replies.SentApp,
            name=names,
            user_friendly_name=prose.filter(bool),
            fraction_done_exact=flags,
            non_cpu_intensive=flags,
        )
    ),
    files=tuples(
        st.builds(
            replies.SentFile,
            name=names,
            urls=tuples(urls),
            nbytes=sizes,
            md5=st.just("") | md5s,
            executable=flags,
            signature=raw,
            sticky=flags,
            gzipped_urls=tuples(urls),
            gzipped_nbytes=sizes,
        )
    ),
    outputs=tuples(
        st.builds(
            replies.ExpectedFile,
            name=names,
            max_nbytes=sizes,
            upload_urls=st.lists(urls, min_size=1, max_size=2).map(tuple),
            gzip_when_done=flags,
        )
    ),
    app_versions=tuples(
        st.builds(
            replies.SentAppVersion,
            app_name=names,
            version_num=small,
            platform=names,
            file_refs=file_refs,
            api_version=st.sampled_from(["7.20.0", "8.2.15"]),
            avg_ncpus=reals,
            flops=reals,
            plan_class=names,
            cmdline=prose,
        )
    ),
    workunits=tuples(
        st.builds(
            replies.SentWorkunit,
            name=names,
            app_name=names,
            **dict.fromkeys(["rsc_fpops_est", "rsc_fpops_bound"], reals),
            **dict.fromkeys(["rsc_memory_bound", "rsc_disk_bound"], reals),
            file_refs=file_refs,
            command_line=prose,
        )
    ),
    results=tuples(
        st.builds(
            replies.SentResult,
            name=names,
            wu_name=names,
            report_deadline=small.map(float),
            platform=names,
            version_num=small,
            file_refs=file_refs,
            plan_class=st.just("") | names,
            report_immediately=flags,
        )
    ),
    scheduler_version=small,
)


@st.composite
def uploads(draw: st.DrawFn) -> Upload:
    offset, more, headroom = draw(sizes), draw(sizes), draw(sizes)
    name = draw(st.from_regex(r"[a-z0-9_]{1,20}_0", fullmatch=True))
    nbytes = offset + more
    return Upload(name, max_nbytes=nbytes + headroom, nbytes=nbytes, md5=draw(md5s), offset=offset)
