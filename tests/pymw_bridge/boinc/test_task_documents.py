"""Tests for reading and writing task documents and output files, including hostile input."""

from __future__ import annotations

import gzip
import json
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pymw_bridge.boinc.task_documents import (
    WorkunitDocument,
    pack_output,
    read_output,
    write_output,
)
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
MAX_BYTES = 100_000


@pytest.mark.parametrize("document", [SHIPPED, TRUSTED])
def test_a_task_document_survives_a_round_trip(document: WorkunitDocument) -> None:
    assert WorkunitDocument.load(document.dump()) == document


@pytest.mark.parametrize(
    "changes",
    [
        {"function": "os.system"},
        {"function": "package.module:entry"},  # with source code, the name must be local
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
def test_a_task_document_with_an_invalid_field_is_rejected(changes: dict[str, Any]) -> None:
    content = {**json.loads(SHIPPED.dump()), **changes}
    with pytest.raises(CodecError):
        WorkunitDocument.load(json.dumps(content).encode())


def test_an_invalid_task_document_cannot_be_written() -> None:
    with pytest.raises(CodecError):
        WorkunitDocument(function="double", source="def double(): ...").dump()
    with pytest.raises(TypeError):
        WorkunitDocument(function="a:b", args=[{1, 2}]).dump()


def test_an_output_file_survives_a_round_trip(tmp_path: Path) -> None:
    result = ResultDocument(ok=True, value={"score": 3}, stdout="hello", seconds=1.5)
    write_output(tmp_path / "result", result)
    assert read_output(tmp_path / "result", MAX_BYTES) == result
    assert read_output(pack_output(result), MAX_BYTES) == result


def test_equal_results_give_equal_files() -> None:
    assert pack_output(ResultDocument(True, 1)) == pack_output(ResultDocument(True, 1))


def test_a_gzip_bomb_is_rejected() -> None:
    bomb = gzip.compress(bytes(50_000_000))
    with pytest.raises(CodecError, match="decompressed"):
        read_output(bomb, MAX_BYTES)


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
        lambda data: bytes(MAX_BYTES + 1),
    ],
)
def test_a_damaged_output_file_is_refused(damage: Any) -> None:
    with pytest.raises(CodecError):
        read_output(damage(pack_output(ResultDocument(True, 1))), MAX_BYTES)


def test_a_missing_output_file_is_rejected(tmp_path: Path) -> None:
    with pytest.raises(CodecError, match="cannot be read"):
        read_output(tmp_path / "result", MAX_BYTES)


@settings(max_examples=50, deadline=None)
@given(st.binary(max_size=200))
def test_arbitrary_bytes_raise_only_codec_error(data: bytes) -> None:
    for read in (WorkunitDocument.load, lambda text: read_output(gzip.compress(text), MAX_BYTES)):
        with pytest.raises(CodecError):
            read(data)
