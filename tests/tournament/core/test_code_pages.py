"""Tests for the choices that are offered for a file that is not Unicode."""

import pytest

from pacman_engine.text_decoding import NotUnicode, decode_text
from tournament.core.code_pages import code_page, readings_of, request_for_encoding

NAMES = {
    "cp1252": "Inés Núñez",
    "cp1250": "Łucja Żółć",
    "cp1251": "Иван Юдин",
    "cp1253": "Ελένη",
    "cp1254": "Doğan Şahin",
    "cp1255": "נועה כהן",
    "cp1256": "فاطمة",
    "cp1257": "Jānis Bērziņš",
    "cp1258": "Đăng Hương",
    "cp874": "สมชาย",
    "cp932": "表ソ花子",
    "cp936": "王小明",
    "cp949": "김민준",
    "cp950": "許功蓋",
}


def samples(text, encoding, **kind):
    readings = readings_of(NotUnicode(text.encode(encoding), **kind))
    return {one.encoding: one.samples for one in readings}


@pytest.mark.parametrize(("encoding", "name"), NAMES.items(), ids=list(NAMES))
def test_every_windows_code_page_shows_a_name_from_the_file(encoding, name):
    assert [name] in samples(f"Name;Email\r\n{name};a@x.edu\r\n", encoding).values()


def test_encodings_that_read_a_file_alike_are_offered_once():
    found = samples("Name\nMüller", "cp1252")
    assert [encoding for encoding, names in found.items() if names == ["Müller"]] == ["cp1252"]


def test_a_western_file_from_a_mac_is_among_the_usual_choices():
    readings = readings_of(NotUnicode("Name\nJörg Müller".encode("mac_roman")))
    assert ["Jörg Müller"] in [one.samples for one in readings if one.is_usual]


def test_an_encoding_that_cannot_read_the_file_is_named():
    with pytest.raises(NotUnicode) as caught:
        decode_text("Zoé".encode("cp1252"), "cp932")
    assert "cp932" in request_for_encoding(caught.value, "--encoding")


def test_western_comes_first_and_an_encoding_that_cannot_read_the_file_is_left_out():
    found = samples("Prénom\nZoé", "cp1252")
    assert next(iter(found.items())) == ("cp1252", ["Zoé", "Prénom"])
    assert "cp949" not in found
    assert next(iter(samples("Zoé", "cp850", is_file_names=True).items())) == ("cp850", ["Zoé"])


def test_a_late_name_is_shown_if_only_it_tells_two_encodings_apart():
    names = [f"Müller {number}" for number in range(500)]
    found = samples("\n".join(["Name", *names, "Núñez"]), "cp1252")
    assert (found["cp1252"][2:], found["cp1250"][2:]) == (["Núñez"], ["Núńez"])


def test_an_encoding_can_be_given_by_any_of_its_names():
    assert [*map(code_page, ["Windows-1252", "GBK", "949"])] == ["cp1252", "cp936", "cp949"]
    assert (code_page("latin-1"), code_page("UTF8")) == ("cp1252", "")
    for name in ("punycode", "klingon", "a\0", "cp1252é", "西欧", "\ud800"):
        with pytest.raises(ValueError, match="cp1252"):
            code_page(name)
