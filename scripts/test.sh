#!/bin/sh
# Runs checks and tests, and stops at the first step that fails.
# Usage: scripts/test.sh check      lint, types and the quick tests, which need only Python
#        scripts/test.sh affected   the quick tests that a change can affect
#        scripts/test.sh test       the same, and the end-to-end tests marked `journey`
#        scripts/test.sh slow       the slow tests that need only Python, except those of `database`
#                                   and those in tests/nightly_only.txt
#        scripts/test.sh database   the `database` tests on MariaDB
#        scripts/test.sh mysql      the `database` tests on MySQL
#        scripts/test.sh rest       `mysql`, and every test that the modes above leave out
# `rest` lists the tests whose programs could not be installed. With REQUIRE_ALL=1, it then fails.
set -eu
cd "$(dirname "$0")/.."
bin=.venv/bin
python_only="not stack and not browser and not numpy and not system and not conda"
not_run=""
cores=$(nproc)
workers=$cores
background=""
in_memory=$(mktemp -d -p "$($bin/python -m tests.memory_folder)")
chmod 755 "$in_memory" # some tests start programs as another user
# shellcheck disable=SC2064 # the folder is known now
trap "chmod -R u+rwx '$in_memory'; rm -rf '$in_memory'; kill \$background 2>/dev/null || :" EXIT
trap 'exit 130' INT TERM

step() {
    printf '\n== %s\n' "$1"
    shift
    "$@"
}
tests() { # tests TITLE DISTRIBUTION MARKERS [PYTEST ARGUMENT...]
    title=$1 distribution=$2 markers=$3
    shift 3
    step "$title" $bin/pytest -q -n "$workers" --dist "$distribution" -m "$markers" "$@"
}
python_tests() { # python_tests TITLE MARKERS [PYTEST ARGUMENT...]
    title=$1 markers=$2
    shift 2
    step "$title" env TMPDIR="$in_memory" $bin/pytest -q --workers "$workers" -m "$python_only and $markers" "$@"
}
waiting_tests() { # waiting_tests TITLE MARKERS [PYTEST ARGUMENT...]
    title=$1 markers=$2
    shift 2
    # Real clients and browsers wait so much that an extra worker is needed to keep the cores busy.
    (workers=$((cores + 1)) && tests "$title" loadgroup "$markers" "$@")
}
database() { # database TITLE SERVER_MODULE
    step "database tests on $1" env TMPDIR="$in_memory" $bin/python -m "$2" \
        $bin/pytest -q -n auto --dist worksteal -m "database and $python_only" tests/tournament
}
omit() { # omit TESTS ADVICE: records tests that cannot run on this machine
    not_run=$(printf '%s\n- %s\n  %s' "$not_run" "$1" "$2")
}
types() {
    $bin/mypy || return
    for system in win32 darwin; do
        echo "For $system:"
        $bin/mypy --config-file scripts/mypy-students.ini --platform $system --cache-dir .mypy_cache/$system || return
    done
}
check() {
    types >"$in_memory/mypy.log" 2>&1 &
    background=$!
    step "ruff check" $bin/ruff check .
    step "ruff format" $bin/ruff format --check .
    step "templates, style sheets and scripts" $bin/python -m scripts.front_end
    step "import rules" $bin/lint-imports
    step "Django's checks" $bin/python manage.py check
    step "check for missing migrations" $bin/python manage.py makemigrations --check --dry-run
    # Every test process would wait for this database, so it is created while mypy is running.
    step "create the tests' database" $bin/python -m tests.migrated_db
    step "mypy" finished "$in_memory/mypy.log"
    # An extra worker uses the time in which the others wait for a subprocess or a server.
    (workers=$((cores + 1)) && python_tests "quick tests" "not slow" --durations=5 --durations-min=5)
}
finished() { # finished LOG: waits for the program in the background, and prints its log if it failed
    wait "$background" || { cat "$1"; return 1; }
    background=""
}
affected() {
    # pytest exits with 5 if no test is selected.
    (export TMPDIR="$in_memory" TESTMON_DATAFILE=var/testmon.sqlite3 && tests "tests of changed Python code" \
        worksteal "$python_only and not slow" --testmon --testmon-forceselect) || [ $? = 5 ]
    files=$($bin/python -m tests.affected)
    # shellcheck disable=SC2086 # one word for each file
    [ -z "$files" ] || python_tests "tests of other changed files" "not slow" $files || [ $? = 5 ]
}

# Compile the bytecode once, because hundreds of processes import the same modules and sandboxed
# processes cannot cache it.
unset PYTHONDONTWRITEBYTECODE
$bin/python -m compileall -q -x '/(agents|starters)/' pacman_engine pymw_bridge
case $1 in
check) check ;;
affected) affected ;;
test)
    check
    waiting_tests "end-to-end tests" journey tests/system
    ;;
slow)
    # shellcheck disable=SC2046 # one word for each test
    (workers=$((cores + 1)) && python_tests "slow tests" "slow and not database" --durations=5 \
        $(sed -n 's/^tests/--deselect=tests/p' tests/nightly_only.txt))
    ;;
database) database MariaDB tests.mariadb ;;
mysql) database MySQL tests.mysql ;;
rest)
    # The last step needs this image, so it is built in the background meanwhile.
    $bin/python -m pacman_engine image build --numpy >var/numpy.log 2>&1 &
    background=$!
    python_tests "slow tests" slow
    external="(stack or browser or system) and not journey and not conda"
    installed=$external
    if scripts/conda-programs.sh --check; then
        database MySQL tests.mysql
        if [ "$(id -u)" = 0 ] || { command -v newuidmap && grep "^$(id -un):" /etc/subuid; } >/dev/null; then
            installed="$external or conda"
        else
            installed="$external or conda and not xdist_group(name='container')"
            omit "The tests of the container image." "They need root, or the uidmap package and an entry in /etc/subuid."
        fi
    else
        omit "All tests on MySQL and on students' computers, and the checks of the container set-up and the GitHub workflows." \
            "They need micromamba, mamba or conda. Run scripts/conda-programs.sh for details."
    fi
    waiting_tests "tests that need external programs" "$installed" --ignore=tests/system/attacks
    # These tests watch their whole process, so no browser or broker may start or stop in it.
    tests "sandbox escape tests" worksteal "$external" tests/system/attacks
    step "build the numpy runtime image" finished var/numpy.log
    tests "tests with numpy" load numpy tests/system tests/pymw_bridge/interpreter
    ;;
*)
    echo "Usage: $0 check|affected|test|slow|database|mysql|rest" >&2
    exit 2
    ;;
esac
if [ "$not_run" ]; then
    printf '\nThe tests that ran passed, but these tests were NOT RUN:%s\n' "$not_run"
    [ "${REQUIRE_ALL:-}" != 1 ] || exit 1
else
    printf '\nAll checks and tests passed.\n'
fi
