"""The task document and the output file, read as if an enemy had written them."""

from __future__ import annotations

import gzip
import json
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pymw_bridge.boinc.documents import WorkunitDocument, pack_output, read_output, write_output
from pymw_bridge.codec import ResultDocument
from pymw_bridge.errors import CodecError

IMAGE = "ab" * 32
SHIPPED = WorkunitDocument(
    function="double",
    source="def double(x):\n    return 2 * x\n",
    args=[21],
    files={"in_1": "red.zip"},
    image=IMAGE,
    wasmtime="50.0.1",
    seed="00ff",
)
TRUSTED = WorkunitDocument(function="package.module:entry", kwargs={"spec": {"a": [1, None]}})
MOST = 100_000


@pytest.mark.parametrize("document", [SHIPPED, TRUSTED])
def test_a_task_document_comes_back_as_it_went(document: WorkunitDocument) -> None:
    assert WorkunitDocument.load(document.dump()) == document


@pytest.mark.parametrize(
    "changes",
    [
        {"function": "os.system"},
        {"function": "package.module:entry"},  # with source it names a function in it
        {"function": "package.module:entry", "source": "", "image": "AB" * 32},
        {"image": "../../etc/passwd"},
        {"image": ""},
        {"image": "", "wasmtime": ""},
        {"wasmtime": ""},
        {"fuel": -1},
        {"fuel": True},
        {"fuel": 2**63},
        {"seed": "xyz"},
        {"files": {"in_1": "../red.zip"}},
        {"files": {"in_1": "a/b"}},
        {"files": {"../init_data.xml": "a"}},
        {"files": {"in_1": ""}},
        {"files": {"in_1": ".hidden"}},
        {"files": {"in_1": 7}},
        {"files": {"in_1": "a", "in_2": "a"}},
        {"files": {"task": "a"}},
        {"args": {}},
        {"extra": 1},
        {"format": "pymw-workunit/2"},
    ],
)
def test_a_document_that_asks_for_something_odd_is_refused(changes: dict[str, Any]) -> None:
    content = {**json.loads(SHIPPED.dump()), **changes}
    with pytest.raises(CodecError):
        WorkunitDocument.load(json.dumps(content).encode())


def test_no_document_is_written_that_would_not_be_read() -> None:
    with pytest.raises(CodecError):
        WorkunitDocument(function="double", source="def double(): ...").dump()
    with pytest.raises(TypeError):
        WorkunitDocument(function="a:b", args=[{1, 2}]).dump()


def test_an_output_file_comes_back_as_it_went(tmp_path: Path) -> None:
    result = ResultDocument(ok=True, value={"score": 3}, stdout="hello", seconds=1.5)
    write_output(tmp_path / "result", result)
    assert read_output(tmp_path / "result", MOST) == result
    assert read_output(pack_output(result), MOST) == result


def test_equal_results_give_equal_files() -> None:
    assert pack_output(ResultDocument(True, 1)) == pack_output(ResultDocument(True, 1))


def test_a_bomb_is_not_unpacked() -> None:
    bomb = gzip.compress(bytes(50_000_000))
    with pytest.raises(CodecError, match="decompressed"):
        read_output(bomb, MOST)


@pytest.mark.parametrize(
    "damage",
    [
        lambda data: data[:-1],
        lambda data: data[: len(data) // 2],
        lambda data: data + b"more",
        lambda data: data + data,
        lambda data: b"",
        lambda data: b"not gzip at all",
        lambda data: gzip.compress(b"[]"),
        lambda data: gzip.compress(b"\xff\xfe"),
        lambda data: bytes(MOST + 1),
    ],
)
def test_a_damaged_output_file_is_refused(damage: Any) -> None:
    with pytest.raises(CodecError):
        read_output(damage(pack_output(ResultDocument(True, 1))), MOST)


def test_an_output_file_that_is_missing_is_refused(tmp_path: Path) -> None:
    with pytest.raises(CodecError, match="cannot be read"):
        read_output(tmp_path / "result", MOST)


@settings(max_examples=50, deadline=None)
@given(st.binary(max_size=200))
def test_any_bytes_are_read_or_refused(data: bytes) -> None:
    for read in (WorkunitDocument.load, lambda text: read_output(gzip.compress(text), MOST)):
        with pytest.raises(CodecError):
            read(data)
