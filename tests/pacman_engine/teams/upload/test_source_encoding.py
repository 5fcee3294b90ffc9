"""Tests for converting uploaded source files to UTF-8."""

from __future__ import annotations

import contextlib
import time

import pytest

from pacman_engine.teams.upload.errors import ArchiveError
from pacman_engine.teams.upload.source_encoding import normalise_source

SOURCE = "# {0}\nWORD = '{0}'\n"


@pytest.mark.parametrize(
    "encoding", ["utf-8", "latin-1", "cp1252", "us-ascii", "iso-8859-15", "utf-8-unix"]
)
def test_encodings_that_the_sandbox_supports_are_unchanged(encoding):
    source = f"# -*- coding: {encoding} -*-\nx = 1\n".encode()
    assert normalise_source("x.py", source) == (source, "")


@pytest.mark.parametrize(
    ("encoding", "word"),
    [
        *(("gbk", "说明"), ("big5", "說明"), ("euc-kr", "보고서"), ("shift_jis", "レポート")),
        *(("koi8-r", "отчёт"), ("cp1251", "отчёт"), ("cp1250", "řešení"), ("mac-roman", "año")),
        *(("gb2312", "说明"), ("euc_jp", "レポート"), ("ISO-8859-9", "öğrenci")),
    ],
)
def test_a_declared_encoding_becomes_utf_8_line_for_line(encoding, word):
    first = f"#!/usr/bin/python\r\n# -*- coding: {encoding} -*-\r\n"
    data = (first + SOURCE.format(word)).encode(encoding)
    text = first.replace(encoding, "utf-8") + SOURCE.format(word)
    assert normalise_source("x.py", data) == (text.encode(), "")


@pytest.mark.parametrize("encoding", ["utf-16", "utf-16-le", "utf-16-be", "utf-32"])
def test_utf_16_and_utf_32_are_detected_from_the_bytes(encoding):
    text = "# coding: utf-16\n" + SOURCE.format("año")
    assert normalise_source("x.py", text.encode(encoding)) == (text.replace("16", "8").encode(), "")


@pytest.mark.parametrize("declared", ["gbk", "cp1252", "ascii"])
def test_utf_8_that_declares_something_else_is_utf_8(declared):
    text = f"# coding: {declared}\nx = 'año €'"
    expected = text.replace(declared, "utf-8").encode()
    assert normalise_source("x.py", b"\xef\xbb\xbf" + text.encode()) == (expected, "")
    if declared == "ascii":  # Python would read these bytes in the other two encodings.
        assert normalise_source("x.py", text.encode()) == (expected, "")


def test_utf_8_with_a_byte_order_mark_is_unchanged():
    source = SOURCE.format("año").encode("utf-8-sig")
    assert normalise_source("x.py", source) == (source, "")


def test_a_declaration_beside_a_comment_in_that_encoding_counts():
    text = "# 作者: 王\n# coding: gbk\nx = '学'\n"
    assert normalise_source("x.py", text.encode("gbk"))[0] == text.replace("gbk", "utf-8").encode()


def test_undecodable_bytes_in_comments_are_replaced_with_a_note():
    data, note = normalise_source("x.py", b"x = '#'  # \xe9t\xe9 'a'\n# \xe9\ny = 'a\xc3\xb1o'\n")
    assert data.decode() == "x = '#'  # �t� 'a'\n# �\ny = 'año'\n"
    assert note.startswith("'x.py' is not saved as UTF-8")


@pytest.mark.parametrize(
    ("data", "expected"),
    [
        (b"x = 1\r\ny = '# \xe9'", "line 2, .*UTF-8"),
        (b'"""\n\xe9"""', "line 2, .*UTF-8"),
        (b"x = 1\ny = 2\0", "line 2, .*null bytes"),
        (b"# coding: klingon\n", "declares an encoding"),
        (b"# coding: hex\n", "declares an encoding"),
        (b"# coding: utf-16\nx = 1\n", "declares an encoding"),
        (b"# coding: mbcs\n", "declares an encoding"),
        (b"# coding: punycode\n" + b"a" * 1_000_000, "declares an encoding"),
    ],
)
def test_an_undecodable_source_is_rejected_with_the_reason(data, expected):
    with pytest.raises(ArchiveError, match=expected):
        normalise_source("x.py", data)


@pytest.mark.parametrize(
    ("data", "expected"),
    [
        (b"\n<!DOCTYPE html>\n<html>", "web page"),
        (b"{\\rtf1\\ansi", "RTF"),
        (b"%PDF-1.5\n", "a PDF document"),
        (b'{\n "cells": [', "notebook"),
    ],
)
def test_other_file_types_are_recognised_by_their_content(data, expected):
    with pytest.raises(ArchiveError, match=expected):
        normalise_source("x.py", data)


@pytest.mark.parametrize(
    "piece", [b"'", b"\\", b"#", b"a\r", b"#\xff\n", b"# coding", b"'\\'", b"coding:", b"\0"]
)
def test_pathological_input_is_decoded_quickly(piece):
    data = piece * (2_000_000 // len(piece)) + b"\xff"
    began = time.process_time()
    with contextlib.suppress(ArchiveError):
        normalise_source("x.py", data)
    assert time.process_time() - began < 5
