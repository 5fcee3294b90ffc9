"""Tests for the comparison of people's names, without a database."""

import pytest

from tournament.domain.accounts.name_search import (
    Identified,
    Likeness,
    NameIndex,
    likeness,
    name_words,
)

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
        ("علي كريمي", "علی کریمی"),
        ("فاطمة موسى", "فاطمه مـوسی"),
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


@pytest.mark.parametrize(
    ("typed", "names", "closest"),
    [
        ("li  WEI", ["Wei Li", "Li Wei"], [1]),
        ("Wei, Li", ["Wei Li", "Li Wei"], [0, 1]),
        ("Anna Berg", ["ANNA BERG", "Berg Anna", "Anna Berg"], [0, 2]),
        ("O\N{RIGHT SINGLE QUOTATION MARK}Neil, Zoë", ["Zoe O'Neil", "Zoë O'Neil"], [1]),
        ("Jorg Mueller", ["Jörg Müller", "Jörg Mueller"], [1]),
        ("Joerg Mueller", ["Jörg Müller", "Jörg Mueller"], [0, 1]),
        ("Wang Xiao Ming", ["Xiaoming Wang", "Xiao Ming Wang"], [1]),
        ("Hưng Trần", ["Hùng Trần", "Hung Tran"], [1]),
        ("Hùng Hưng", ["Hưng Hung"], [0]),
        ("Thuý Le", ["Thúy Lê", "Thùy Lê"], [0]),
        ("ŞTEFAN IŞIK", ["Ștefan Işık"], [0]),  # noqa: RUF001
        ("ŞAHİN Ali", ["Ali Şahin"], [0]),
        ("Ðặng Thi", ["Đặng Thị"], [0]),
        ("Федоровский Иван", ["Фёдоровский Иван"], [0]),
        ("HùngTran", ["Hùng Trần"], [0]),
        ("Hùng Trần", ["HùngTran"], [0]),
        ("José Garcia", ["Jose García"], [0]),
        ("🦉", ["🦇", "🦉"], [1]),
        ("Lin An", ["Li Nan"], []),
    ],
)
def test_the_closest_spelling_identifies_a_person(typed, names, closest):
    assert NameIndex(enumerate(names)).identify(typed) == Identified(closest)


@pytest.mark.parametrize(
    ("typed", "name"),
    [
        ("Hưng Tran", "Trần Hùng"),
        ("Hưng Lê", "Hừng Lê"),
        ("HưngTrần", "Hùng Trần"),
        ("Søren Berg", "Sören Berg"),
    ],
)
def test_a_word_with_other_accents_may_be_someone_elses(typed, name):
    for wanted, stored in ((typed, name), (name, typed)):
        assert NameIndex([(1, stored)]).identify(wanted) == Identified([1], has_other_accents=True)


def test_namesakes_are_found_once_each_and_in_their_order():
    names = [("b", "Anna Berg"), ("a", "Berg Anna"), ("b", "ANNA BERG")]
    assert NameIndex(names).find("anna berg") == ["b", "a"]


def test_a_sentence_in_place_of_a_name_is_compared_without_trying_every_spelling():
    sentence = " ".join(f"wört{number}" for number in range(100))
    assert NameIndex([(1, sentence)]).find(sentence.replace("ö", "oe")) == [1]
