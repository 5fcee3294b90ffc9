"""Tests for decoding users' files. They also guard the undocumented `json.detect_encoding`."""

import pytest

from pacman_engine.text_decoding import NotUnicode, decode_text

TEXT = "Name;Zoë Núñez;Łucja;김민준\r\n"


@pytest.mark.parametrize("chosen", ["", "cp1252"])
@pytest.mark.parametrize("mark", ["", "\ufeff"], ids=["unmarked", "marked"])
@pytest.mark.parametrize("encoding", ["utf-8", "utf-16-le", "utf-16-be", "utf-32-le", "utf-32-be"])
def test_unicode_is_read_as_it_is_whatever_was_chosen(encoding, mark, chosen):
    assert decode_text((mark + TEXT).encode(encoding), chosen) == TEXT


def test_other_text_is_read_only_in_a_chosen_encoding_that_fits():
    data = "Núñez é".encode("cp1252")
    assert decode_text(data, "cp1252") == "Núñez é"
    for chosen in ("", "cp949"):
        with pytest.raises(NotUnicode):
            decode_text(data, chosen)


def test_a_caller_can_tolerate_invalid_bytes():
    assert decode_text(b"caf\xe9", errors="replace") == "caf\ufffd"
