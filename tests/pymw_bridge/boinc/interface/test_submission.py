"""Tests for building a BOINC workunit from a task: its files, file names, limits and quorum."""

from __future__ import annotations

import hashlib
from pathlib import Path

import pytest

from pymw_bridge import TaskException
from pymw_bridge.boinc.functions.run import MAX_REPLY_LENGTH
from pymw_bridge.boinc.settings import ProjectSettings
from pymw_bridge.boinc.states import Reach
from pymw_bridge.boinc.task_documents import WorkunitDocument
from pymw_bridge.boinc.tasks.submission import Submitter, Terms
from pymw_bridge.boinc.transfer.tokens import private_name
from pymw_bridge.call import CallFactory
from pymw_bridge.interpreter.constants import WASMTIME
from pymw_bridge.interpreter.errors import ImageError
from pymw_bridge.interpreter.images import Image
from pymw_bridge.task import Task
from tests.pymw_bridge.master import jobs

ENTRY = "tests.pymw_bridge.master.jobs:identity"
SETTINGS = ProjectSettings("A", "http://127.0.0.1/", b"secret", quorum=3, replay_share=0.0)


@pytest.fixture
def make_task(tmp_path):
    def make(executable=jobs.identity, *args, files=(), kwargs=None, **options):
        call = CallFactory(tmp_path).make(executable, args, kwargs or {}, data_files=files)
        fields = {"key": None, "priority": 0, "timeout": None, "retries": 0, "order": 1}
        return Task(None, call, name="a task", **(fields | options))

    return make


@pytest.fixture
def staged():
    return {}


@pytest.fixture
def image(tmp_path):
    path = tmp_path / "image"
    path.write_bytes(b"an image")
    return Image(hashlib.sha256(b"an image").hexdigest(), path)


@pytest.fixture
def submitter(staged, image):
    return make_submitter(staged, image)


def make_submitter(staged, image, settings=SETTINGS):
    def stage(file, content):
        staged[file.name] = content if isinstance(content, bytes) else content.read_bytes()

    return Submitter(
        settings, app_name="pymw", entries=[ENTRY], stage=stage, function_image=lambda: image
    )


def document_of(workunit, staged):
    file = next(file for file in workunit.files if file.open_name == "task")
    return WorkunitDocument.load(staged[file.name])


@pytest.mark.parametrize("value", [(1,), {1}, b"x", {1: 2}, float("nan"), Path("x"), 1j])
def test_non_json_arguments_are_rejected(submitter, make_task, value):
    with pytest.raises(TypeError, match=r"JSON|dict key"):
        submitter.check(make_task(jobs.identity, value))
    with pytest.raises(TypeError, match=r"JSON|dict key"):
        submitter.check(make_task(jobs.identity, kwargs={"value": value}))


def test_a_script_is_rejected(submitter, make_task):
    with pytest.raises(TaskException, match="a script cannot be sent"):
        submitter.check(make_task("script.py"))


def test_a_function_without_an_image_is_refused_at_once(staged, image, make_task):
    submitter = make_submitter(staged, image)

    def none():
        raise ImageError("it cannot be built")

    submitter._function_image = none
    with pytest.raises(TaskException, match=r"no runtime image .*: it cannot be built"):
        submitter.check(make_task(jobs.null))
    submitter.check(make_task(ENTRY))


def test_a_function_is_sent_with_its_image_and_its_own_seed(submitter, make_task, staged, image):
    first, second = (submitter.workunit(make_task(jobs.null), Terms(), 5.0) for _ in range(2))
    document = document_of(first, staged)
    assert document.function == "null"
    assert (document.image, document.wasmtime) == (image.sha256, WASMTIME)
    assert document.seed != document_of(second, staged).seed
    by_name = {file.open_name: file for file in first.files}
    assert by_name["image"].sticky
    assert by_name["image"].name == f"image_{image.sha256[:32]}"
    assert by_name["image"] == next(f for f in second.files if f.open_name == "image")


def test_a_task_with_a_key_always_gets_the_same_seed(submitter, make_task, staged):
    both = [submitter.workunit(make_task(jobs.null, key="k"), Terms(), 5.0) for _ in range(2)]
    assert both[0].key == "k"
    assert both[0].name != both[1].name
    assert both[0].files == both[1].files


def test_data_files_are_named_by_their_content_hash(submitter, make_task, staged, tmp_path):
    paths = [tmp_path / "red.zip", tmp_path / "blue.zip"]
    for path in paths:
        path.write_bytes(path.name.encode())
    task = make_task(ENTRY, files=[paths[0], (paths[1], "other.zip")])
    workunit = submitter.workunit(task, Terms(), 5.0)
    assert document_of(workunit, staged).files == {"in_1": "red.zip", "in_2": "other.zip"}
    assert [file.open_name for file in workunit.files] == ["task", "in_1", "in_2"]
    for file, path in zip(workunit.files[1:], paths, strict=True):
        content = path.read_bytes()
        assert file.name == f"in_{hashlib.sha256(content).hexdigest()[:32]}"
        assert (file.md5, file.nbytes) == (hashlib.md5(content).hexdigest(), len(content))
        assert staged[file.name] == content


def test_the_largest_file_is_listed_first(submitter, make_task):
    workunit = submitter.workunit(make_task(jobs.null), Terms(), 5.0)
    assert [file.open_name for file in workunit.files] == ["image", "task"]


def test_private_file_names_do_not_reveal_the_content_hash(submitter, make_task, image, tmp_path):
    path = tmp_path / "red.zip"
    path.write_bytes(b"an agent")
    terms = Terms(private=True, image=image)
    runtime, task, agent = submitter.workunit(make_task(ENTRY, files=[path]), terms, 5.0).files
    assert task.private
    assert agent.private
    assert not runtime.private
    assert agent.name == private_name(b"secret", hashlib.sha256(b"an agent").hexdigest())


def test_a_data_file_that_changes_gets_a_new_name(submitter, make_task, tmp_path):
    path = tmp_path / "data"
    names = set()
    for content in (b"one", b"other"):
        path.write_bytes(content)
        names.add(submitter.workunit(make_task(ENTRY, files=[path]), Terms(), 5.0).files[1].name)
    assert len(names) == 2


def test_terms_are_copied_to_the_workunit(submitter, make_task):
    terms = Terms(
        excluded=(3, 4),
        needs_trusted=True,
        priority=7,
        delay_bound=60,
        seconds_estimate=5,
        seconds_bound=50,
        label="red against blue",
        batch="cup",
    )
    workunit = submitter.workunit(make_task(ENTRY, priority=1.5), terms, 5.0)
    assert (workunit.excluded, workunit.needs_trusted, workunit.priority) == ((3, 4), True, 7)
    assert (workunit.delay_bound, workunit.seconds_estimate) == (60, 5)
    assert (workunit.seconds_bound, workunit.label, workunit.batch) == (
        50,
        "red against blue",
        "cup",
    )
    assert (workunit.created, workunit.transition_time) == (5.0, 5.0)


def test_a_task_has_its_own_priority_and_time_limit(submitter, make_task):
    workunit = submitter.workunit(make_task(ENTRY, priority=1e99, timeout=12.5), Terms(), 5.0)
    assert (workunit.priority, workunit.seconds_bound) == (1 << 30, 12.5)
    assert workunit.label == "a task"


@pytest.mark.parametrize(
    ("reach", "believe_all", "owners"),
    [(Reach.VOLUNTEERS, False, 3), (Reach.TRUSTED, False, 1), (Reach.VOLUNTEERS, True, 1)],
)
def test_only_workunits_for_untrusted_hosts_are_replicated(
    staged, image, make_task, reach, believe_all, owners
):
    settings = ProjectSettings(
        "A", "http://127.0.0.1/", b"secret", quorum=3, believe_all=believe_all
    )
    submitter = make_submitter(staged, image, settings)
    workunit = submitter.workunit(make_task(ENTRY), Terms(reach=reach), 5.0)
    assert (workunit.min_quorum, workunit.target_nresults) == (owners, owners)


@pytest.mark.parametrize(
    ("share", "believe_all", "replayed"), [(1.0, False, True), (1.0, True, False)]
)
def test_the_replay_share_setting_decides_whether_the_server_reruns_a_task(
    staged, image, make_task, share, believe_all, replayed
):
    settings = ProjectSettings(
        "A", "http://127.0.0.1/", b"secret", replay_share=share, believe_all=believe_all
    )
    workunit = make_submitter(staged, image, settings).workunit(make_task(ENTRY), Terms(), 5.0)
    assert workunit.needs_trusted is replayed


def test_the_output_limit_exceeds_the_largest_possible_reply(submitter, make_task):
    workunit = submitter.workunit(make_task(jobs.null), Terms(), 5.0)
    assert workunit.max_output > MAX_REPLY_LENGTH
