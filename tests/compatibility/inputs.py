"""The inputs whose meaning is recorded. A name is a key of the record, so do not change it.

Options and the guide's examples are not listed here, because each release supplies its own.
"""

from itertools import product

BOARD = "%%%%%%%%%%\n%1 {} 2%\n%3 .  . 4%\n%%%%%%%%%%\n"
OWN = "[own-layouts]\n" + "".join(
    f"{name} = '''\n{BOARD.format(food)}'''\n"
    for name, food in (("week1", ".  ."), ("week2", "...."), ("exam", " .. "))
)
RANK = '[[marks.parts]]\nmeasure = "rank"\nsteps = [[1, 10], ["last", 2]]\n'
FILES_BESIDE = {"teams/owls.py": "", "maps/north.lay": BOARD.format("o  o"), "lib/helpers.py": ""}

LAYOUT_FILES = {
    "no layouts": "length = 600\n",
    "own layouts": "length = 600\n" + OWN,
    "own layouts and a list": 'layouts = ["week1", "meadow"]\n' + OWN,
    "own layouts and a list as text": 'layouts = "week1, Meadow"\n' + OWN,
    "own layouts and an empty list": "layouts = []\n" + OWN,
    "own layouts and mazes": "mazes = [3]\n" + OWN,
    "an empty list": "layouts = []\n",
    "an empty list and mazes": "layouts = []\nmazes = [3]\n",
    "a list with a path": 'layouts = ["maps/north.lay"]\n',
    "an unfinished own layout": f"length = 600\n{OWN}draft = '%%'\n",
    "an unlisted unfinished layout": f"layouts = ['week1']\n{OWN}draft = '%%'\n",
}
LAYOUT_OPTIONS = (
    "",
    "--layouts week2",
    "--layouts week2,glowworm",
    "--layouts glowworm --layouts maps",
    "--layouts RANDOM7",
    "--mazes 7",
)
LAYOUT_RUNS = {
    f"{name} {options}".strip(): (text, options)
    for (name, text), options in product(LAYOUT_FILES.items(), LAYOUT_OPTIONS)
}

EVERY_SETTING = """name = "Cup"\nformat = "Groups"\nrounds = 2\ngroup-size = 5\nfinalists = 3
ranked-by = "matches"\nwin-points = 2\ndraw_points = "0,5"\nrules = "classic,sight=all"
layouts = "meadow"\nmazes = "7, 42"\nlength = "600"\nstartup-limit = 5\nmove-limit = 0.5
warning-threshold = 0.25\nwarning-limit = 2\ntotal-limit = 100
"""
EVERY_OPTION = """submissions = ["teams"]\nout = "site"\nprivate = "staff"\nlibrary = "lib"
baselines = ["greedy", "teams"]\nexclude = "Bats"\nmain = { Owls = "a.py" }\nskip-late = true
seed = 7\nworkers = 1\ninterface = "Inline"\nno-gifs = true\ncheck-only = true\nlength = 600
"""
COURSE_FILES = {
    "every setting": EVERY_SETTING,
    "every option of run": EVERY_OPTION,
    "a knockout": 'format = "knockout"\ntop = 8\nthird-place = true\n',
    "baselines only": 'format = "Baselines only"\nbaselines = ["greedy"]\n',
    "a name that looks like a choice": 'name = "Round-Robin only"\n',
    "a move limit alone": "move-limit = 0.5\n",
    "a dialect": 'layouts = ["meadow"]\nmazes = [53]\nmaze-dialect = "py2"\n',
    "a late window": "late-hours = 48\nlength = 600\n",
    "marks": "[marks]\nmaximum = 10\nbest-runs = 3\nlate-penalty = 12.5\n" + RANK,
    "Windows line ends": "\N{BYTE ORDER MARK}length = 600\r\nrules = 'classic'\r\n",
    "spaces from a web page": "length\N{NO-BREAK SPACE}=\N{NO-BREAK SPACE}600\n",
    "a misspelt key": "lenght = 300\nrounds = 2\n",
    "only a misspelt key": "lenght = 300\n",
    "keys of another tool": 'length = 600\nsemester = 2026\n[upload]\nhost = "lms"\n',
    "a key in both spellings": "move-limit = 1\nmove_limit = 2\n",
    "an option below the own layouts": f'layouts = ["week1"]\n{OWN}rules = "classic"\n',
    "a number below the own layouts": f"{OWN}length = 600\n",
    "a listed unfinished layout": "layouts = ['draft']\n[own-layouts]\ndraft = '%%'\n",
    "an own layout in other case": 'layouts = ["WEEK1"]\n' + OWN,
    "wrong values for run": 'length = 600\ngifs = "no"\nworkers = [2]\nlibrary = true\n',
    "an escape in a path": 'length = 600\nout = "course\\teams"\n',
    "an invalid length": "length = 2\n",
    "an unknown layout": 'layouts = ["nowhere"]\n',
}
RUNS = {name: (text, "") for name, text in COURSE_FILES.items()} | {
    "no settings": ("", ""),
    "overridden settings": (EVERY_SETTING, "--length 300 --rules modern --mazes 9 --move-limit 2"),
    "overridden options": (EVERY_OPTION, "maps --gifs --no-skip-late --out other --seed 8"),
    "added lists": (EVERY_OPTION, "--exclude Cats --main Bats=b.py --baselines tactician"),
    "abbreviated options": ("", "--maze 7 --len 300 --form swiss --rou 3 --dry"),
}

HELPERS, SCRIPT = "def first(items):\n    return items[0]\n", "import sys\n\nopen(sys.argv[1])\n"
LINTER, PACKAGE = "[tool.ruff]\nline-length = 100\n", '[project]\nname = "tools"\nversion = "1"\n'
SETUP = "from setuptools import setup\n\nsetup()\n"
WHEEL = {
    "tools/__init__.py": HELPERS,
    "tools-1.dist-info/METADATA": "Name: tools\nVersion: 1\n",
    "tools-1.dist-info/RECORD": "../../bin/tools,,\n",
}
LIBRARIES = {
    "modules and data": {"helpers.py": HELPERS, "data/table.txt": "1", "README.md": ""},
    "a package": {"__init__.py": "", "search.py": HELPERS},
    "packages": {"a/__init__.py": "", "b/__init__.py": "", "b/deep/search.py": HELPERS},
    "plain folders": {"a/search.py": HELPERS, "b/maps.py": ""},
    "junk": {"helpers.py": HELPERS, ".git/HEAD": "", "__pycache__/a.pyc": "", ".DS_Store": ""},
    "a wheel's files": WHEEL,
    "pip's output": {**WHEEL, "bin/tools": "#!/bin/sh\n"},
    "a staff script": {"helpers.py": HELPERS, "make_table.py": SCRIPT},
    "a script that exits": {"a_script.py": "raise SystemExit\n", "helpers.py": HELPERS},
    "a script beside a plain folder": {"make_table.py": SCRIPT, "tools/search.py": HELPERS},
    "tests that need pytest": {"helpers.py": "", "tests/__init__.py": "import pytest\npytest.x\n"},
    "an optional dependency": {"helpers.py": "import matplotlib\n"},
    "nothing that can be imported": {"a.py": SCRIPT, "b.py": "1 / 0\n"},
    "only src": {"src/helpers.py": HELPERS, "notes.txt": ""},
    "src and examples": {"src/helpers.py": HELPERS, "examples/demo.py": "", "tests/maps.py": ""},
    "src as a package": {"src/__init__.py": "", "src/helpers.py": HELPERS, "setup.cfg": ""},
    "src that imports itself": {"src/a.py": "from src import b\n", "src/b.py": "", "notes.txt": ""},
    "src with a name of the API": {"src/util.py": HELPERS, "notes.txt": ""},
    "a linter's settings": {"pyproject.toml": LINTER, "helpers.py": "", "examples/demo.py": ""},
    "a linter's settings and src": {
        "pyproject.toml": LINTER, "src/helpers.py": HELPERS, "maps.py": "", "data/table.txt": "1",
    },
    "a linter's settings and an old example": {
        "setup.cfg": "[flake8]\n", "helpers.py": HELPERS, "examples/old.py": "print 'Python 2'\n",
    },
    "a project": {
        "setup.py": SETUP, "tools/__init__.py": "", "examples/demo.py": "", "tests/test_a.py": "",
    },
    "a project with src": {
        "pyproject.toml": PACKAGE, "src/tools/__init__.py": HELPERS, "examples/demo.py": "",
    },
    "a project that uses its tests": {
        "pyproject.toml": PACKAGE, "tools.py": "import tests.maps\n", "tests/maps.py": "",
    },
    "a broken project": {"pyproject.toml": PACKAGE, "src/tools/__init__.py": "1 / 0\n"},
    "a module of the API": {"util.py": "", "helpers.py": HELPERS},
    "Python 2": {"helpers.py": "print 'Python 2'\n"},
    "compiled code": {"helpers.py": HELPERS, "fast.so": ""},
    "no code": {"notes.txt": ""},
}  # fmt: skip

ROSTERS = {
    "Anna Müller; Anna Mueller": (
        "Anna Müller; Anna Mueller; Müller, Anna; ANNA MUELLER; Anna Muller"
    ),
    "Jörg Müller; Jörg Mueller": "Jorg Muller; Jorg Mueller; Joerg Mueller",
    "Jörg Müller": "Joerg Mueller; jörg  MÜLLER; Müller Jörg; Jorg Müller; Jörg",
    "Thúy Lê; Thùy Lê": "Thúy Lê; Lê Thùy; Thuý Lê; Thuy Le; Thủy Lê",
    "Hùng Trần": "Hung Tran; Hùng Tran; Hưng Trần",
    "Łukasz Wójcik; Lukasz Wojcik": "Łukasz Wójcik; Lukasz Wojcik",
    "Søren Berg": "Soren Berg; Soeren Berg",
    "Ștefan Işık": "Ştefan Işık; ŞTEFAN IŞIK; Stefan Isik",  # noqa: RUF001
    "Li Wei; Wei Li": "Li Wei; Wei, Li",
    "Xiao_Ming Wang; Xiaoming Wang": "Xiao Ming Wang; Wang Xiaoming",
    "Anna Berg; Anna Berg": "Anna Berg",
    "Anna Berg; ANNA BERG": "Anna Berg",
    "Mary O'Brien-Smith": "Mary O\N{RIGHT SINGLE QUOTATION MARK}Brien Smith; Mary OBrien-Smith",
    "Фёдор Достоевский": "Федор Достоевский; ДОСТОЕВСКИЙ ФЁДОР",
    "علی کریمی": "علی کریمی; علي كريمي",
    "小明 王": "王小明; 王 小明",
}
"""The spellings in a table, by a class's students. `_` is a space within a given name."""
NAMES = {
    f"{typed} among {roster}": (roster.split("; "), typed)
    for roster, spellings in ROSTERS.items()
    for typed in spellings.split("; ")
}
