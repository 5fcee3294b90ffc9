"""Tests for the lenient, size-limited parser for the XML dialect that BOINC clients write."""

from __future__ import annotations

import pytest

from pymw_bridge.boinc.protocol.xml_reader import Element, Limits, ProtocolError, parse

LIMITS = Limits(nbytes=10_000, depth=5, tags=100)


def read(inner: str | bytes, **options: object) -> Element:
    body = inner.encode() if isinstance(inner, str) else inner
    return parse(b"<top>" + body + b"</top>", "top", limits=LIMITS, **options)  # type: ignore[arg-type]


def test_elements_are_found_by_name_in_any_order() -> None:
    top = read("<b> two </b>\n<a>one</a><b>three</b>")
    assert top.text_of("a") == "one"
    assert [each.text for each in top.all("b")] == ["two", "three"]
    assert top.child("c") is None


def test_a_missing_text_has_its_default() -> None:
    assert read("").text_of("a", "none") == "none"


def test_content_outside_the_root_element_is_skipped() -> None:
    body = b'<?xml version="1.0" ?>\n<top><a>1</a></top><a>2</a>'
    assert parse(body, "top", limits=LIMITS).text_of("a") == "1"


def test_nothing_in_cdata_is_an_element_or_an_entity() -> None:
    assert read("<a><![CDATA[<b>&lt;]]]></a>").text_of("a") == "<b>&lt;]"


def test_comments_are_ignored() -> None:
    assert read("<!-- <a>1</a> --><a>2</a>").text_of("a") == "2"


def test_numeric_entities_are_decoded_as_utf_8_bytes() -> None:
    assert read("<a>M&#195;&#188;ller</a>").text_of("a") == "Müller"
    assert read("<a>Müller</a>").text_of("a") == "Müller"


def test_invalid_utf_8_becomes_replacement_characters() -> None:
    assert read(b"<a>M\xfcller</a>").text_of("a") == "M\ufffdller"


def test_the_named_entities_are_read_and_nothing_is_expanded() -> None:
    text = "&lt;&gt;&quot;&apos;&amp;lt;&#xA;&foo;&#999;&#x41;"
    assert read(f"<a>{text}</a>").text_of("a") == "<>\"'&lt;\n&foo;&#999;&#x41;"


def test_doctype_entities_are_ignored() -> None:
    body = b'<!DOCTYPE top [<!ENTITY a "aaaa">]><top><b>&a;&a;</b></top>'
    assert parse(body, "top", limits=LIMITS).text_of("b") == "&a;&a;"


def test_an_unclosed_element_ends_with_its_parent() -> None:
    top = read("<a><b>1</a><c>2</c>")
    assert top.text_of("c") == "2"
    assert [child.name for child in top.children] == ["a", "c"]


def test_a_stray_end_tag_is_ignored() -> None:
    assert read("</b><a>1</b></a>").text_of("a") == "1"


def test_a_lone_less_than_is_text() -> None:
    assert read("<a>1 < 2 <3</a>").text_of("a") == "1 < 2 <3"


def test_control_characters_are_removed() -> None:
    assert read("<a>a\0b\x1b[1mc\td\ne</a>").text_of("a") == "ab[1mc\td\ne"


def test_raw_elements_are_not_parsed() -> None:
    top = read("<r><a>&lt;</r><a>1</a>", raw=frozenset({"r"}))
    assert top.text_of("r") == "<a>&lt;"
    assert top.text_of("a") == "1"


@pytest.mark.parametrize(
    ("text", "number"),
    [
        *[("12", 12), ("12.000000", 12), ("1e9", 1e9), (" 5\n", 5), (".5", 0.5), ("0", 0)],
        # BOINC accepts none of these as a number, so the default of 7 is returned.
        *[("", 7), ("x", 7), ("1_000", 7), ("0x10", 7), ("nan", 7), ("inf", 7), ("-3", 7)],
        *[("1e999", 7), ("9" * 60, 7), ("0" * 100_00, 7), ("\u0665", 7), ("1 2", 7)],
    ],
)
def test_numbers_are_plain_decimal_numbers_in_range(text: str, number: float) -> None:
    element = parse(f"<t><n>{text}</n></t>".encode(), "t", limits=Limits(nbytes=20_000))
    assert element.number_of("n", 7) == number


def test_integers_may_have_decimals_and_signs() -> None:
    top = read("<a>20076.000000</a><b>-186</b><c>3000000000</c>")
    assert top.integer_of("a") == 20_076
    assert top.integer_of("b", minimum=-1000) == -186
    assert top.integer_of("c", 5) == 5


@pytest.mark.parametrize(
    ("inner", "flag"), [("", False), ("<f/>", True), ("<f />", True), ("<f></f>", True)]
)
def test_flags_are_empty_elements(inner: str, flag: bool) -> None:
    assert read(inner).flag_of("f") is flag


@pytest.mark.parametrize(("text", "flag"), [("1", True), ("0", False), ("true", False)])
def test_a_flag_may_be_a_number_but_not_a_word(text: str, flag: bool) -> None:
    assert read(f"<f>{text}</f>").flag_of("f") is flag


def test_text_is_truncated_at_a_character_boundary() -> None:
    assert read("<a>" + "ü" * 200 + "</a>").text_of("a") == "ü" * 127


@pytest.mark.parametrize("name", ["", " ", "n" * 256])
def test_an_empty_or_overlong_name_is_rejected(name: str) -> None:
    with pytest.raises(ProtocolError, match=r"<name> .* missing or invalid"):
        read(f"<name>{name}</name>").name_of()


@pytest.mark.parametrize(
    ("body", "problem"),
    [
        (b"<other></other>", "<top> is missing"),
        (b"", "<top> is missing"),
        (b"<top><a>1</a>", "</top> is missing"),
        (b"<top><![CDATA[ </top>", "</top> is missing"),
        (b"<top><!-- </top>", "</top> is missing"),
        (b"<top>" + b" " * 10_000 + b"</top>", "longer than 10000 bytes"),
        (b"<top>" + b"<a>" * 6, "more than 5 levels"),
        (b"<top>" + b"<a/>" * 101, "more than 100 tags"),
        (b"<top>" + b"</a>" * 101, "more than 100 tags"),
        (b"<top>" + b"<" * 101, "more than 100 tags"),
    ],
)
def test_unparsable_input_is_rejected_with_a_reason(body: bytes, problem: str) -> None:
    with pytest.raises(ProtocolError, match=problem):
        parse(body, "top", limits=LIMITS)


def test_an_unclosed_root_is_accepted_when_allowed() -> None:
    top = parse(b"<top><a>1</a><b>", "top", limits=LIMITS, closed=False)
    assert top.text_of("a") == "1"
