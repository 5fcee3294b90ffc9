"""Tests that each task on an official BOINC server runs once and ends once, despite failures."""

from __future__ import annotations

import pickle
from types import SimpleNamespace

import pytest

from pymw_bridge import (
    InterfaceException,
    Master,
    TaskError,
    TaskState,
    TaskTimeout,
    WorkunitFailed,
    get_interface,
)
from pymw_bridge.boinc.official import polling, reconcile
from pymw_bridge.boinc.task_documents import pack_output
from pymw_bridge.boinc.tasks.scheduling_terms import Terms
from pymw_bridge.boinc.validation.output_check import Finding
from pymw_bridge.codec import ResultDocument
from tests.pymw_bridge.boinc.interface.conftest import wait_until
from tests.pymw_bridge.boinc.official.fake_server import KEY
from tests.pymw_bridge.boinc.official.hosts import an_interface, play, play_all
from tests.pymw_bridge.master import jobs
from tests.timeouts import LONG_TIMEOUT

OPERATIONS = ["create_batch", "submit_batch", "query_batch2", "retire_batch", "query_batches"]


def submit(master, count, **options):
    """Submit `count` identity tasks with the keys "k0", "k1" and so on, and return them."""
    return [master.submit_task(jobs.identity, (n,), key=f"k{n}", **options) for n in range(count)]


def results(tasks):
    return [task.result(timeout=LONG_TIMEOUT) for task in tasks]


def poll_now(master):
    master._adapter.interface.poll_now()


@pytest.mark.parametrize("what", ["lose", "drop", "crash"])
def test_each_task_is_computed_once_despite_lost_messages_and_crashes(
    project, make_master, running_hosts, what
):
    master = make_master()
    getattr(project, what).extend(OPERATIONS)
    with running_hosts(master):
        assert results(submit(master, 5)) == list(range(5))
    assert len(project.jobs) == 5


def test_a_job_that_ends_in_the_same_second_as_the_last_poll_is_detected(project, make_master):
    project.clock = lambda: 1_800_000_000.9
    master = make_master()
    tasks = submit(master, 3)
    wait_until(lambda: len(project.jobs) == 3)
    wait_until(lambda: project.asked.count("query_batch2") > 1)
    for number, task in enumerate(tasks):
        play(project, project.next_job())
        poll_now(master)
        assert task.result(timeout=LONG_TIMEOUT) == number


def test_php_warnings_in_replies_are_ignored(project, make_master, running_hosts):
    project.noisy = True
    master = make_master()
    with running_hosts(master):
        assert results(submit(master, 2)) == [0, 1]


def test_tasks_wait_while_the_project_is_in_maintenance(project, make_master, running_hosts):
    project.maintenance = True
    master = make_master()
    tasks = submit(master, 2)
    wait_until(lambda: "maintenance" in master.status()["interface"]["trouble"])
    project.maintenance = False
    with running_hosts(master):
        poll_now(master)
        assert results(tasks) == [0, 1]


def test_results_arrive_although_new_tasks_are_refused(project, make_master):
    master = make_master()
    tasks = submit(master, 1)
    wait_until(lambda: len(project.jobs) == 1)
    project.apps = ()
    refused = submit(master, 2)[1]
    wait_until(lambda: "no app named pymw" in master.status()["interface"]["trouble"])
    play_all(project)
    poll_now(master)
    assert results(tasks) == [0]
    project.apps = ("pymw",)
    poll_now(master)
    wait_until(lambda: len(project.jobs) == 2)
    play_all(project)
    poll_now(master)
    assert refused.result(timeout=LONG_TIMEOUT) == 1


def test_a_task_with_an_oversized_file_waits_until_the_limit_is_raised(
    project, make_master, running_hosts
):
    project.max_file_bytes = 4
    master = make_master()
    task = submit(master, 1)[0]
    wait_until(lambda: "raise upload_max_filesize" in master.status()["interface"]["trouble"])
    project.max_file_bytes = 1000
    with running_hosts(master):
        poll_now(master)
        assert task.result(timeout=LONG_TIMEOUT) == 0


def test_an_output_deleted_too_early_fails_the_task_with_a_hint(
    project, make_master, running_hosts
):
    project.deletes_early = True
    master = make_master()
    with running_hosts(master), pytest.raises(WorkunitFailed, match="delete_delay_hours"):
        submit(master, 1)[0].result(timeout=LONG_TIMEOUT)


def test_a_new_master_reattaches_to_jobs_in_progress(project, make_master, running_hosts):
    master = make_master()
    tasks = submit(master, 3)
    wait_until(lambda: len(project.jobs) == 3)
    master.leave()
    assert {task.state for task in tasks} == {TaskState.LEFT}
    play_all(project)
    assert results(submit(make_master(), 3)) == [0, 1, 2]
    assert len(project.jobs) == 3


@pytest.fixture
def half_made(project, make_master):
    """A batch of two jobs that is still in the initial state, as during an unfinished
    submission.
    """
    master = make_master()
    project.maintenance = True  # so that both go in one batch
    submit(master, 2)
    wait_until(lambda: master.status()["interface"]["trouble"])
    project.maintenance = False
    poll_now(master)
    wait_until(lambda: len(project.jobs) == 2)
    master.leave()
    batch = next(batch for batch in project.batches.values() if batch.state == 1)
    batch.state = 0
    return batch


def test_a_new_master_waits_for_a_submission_in_progress(
    project, half_made, make_master, running_hosts
):
    master = make_master()
    tasks = submit(master, 2)
    wait_until(lambda: "still processing jobs" in master.status()["interface"]["trouble"])
    half_made.state = 1
    with running_hosts(master):
        poll_now(master)
        assert results(tasks) == [0, 1]
    assert len(project.jobs) == 2


def test_an_interrupted_submission_is_repeated(
    project, half_made, make_master, running_hosts, monkeypatch
):
    monkeypatch.setattr(reconcile, "_SUBMISSION_TIMEOUT", 0.0)
    master = make_master()
    with running_hosts(master):
        assert results(submit(master, 2)) == [0, 1]
    assert half_made.state in (3, 4)
    assert len(project.jobs) == 4


def test_a_delivered_result_is_not_computed_again(project, make_master, running_hosts):
    for _ in range(3):
        master = make_master()
        with running_hosts(master):
            assert results(submit(master, 3)) == [0, 1, 2]
        master.shutdown()
        assert {batch.state for batch in project.batches.values()} == {4}
    assert len(project.jobs) == 3


def test_a_task_that_failed_is_computed_again_when_resubmitted(
    project, make_master, running_hosts, tmp_path
):
    (tmp_path / "attempts").mkdir()
    arguments = (str(tmp_path / "attempts"), 2)
    master = make_master()
    with running_hosts(master):
        with pytest.raises(TaskError, match="attempt 0"):
            master.submit_task(jobs.fail_until, arguments, key="k").result(timeout=LONG_TIMEOUT)
        master.shutdown()
        master = make_master()
        task = master.submit_task(jobs.fail_until, arguments, key="k", retries=1)
        assert task.result(timeout=LONG_TIMEOUT) == 2


def test_journalled_tasks_are_not_computed_again_after_a_restart(
    project, make_master, running_hosts, tmp_path
):
    for _ in range(2):
        master = make_master(journal=tmp_path / "journal")
        with running_hosts(master):
            assert results([master.submit(jobs.identity, n) for n in range(3)]) == [0, 1, 2]
        master.shutdown()
    assert len(project.jobs) == 3


def test_two_masters_on_one_account_share_tasks_with_the_same_key(
    project, make_master, running_hosts
):
    masters = [make_master(), make_master()]
    tasks = [submit(master, 4) for master in masters]
    with running_hosts(masters[0]):
        assert [results(each) for each in tasks] == [[0, 1, 2, 3]] * 2
    assert len(project.jobs) == 4


def test_a_cancelled_task_is_cancelled_at_the_project(project, make_master):
    master = make_master()
    task, other = submit(master, 2)
    wait_until(lambda: len(project.jobs) == 2)
    assert task.cancel()
    wait_until(lambda: [job.error for job in project.jobs.values()] == ["cancelled", ""])
    again = master.submit_task(jobs.identity, (0,), key="k0")
    wait_until(lambda: len(project.jobs) == 3)
    play_all(project)
    poll_now(master)
    assert results([again, other]) == [0, 1]


def test_a_task_with_a_higher_priority_is_sent_first(project, make_master):
    make_master().submit_task(jobs.identity, (1,), key="earlier", priority=1)
    wait_until(lambda: len(project.jobs) == 1)
    make_master().submit_task(jobs.identity, (2,), key="later", priority=2.5)
    wait_until(lambda: len(project.jobs) == 2)
    assert [project.next_job().priority for _ in range(2)] == [2, 1]


@pytest.mark.parametrize(
    ("statuses", "kind", "text"),
    [
        ((7, 7, 11, 7), WorkunitFailed, r"too many hosts failed.* 7 \(3x\), 11 \(1x\)"),
        ((197, 197), TaskTimeout, "too many hosts failed"),
    ],
)
def test_a_task_that_failed_on_hosts_reports_their_exit_statuses(
    project, make_master, statuses, kind, text
):
    master = make_master()
    bad, good = submit(master, 2)
    wait_until(lambda: len(project.jobs) == 2)
    project.end(project.next_job(), error="too_many_error_results", statuses=statuses)
    play_all(project)
    poll_now(master)
    with pytest.raises(kind, match=text):
        bad.result(timeout=LONG_TIMEOUT)
    assert good.result(timeout=LONG_TIMEOUT) == 1


@pytest.mark.parametrize("failures", [2, 4])
def test_a_task_fails_after_every_volunteer_has_failed_it_twice(project, make_master, failures):
    project.people = 2
    task = submit(make_master(poll=0.01), 1)[0]
    for count in range(1, failures // 2 + 1):
        wait_until(lambda count=count: len(project.jobs) == count)
        with project.lock:
            while job := project.next_job():
                project.fail(job, 11)
    if failures == 2:
        wait_until(lambda: play_all(project))
        assert task.result(timeout=LONG_TIMEOUT) == 0
    else:
        with pytest.raises(WorkunitFailed, match=r"too many hosts failed.* on the hosts: 11"):
            task.result(timeout=LONG_TIMEOUT)


def one_failed_job(project, master, count):
    """Submit tasks, and let the only volunteer fail the first one."""
    project.people = 1
    tasks = submit(master, count)
    wait_until(lambda: len(project.jobs) == count)
    with project.lock:
        failed = project.next_job()
        project.fail(failed, 11)
    return tasks, failed


def wait_for_checks(project, job):
    """Wait until the master has queried the job's status eight more times, or has cancelled the
    job.
    """
    enough = project.asked.count("query_job") + 8
    wait_until(lambda: project.asked.count("query_job") >= enough or job.error)


@pytest.mark.parametrize("others", ["queued", "running"])
def test_a_failed_job_is_not_resubmitted_while_hosts_have_other_work(project, make_master, others):
    tasks, failed = one_failed_job(project, make_master(poll=0.002), 2)
    running = project.next_job() if others == "running" else None
    wait_for_checks(project, failed)
    assert not failed.error
    play(project, running or project.next_job())
    wait_until(lambda: play_all(project))
    assert failed.error == "cancelled"
    assert results(tasks) == [0, 1]


def test_a_failed_job_is_resubmitted_when_busy_hosts_take_newer_jobs(project, make_master):
    master = make_master(poll=0.002)
    _, failed = one_failed_job(project, master, 2)
    project.next_job()
    wait_for_checks(project, failed)
    assert not failed.error
    master.submit_task(jobs.identity, (2,))
    wait_until(project.next_job)
    wait_until(lambda: failed.error == "cancelled")


def test_a_later_batch_does_not_corrupt_jobs_of_an_earlier_one(project, make_master):
    master = make_master()
    for count in (1, 2):
        submit(master, count)
        wait_until(lambda count=count: len(project.jobs) == count)
    assert play_all(project) == 2


def test_the_poll_interval_is_at_least_the_duration_of_the_last_poll(monkeypatch):
    moments = iter([100.0, 109.0, 109.0])
    monkeypatch.setattr(polling, "time", SimpleNamespace(monotonic=moments.__next__))
    slow = polling.PollInterval(2.0)
    slow.poll_now(lambda: True)
    assert slow.remaining == 9.0


def test_the_image_is_built_once_per_user_and_the_build_is_logged(
    url, tmp_path, monkeypatch, caplog
):
    monkeypatch.setattr("pymw_bridge.interpreter.build._build", lambda *_: b"an image")
    monkeypatch.delenv("IMAGES_DIR", raising=False)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    for folder in (tmp_path / "one", tmp_path / "other"):
        folder.mkdir()
        monkeypatch.chdir(folder)
        with Master(get_interface("official", project=url, account_key=KEY)) as master:
            master.submit(jobs.null).cancel()
        assert list(folder.iterdir()) == []
    assert caplog.text.count(f"stored in {tmp_path}/pymw/images") == 1


class Bomb:
    def __reduce__(self):
        return (pytest.fail, ("it was unpickled",))


@pytest.mark.parametrize("output", [b"", b"nonsense", pickle.dumps(Bomb()), b"\x1f\x8b\x08\x00cut"])
def test_a_task_fails_after_three_unreadable_outputs(project, make_master, output):
    master = make_master()
    task = submit(master, 1)[0]
    for count in (1, 2, 3):
        wait_until(lambda count=count: len(project.jobs) == count)
        project.end(project.next_job(), output)
        poll_now(master)
    with pytest.raises(WorkunitFailed, match="result cannot be read"):
        task.result(timeout=LONG_TIMEOUT)


def output_of(value):
    return pack_output(ResultDocument(ok=True, value=value))


def test_outputs_that_disagree_are_not_accepted(project, make_master):
    """The server's canonical output may be the wrong one."""
    master = make_master(quorum=2)
    task = submit(master, 1)[0]
    for count, values in enumerate((["a lie", 0], [0, 0]), start=1):
        wait_until(lambda count=count: len(project.jobs) == count)
        for value in values:
            project.end(project.next_job(), output_of(value))
        poll_now(master)
    assert task.result(timeout=LONG_TIMEOUT) == 0


def test_an_output_that_reports_a_fault_is_never_accepted(project, make_master, running_hosts):
    master = make_master(quorum=2, examine=lambda task, output: Finding("digest", faults=True))
    with running_hosts(master), pytest.raises(WorkunitFailed, match="not trusted to report faults"):
        submit(master, 1)[0].result(timeout=LONG_TIMEOUT)
    assert len(project.jobs) == 1


def test_a_task_that_no_host_may_compute_is_not_submitted(project, make_master):
    master = make_master(terms=lambda tasks: [None] * len(tasks))
    with pytest.raises(WorkunitFailed, match="no host is allowed"):
        submit(master, 1)[0].result(timeout=LONG_TIMEOUT)
    assert not project.jobs


def test_terms_may_name_another_app(project, make_master, running_hosts):
    project.apps = ("pymw", "other")
    apps = ["", "other"]
    master = make_master(
        terms=lambda tasks: [Terms(app_name=apps[task.call.args[0]]) for task in tasks]
    )
    with running_hosts(master):
        assert results(submit(master, 2)) == [0, 1]
    made = {job.batch for job in project.jobs.values()}
    assert sorted(project.batches[batch].app for batch in made) == ["other", "pymw"]


def test_one_poll_covers_many_tasks(project, make_master):
    master = make_master(poll=1000.0)
    tasks = submit(master, 250)
    wait_until(lambda: len(project.jobs) == 250)
    wait_until(lambda: project.asked[-1] == "submit_batch")
    while job := project.next_job():
        project.end(job, output_of("done"))
    project.asked.clear()
    poll_now(master)
    assert results(tasks) == ["done"] * 250
    assert project.asked.count("query_batch2") == 1


def test_a_shared_file_is_uploaded_once(project, make_master, running_hosts, tmp_path):
    names = [f"{number}.txt" for number in range(25)]
    files = [tmp_path / name for name in names]
    for file in files:
        file.write_text(file.name)
    master = make_master()
    with running_hosts(master):
        tasks = [master.submit_task(jobs.read_files, names, data_files=files) for _ in range(3)]
        assert results(tasks) == [names] * 3
    assert project.asked.count("upload_files") == 2  # 20 files, then the rest and the image


def test_an_oversized_task_fails_without_affecting_others(project, make_master, running_hosts):
    project.max_request_bytes = 100_000
    master = make_master()
    with running_hosts(master):
        tasks = [master.submit(jobs.identity, "x" * size) for size in (10, 20, 200_000, 30)]
        with pytest.raises(WorkunitFailed, match="can't parse request message"):
            tasks.pop(2).result(timeout=LONG_TIMEOUT)
        assert [len(each) for each in results(tasks)] == [10, 20, 30]


@pytest.mark.parametrize(
    ("changes", "options", "text"),
    [
        ({"submitters": ()}, {}, "not allowed to submit jobs to the app pymw"),
        ({}, {"app": "other"}, "no app named other"),
        ({"accounts": ()}, {}, "the account key is wrong"),
        ({}, {"account_key": ""}, "set PYMW_OFFICIAL_KEY"),
        ({}, {"project": "ftp://example.org"}, "not a valid project URL"),
        ({}, {"project": ""}, "set PYMW_OFFICIAL_PROJECT"),
    ],
)
def test_configuration_errors_are_reported_at_startup(
    project, url, tmp_path, changes, options, text
):
    for name, value in changes.items():
        setattr(project, name, value)
    with pytest.raises(InterfaceException, match=text) as caught:
        an_interface(options.pop("project", url), tmp_path, **options)
    assert KEY not in str(caught.value)


def test_a_task_that_no_host_takes_is_stalled(project, make_master):
    master = make_master()
    task = submit(master, 1)[0]
    wait_until(lambda: project.jobs)
    interface = master._adapter.interface
    wait_until(lambda: "no host has picked up" in interface.stalled(task, 0.01))
    assert not interface.stalled(task, 1000)
