#!/bin/sh
# Runs checks and tests. Except for `affected`, each mode runs the suites in tests/suites.toml that
# have not passed with their present inputs. FRESH=1 runs all of them, and ONLY names some.
# Usage: scripts/test.sh check      lint, types and the quick tests, which need only Python
#        scripts/test.sh affected   the quick tests that a change can affect
#        scripts/test.sh test       `check`, and the end-to-end tests marked `journey`
#        scripts/test.sh slow       the tests in tests/slow_tests.txt
#        scripts/test.sh database   the `database` tests on MariaDB
#        scripts/test.sh ci         `test`, `database` and `slow` in one pass, which leaves no core idle
#        scripts/test.sh mysql      the `database` tests on MySQL
#        scripts/test.sh all        everything
# `all` lists the tests whose programs could not be installed. With REQUIRE_ALL=1, it then fails.
set -eu
cd "$(dirname "$0")/.."
bin=.venv/bin
not_run=""

suites() { # suites STAGE...
    # shellcheck disable=SC2086 # one word for each suite
    $bin/python -m scripts.suites "$@" --only ${ONLY:-} &
    # Ctrl-C reaches the runner by itself, but make passes SIGTERM only to this script.
    trap 'wait; exit 130' INT
    trap 'kill $!; wait; exit 143' TERM
    wait $!
}
omit() { # omit TESTS ADVICE: records tests that cannot run on this machine
    not_run=$(printf '%s\n- %s\n  %s' "$not_run" "$1" "$2")
}
affected() {
    quick="not (slow or stack or browser or numpy or system or conda)"
    TMPDIR=$(mktemp -d -p "$($bin/python -m tests.memory_folder)")
    export TMPDIR
    chmod 755 "$TMPDIR" # some tests start programs as another user
    trap 'chmod -R u+rwx "$TMPDIR"; rm -rf "$TMPDIR"' EXIT
    trap 'exit 130' INT TERM
    echo "== tests of changed Python code"
    # pytest exits with 5 if no test is selected.
    TESTMON_DATAFILE=var/testmon.sqlite3 $bin/pytest -q -n "$(nproc)" --dist worksteal -m "$quick" \
        --testmon --testmon-forceselect || [ $? = 5 ]
    files=$($bin/python -m tests.affected)
    [ "$files" ] || return 0
    echo "== tests of other changed files"
    # shellcheck disable=SC2086 # one word for each file
    $bin/pytest -q -n "$(nproc)" --dist worksteal -m "$quick" $files || [ $? = 5 ]
}
everything() {
    set -- lint quick slow nightly journey external numpy mariadb
    if ! scripts/conda-programs.sh --check; then
        omit "All tests on MySQL and on students' computers, and the checks of the container set-up and the GitHub workflows." \
            "They need micromamba, mamba or conda. Run scripts/conda-programs.sh for details."
    else
        set -- "$@" mysql conda
        on_docker="The tests of the container image and of Docker Compose."
        if [ "$(id -u)" != 0 ]; then
            omit "$on_docker" "They need root."
        elif ! scripts/docker-engine.sh --check; then
            omit "$on_docker" "They need Debian's Docker engine. Run scripts/docker-engine.sh for details."
        elif ! git cat-file -e 6106fa79 2>/dev/null; then # see tests/system/container/test_upgrade.py
            omit "$on_docker" "They upgrade an earlier release, so they need a clone with the whole history."
        else
            set -- "$@" container
        fi
    fi
    [ "$(id -u)" = 0 ] || omit "The tests marked 'root'." "They need root."
    suites "$@"
}

# Compile the bytecode once, because hundreds of processes import the same modules and sandboxed
# processes cannot cache it.
unset PYTHONDONTWRITEBYTECODE
$bin/python -m compileall -q -x '/(agents|starters)/' pacman_engine pymw_bridge
case ${1:-} in
check) suites lint quick ;;
affected) affected ;;
test) suites lint quick journey ;;
slow) suites slow ;;
database) suites mariadb ;;
ci) suites lint quick journey mariadb slow ;;
mysql) suites mysql ;;
all) everything ;;
*)
    echo "Usage: $0 check|affected|test|slow|database|ci|mysql|all" >&2
    exit 2
    ;;
esac
if [ "$not_run" ]; then
    printf '\nThe tests that ran passed, but these tests were NOT RUN:%s\n' "$not_run"
    [ "${REQUIRE_ALL:-}" != 1 ] || exit 1
elif [ "${ONLY:-}" ]; then
    printf '\nThe chosen suites passed.\n'
else
    printf '\nAll checks and tests passed.\n'
fi
