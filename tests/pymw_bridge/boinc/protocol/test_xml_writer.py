"""Tests that the XML writer escapes values and stays within the buffer sizes of BOINC clients."""

from __future__ import annotations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pymw_bridge.boinc.protocol.xml_reader import Limits, parse
from pymw_bridge.boinc.protocol.xml_writer import MAX_NAME_BYTES, XmlWriter


def lines_of(out: XmlWriter) -> list[str]:
    return bytes(out).decode().splitlines()


def test_each_element_has_a_line() -> None:
    out = XmlWriter()
    with out.element("a"):
        out.name("b", "x")
        out.flag("c")
        out.flag("d", on=False)
    assert lines_of(out) == ["<a>", "<b>x</b>", "<c/>", "</a>"]


def test_numbers_have_no_leading_zeros() -> None:
    out = XmlWriter()
    out.integer("a", 7)
    out.integer("b", True)
    out.real("c", 3_600_000_000_000.0)
    assert lines_of(out) == ["<a>7</a>", "<b>1</b>", "<c>3600000000000.000000</c>"]


def test_texts_are_escaped() -> None:
    out = XmlWriter()
    out.text("a", "1 < 2 & \"3\" > '0'\nand\x00 more")
    expected = "1 &lt; 2 &amp; &quot;3&quot; &gt; &apos;0&apos;&#xA;and  more"
    assert lines_of(out) == [f"<a>{expected}</a>"]


@pytest.mark.parametrize("name", ["n" * 256, "&" * 52, "ü" * 128])
def test_a_name_that_does_not_fit_is_refused(name: str) -> None:
    with pytest.raises(ValueError, match="limited to 255 bytes"):
        XmlWriter().name("a", name)


def test_the_longest_name_fits() -> None:
    out = XmlWriter()
    out.name("a", "n" * MAX_NAME_BYTES)
    assert lines_of(out) == [f"<a>{'n' * MAX_NAME_BYTES}</a>"]


@given(st.text(st.characters(codec="utf-8"), max_size=400), st.integers(0, 300))
@settings(deadline=None)
def test_text_is_truncated_to_the_limit_at_a_character_boundary(text: str, most: int) -> None:
    out = XmlWriter()
    out.text("a", text, max_bytes=most)
    line = bytes(out).rstrip(b"\n")
    assert len(line) - len("<a></a>") <= most
    read = parse(b"<t>" + line + b"</t>", "t", limits=Limits(nbytes=10_000)).child("a")
    assert read is not None
    assert "\ufffd" not in read.text or "\ufffd" in text


def test_raw_text_cannot_end_its_element() -> None:
    with pytest.raises(ValueError, match="text for <a>"):
        XmlWriter().raw("a", "x</a><b>")
