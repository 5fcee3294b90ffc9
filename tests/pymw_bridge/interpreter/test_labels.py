"""Tests for the short text label that is stored at the end of a runtime image file."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pymw_bridge.interpreter.images import Image, ImageStore
from pymw_bridge.interpreter.labels import MAX_LABEL_LENGTH, with_label

PRINTABLE = st.text(st.characters(min_codepoint=32, max_codepoint=126), max_size=MAX_LABEL_LENGTH)


@given(data=st.binary(max_size=400), first=PRINTABLE, label=PRINTABLE.filter(bool))
def test_the_most_recent_label_is_read_back(tmp_path_factory, data, first, label):
    store = ImageStore(tmp_path_factory.getbasetemp() / "labelled")
    assert store.keep(with_label(with_label(data, first), label)).label == label


def test_an_unlabelled_or_missing_image_has_an_empty_label(tmp_path):
    assert ImageStore(tmp_path).keep(b"\0asm").label == ""
    assert Image("ab" * 32, tmp_path / "gone.wasm").label == ""


@pytest.mark.parametrize("label", ["x" * (MAX_LABEL_LENGTH + 1), "two\nlines", "zażółć"])
def test_a_label_is_a_short_line_of_ascii(label):
    with pytest.raises(ValueError, match="not a valid image label"):
        with_label(b"", label)
