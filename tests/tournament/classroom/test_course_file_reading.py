"""Tests for what a course file may contain, without a database."""

from decimal import Decimal

import pytest

from tests.tournament.classroom.marks.facts import facts
from tournament.classroom.course_files.reading import (
    MAX_BYTES,
    TOO_LARGE,
    CourseFile,
    built_in_team,
    decode,
    layout_file,
    read_course_file,
)
from tournament.classroom.marks.document import DocumentError
from tournament.classroom.marks.scheme import MAX_BEST_RUNS

CORRIDOR = "%%%%%%%%%%\n%1 .  . 2%\n%3 .  . 4%\n%%%%%%%%%%\n"
BY_RANK = '[[marks.parts]]\nmeasure = "rank"\nsteps = [[1, 2]]\n'


def own_layouts(*names):
    return "[own-layouts]\n" + "".join(f"\"{name}\" = '''\n{CORRIDOR}'''\n" for name in names)


def against(*baselines):
    part = '[[marks.parts]]\nmeasure = "matches"\nbaseline = {!r}\nsteps = [[50, 2]]\n'
    return "".join(map(part.format, baselines))


def with_rules(lines):
    return f"[marks]\n{lines}\n{BY_RANK}"


def error_of(function, *arguments):
    with pytest.raises(DocumentError) as raised:
        function(*arguments)
    return str(raised.value)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16-le", "utf-16-be"])
def test_a_byte_order_mark_gives_the_encoding(encoding):
    assert decode("\N{BYTE ORDER MARK}Café".encode(encoding)) == "Café"


def test_a_file_without_a_byte_order_mark_must_be_in_utf_8():
    assert decode("Café".encode()) == "Café"
    assert "UTF-8" in error_of(decode, "Café".encode("latin-1"))


def test_a_file_may_have_exactly_the_maximum_size():
    assert len(decode(b"#" * MAX_BYTES)) == MAX_BYTES
    assert error_of(decode, b"#" * (MAX_BYTES + 1)) == TOO_LARGE


def test_a_file_needs_neither_marks_nor_layouts():
    assert read_course_file("move-limit = 2") == CourseFile({"move_limit": 2})


def test_all_own_layouts_are_played_if_the_file_lists_no_layouts():
    own = dict.fromkeys(["north", "south"], CORRIDOR)
    assert read_course_file(own_layouts(*own)) == CourseFile({}, None, own)


@pytest.mark.parametrize(
    ("listed", "layouts", "left_out"),
    [
        (["NORTH", "meadow"], ["North", "meadow"], ("a, b", "A, B")),
        (["meadow, north"], ["meadow", "North"], ("a, b", "A, B")),
        (["a, b"], ["a, b"], ("North", "A, B")),
        (["A, B"], ["A, B"], ("North", "a, b")),
        (["maps/x, y.lay"], ["maps/x, y.lay"], ("North", "a, b", "A, B")),
    ],
)
def test_the_list_of_layouts_selects_own_layouts_however_it_spells_them(listed, layouts, left_out):
    own = ["North", "a, b", "A, B"]
    found = read_course_file(f"layouts = {listed}\n{own_layouts(*own)}")
    assert (found.options["layouts"], found.left_out) == (layouts, left_out)
    assert list(found.own_layouts) == [name for name in own if name in layouts]


def test_an_own_layout_can_be_read_like_an_uploaded_file():
    file = layout_file("north", "é")
    assert (file.path, file.size, file.read()) == ("north.lay", 2, "é".encode())


def test_the_notes_name_every_ignored_key_and_the_layouts_that_are_left_out():
    keys = [f"key_{number}" for number in range(12)]
    file = CourseFile(dict.fromkeys([*keys, "length"]), left_out=("north",))
    ignored, left_out = file.unused_notes("The site", [*keys, "seed"])
    assert all(one in ignored for one in ("The site", *(key.replace("_", "-") for key in keys)))
    assert ("length" in ignored, "seed" in ignored, "north" in left_out) == (False, False, True)
    assert CourseFile({"length": 4}).unused_notes("The site", keys) == []


@pytest.mark.parametrize(
    ("text", "team"), [("Capsule HUNTER", "capsule_hunter"), ("greedy", "greedy"), ("Boss", None)]
)
def test_a_built_in_team_is_found_however_it_is_spelt(text, team):
    assert built_in_team(text) == team


def test_marks_find_their_baselines_however_the_names_are_spelt():
    marks = read_course_file(against("big_boss", "Greedy", "Big Boss")).marks
    assert (marks.names, marks.scheme.maximum, marks.rules) == (("big_boss", "Greedy"), None, {})
    scheme = marks.for_baselines({"greedy": 7, "Other": 8, "BIG BOSS": 9})
    assert [part.baselines for part in scheme.parts] == [(9,), (7,), (9,)]


@pytest.mark.parametrize(
    ("ids", "named"),
    [({"Greedy": 7, "Other": 8}, "“Boss” Greedy Other"), ({}, "“Boss” “Greedy” no")],
)
def test_missing_baselines_are_named_with_those_that_exist(ids, named):
    marks = read_course_file(against("Boss", "Greedy")).marks
    assert facts(error_of(marks.for_baselines, ids), "Greedy Other no") == named


def test_marks_may_have_a_maximum():
    assert read_course_file(with_rules("maximum = 2.5")).marks.scheme.maximum == Decimal("2.5")


@pytest.mark.parametrize(
    ("line", "value"),
    [
        ("best-runs = 1", 1),
        (f"best-runs = {MAX_BEST_RUNS}", MAX_BEST_RUNS),
        ("late-penalty = 0", Decimal(0)),
        ("late-penalty = 100", Decimal(100)),
        ("late-penalty-cap = 0.1", Decimal("0.1")),
        ("absent-get-zero = true", True),
    ],
)
def test_marks_may_set_the_rules_of_their_column(line, value):
    ((name, found),) = read_course_file(with_rules(line)).marks.rules.items()
    assert (name, found, type(found)) == (line.split()[0].replace("-", "_"), value, type(value))


@pytest.mark.parametrize(
    "line",
    [
        "best-runs = 0",
        "best-runs = 1.5",
        f"best-runs = {MAX_BEST_RUNS + 1}",
        "late-penalty = -1",
        "late-penalty = 100.01",
        "late-penalty-cap = 0",
        "absent-get-zero = 1",
        "maximum = true",
        "maximum = 1",
        "bonus = 1",
    ],
)
def test_a_bad_value_in_the_marks_is_reported_with_its_heading_and_key(line):
    message = error_of(read_course_file, with_rules(line))
    assert ("[marks]" in message, line.split()[0] in message) == (True, True)


@pytest.mark.parametrize(
    ("text", "mentioned"),
    [
        ("[marks]", "parts"),
        (against(" "), "name"),
        (against(7), "name"),
        ("own-layouts = 'north'", "[own-layouts]"),
        ("[own-layouts]\nnorth = '%%'", "north.lay"),
        ("[own-layouts]\nnorth = 5", "north.lay"),
        (f"[own-layouts]\n{'n' * 500} = ''", f" {'n' * 60}.lay"),
        (own_layouts("north") + "move-limit = 2", "move-limit is below"),
    ],
    ids=range(8),
)
def test_a_mistake_is_reported_with_its_location(text, mentioned):
    assert mentioned in error_of(read_course_file, text)
