"""Tests for the comparison of people's names, without a database."""

import pytest

from tournament.domain.accounts.name_search import Likeness, NameIndex, likeness, name_words

PEOPLE = ["Anna Berg", "Berg, Anna Maria", "Anna", "Anna Lund", "Eva Holm", ""]


@pytest.mark.parametrize(
    ("text", "words"),
    [
        (" O'Brien-SMITH, Jo 2nd.", ["obrien", "smith", "jo", "2nd"]),
        ("Фёдор-Иван  2", ["федор", "иван", "2"]),
        ("Ива\N{SOFT HYPHEN}нов", ["иванов"]),
        ("रीमा राम", ["रीमा", "राम"]),
    ],
)
def test_a_name_is_split_into_words_without_case_accents_or_punctuation(text, words):
    assert name_words(text) == words


@pytest.mark.parametrize(
    ("typed", "written"),
    [
        ("Maria Anna Berg", "Anna Maria Berg"),
        ("Jorg Muller", "JÖRG MÜLLER"),
        ("Joerg Mueller", "JO\N{COMBINING DIAERESIS}RG MÜLLER"),
        ("Joerg Muller", "Jörg Müller"),
        ("Jorg Mueller", "Jörg Müller"),
        ("Jorg Bar Muller Gotz Jager", "Jörg Bär Müller Götz Jäger"),
        ("MuellerJoerg", "Jörg Müller"),
        ("Mingwang Xiao", "Wang Xiao Ming"),
    ],
)
def test_the_spellings_of_a_name_are_the_same_in_both_directions(typed, written):
    for wanted, name in ((typed, written), (written, typed)):
        assert likeness(wanted, name) == Likeness.SAME
        assert NameIndex([("other", "Eva Holm"), ("owner", name)]).find(wanted) == ["owner"]


@pytest.mark.parametrize(
    ("least", "count"),
    [
        (Likeness.SAME, 1),
        (Likeness.FEWER_WORDS, 2),
        (Likeness.MORE_WORDS, 3),
        (Likeness.ONE_WORD, 4),
        (Likeness.NONE, 5),
    ],
)
def test_a_search_finds_everyone_with_a_name_that_is_alike_enough(least, count):
    assert NameIndex(enumerate(PEOPLE)).find("Anna Berg", least) == list(range(count))


def test_namesakes_are_found_once_each_and_in_their_order():
    names = [("b", "Anna Berg"), ("a", "Berg Anna"), ("b", "ANNA BERG")]
    assert NameIndex(names).find("anna berg") == ["b", "a"]


def test_a_sentence_in_place_of_a_name_is_compared_without_trying_every_spelling():
    sentence = " ".join(f"wört{number}" for number in range(100))
    assert NameIndex([(1, sentence)]).find(sentence.replace("ö", "oe")) == [1]
