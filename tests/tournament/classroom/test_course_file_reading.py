"""Tests for what a course file may contain, without a database."""

from decimal import Decimal

import pytest

from tests.tournament.classroom.marks.facts import facts
from tournament.classroom.course_files.own_layouts import layout_file, spelt_as_own
from tournament.classroom.course_files.reading import (
    MAX_BYTES,
    TOO_LARGE,
    CourseFile,
    built_in_team,
    decode,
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
    assert read_course_file(own_layouts(*own)).layouts() == (own, False, [])


@pytest.mark.parametrize(
    ("options", "more", "more_mazes", "played", "is_listed", "notes"),
    [
        ("", ["south"], False, ["south"], True, 1),
        ("", ["meadow"], False, [], True, 1),
        ("", [], True, ["north", "south"], False, 0),
        ("layouts = ['north']", ["south"], False, ["north", "south"], True, 0),
        ("layouts = []", ["north"], False, ["north"], True, 1),
        ("layouts = []", [], False, [], False, 2),
        ("layouts = []\nmazes = ' , '", [], False, [], False, 2),
        ("layouts = []\nmazes = [7]", [], False, [], True, 1),
        ("layouts = []", [], True, [], True, 1),
    ],
)
def test_the_layouts_are_chosen_from_both_sources(
    options, more, more_mazes, played, is_listed, notes
):
    file = read_course_file(f"{options}\n{own_layouts('north', 'south')}")
    found = file.layouts(more, more_mazes=more_mazes)
    assert (found.own, found.is_listed) == (dict.fromkeys(played, CORRIDOR), is_listed)
    assert len(found.notes) == notes
    assert all(name in played or name in found.notes[0] for name in file.own_layouts)


def test_a_text_that_means_other_layouts_is_an_own_one_only_by_its_exact_name():
    own, is_other = ["Meadow", "north"], {"meadow", "north", "a, north"}.__contains__
    assert spelt_as_own("meadow, NORTH", own, is_other) == ["meadow", "north"]
    assert spelt_as_own("north", own, is_other) == ["north"]
    assert spelt_as_own("a, north", own, is_other) == ["a, north"]


@pytest.mark.parametrize(
    ("options", "line", "mentioned"),
    [
        ("", "draft = '%%'", "draft.lay"),
        ("", f"{'n' * 500} = ''", f" {'n' * 60}.lay"),
        ("", f"walled = '''\n{CORRIDOR.replace('.  .', '.%%.')}'''", "walled.lay"),
        ("", "ranked-by = 'matches'", "ranked-by is below"),
        ("layouts = ['north']", "rules = 'classic'", "rules is below"),
        ("layouts = ['north']", "draft = '%%'", "not used: draft"),
    ],
    ids=range(6),
)
def test_an_unusable_own_layout_that_no_list_names_only_gets_a_note(options, line, mentioned):
    found = read_course_file(f"{options}\n{own_layouts('north')}{line}").layouts()
    (note,) = found.notes
    assert (list(found.own), mentioned in note) == (["north"], True)


def test_a_site_names_unknown_keys_and_reads_the_others():
    unknown = ["lenght", *(f"key-{number}" for number in range(7))]
    text = "".join(f"{key} = 1\n" for key in ["rounds", *unknown])
    file = read_course_file(text, for_site=True)
    assert file.options == {"rounds": 1}
    assert all(key in " ".join(file.unused_notes("A site", ())) for key in [*unknown, "length?"])
    assert "length?" in error_of(read_course_file, text)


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
    played, _, (note,) = found.layouts()
    assert (found.options["layouts"], ", ".join(left_out) in note) == (layouts, True)
    assert list(played) == [name for name in own if name in layouts]


def test_an_own_layout_can_be_read_like_an_uploaded_file():
    file = layout_file("north", "é")
    assert (file.path, file.size, file.read()) == ("north.lay", 2, "é".encode())


def test_the_notes_name_every_ignored_key():
    keys = [f"key_{number}" for number in range(12)]
    file = CourseFile(dict.fromkeys([*keys, "length"]))
    (ignored,) = file.unused_notes("The site", [*keys, "seed"])
    assert all(one in ignored for one in ("The site", *(key.replace("_", "-") for key in keys)))
    assert ("length" in ignored, "seed" in ignored) == (False, False)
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
        ("[own-layouts]\nnorth = 5", "north.lay"),
        (f"[own-layouts]\n{'n' * 500} = 5", f" {'n' * 60}.lay"),
        (own_layouts("north") + "move-limit = 2", "move-limit is below"),
    ],
    ids=range(7),
)
def test_a_mistake_is_reported_with_its_location(text, mentioned):
    assert mentioned in error_of(read_course_file, text)
