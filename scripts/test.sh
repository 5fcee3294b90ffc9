#!/bin/sh
# Checks and tests of the project; the first one that fails ends it.
# Usage: scripts/test.sh check   what needs Python alone
#        scripts/test.sh test    the same, and one journey each with a browser, a client, a wheel
#        scripts/test.sh rest    what differs by database, system, kernel or neighbour
set -eu
cd "$(dirname "$0")/.."
bin=.venv/bin
quick="not stack and not browser and not numpy and not system"

step() {
    printf '\n== %s\n' "$1"
    shift
    "$@"
}
tests() { step "$1" $bin/pytest -q -n auto --dist "$2" -m "$3" "${4:-tests}"; }

# Hundreds of processes import the same modules, and those in jails can keep no bytecode.
unset PYTHONDONTWRITEBYTECODE
$bin/python -m compileall -q -x '/(agents|starters)/' pacman_engine pymw_bridge
if [ "$1" != rest ]; then
    step "ruff check" $bin/ruff check .
    step "ruff format" $bin/ruff format --check .
    step "mypy" $bin/mypy
    step "Django's checks" $bin/python manage.py check
    step "migrations are complete" $bin/python manage.py makemigrations --check --dry-run
fi
case $1 in
check) tests "quick tests" worksteal "$quick" ;;
test)
    tests "journeys" loadgroup "journey" tests/whole
    tests "quick tests" worksteal "$quick"
    ;;
rest)
    # Built with what the other steps leave of the processors; the last step needs it.
    $bin/python -m pacman_engine image build --numpy >var/numpy.log 2>&1 &
    numpy=$!
    trap 'kill $numpy 2>/dev/null || :' EXIT
    built() {
        wait "$numpy" || { cat var/numpy.log; return 1; }
    }
    step "the site on MariaDB" $bin/python -m tests.mariadb \
        $bin/pytest -q -n auto --dist worksteal -m "database and $quick" tests/tournament
    others="(stack or browser or system) and not journey"
    tests "systems, kernels and neighbours" loadgroup "$others" --ignore=tests/whole/attacks
    # They watch their whole process, in which no browser and no broker may come or go meanwhile.
    tests "attacks on jails" worksteal "$others" tests/whole/attacks
    step "numpy for the sandbox" built
    step "tests with numpy" $bin/pytest -q -n auto -m numpy tests/whole tests/pymw_bridge/interpreter
    ;;
esac
printf '\nAll of these checks and tests passed.\n'
