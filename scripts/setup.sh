#!/bin/sh
# Installs whatever is missing: Python packages in .venv, the runtime image in VAR_DIR or
# IMAGES_DIR, and system packages where needed. It is fast when nothing is missing.
#
# Usage:
#     scripts/setup.sh run        everything the site needs
#     scripts/setup.sh volunteers plus a BOINC client
#     scripts/setup.sh check      everything the site needs, plus the linters and the packages for the quick tests
#     scripts/setup.sh test       plus a browser and a BOINC client
#     scripts/setup.sh test-db    plus MariaDB
#     scripts/setup.sh test-all   plus all other programs and services that tests use
set -eu
cd "$(dirname "$0")/.."
mode=${1:-run}
if [ "$(uname)" != Linux ]; then
    echo "The site and its tests need Linux, so use WSL on Windows, or Docker or a virtual machine on macOS." >&2
    exit 2
fi

need() { # need PACKAGE COMMAND...: prints the Debian package name if the command fails
    package=$1
    shift
    "$@" >/dev/null 2>&1 || echo "$package"
}
has_command() { PATH="$PATH:/usr/sbin:/sbin" command -v "$1"; }
has_library() { PATH="$PATH:/usr/sbin:/sbin" ldconfig -p | grep -F "$1"; }

# --- Python -----------------------------------------------------------------------------------
if .venv/bin/python -c 'import sys; sys.exit(sys.version_info < (3, 15))' 2>/dev/null; then
    python=.venv/bin/python
else
    python=$(scripts/find-python.sh)
fi

# --- Build dependencies of mysqlclient, which only the database tests require -----------------
kind=dev
case $mode in run | volunteers) kind=run ;; esac
requirements=requirements.txt
[ "$kind" = run ] || requirements=requirements-dev.txt
if ! .venv/bin/python -c 'import MySQLdb' 2>/dev/null; then
    missing=$(need build-essential has_command cc
        need pkg-config has_command pkg-config
        need libmariadb-dev pkg-config --exists libmariadb)
    # shellcheck disable=SC2086 # one word for each package
    if [ "$mode" = test-db ] || [ "$mode" = test-all ]; then
        scripts/system-packages.sh $missing
    elif [ "$missing" ] && { [ "$kind" = dev ] || ! scripts/system-packages.sh $missing 2>/dev/null; }; then
        echo "Skipping mysqlclient, so only SQLite will be available. For MySQL or MariaDB, install: $(echo $missing)"
        [ -d var ] || mkdir -m 700 var
        sort -u requirements.txt "$requirements" | grep -v '^mysqlclient\|^-r ' > var/requirements-sqlite.txt
        requirements=var/requirements-sqlite.txt
    fi
fi

# --- Other system packages ------------------------------------------------------------------------
missing=""
case $mode in volunteers | test | test-db | test-all)
    missing="$missing $(need boinc-client has_command boinc)" ;;
esac
case $mode in test | test-db | test-all)
    missing="$missing $(need chromium-headless-shell has_command chromium-headless-shell
        need libatomic1 has_library libatomic.so.1
        need fonts-dejavu-core test -d /usr/share/fonts/truetype/dejavu)" ;;
esac
case $mode in test-db | test-all)
    missing="$missing $(need mariadb-server-core has_command mariadbd
        need mariadb-server-core has_command mariadb-install-db
        need mariadb-client-core has_command my_print_defaults)" ;;
esac
if [ "$mode" = test-all ]; then
    missing="$missing $(need bubblewrap has_command bwrap
        need libhdf5-dev pkg-config --exists hdf5
        need systemd has_command systemd-analyze
        need firefox-esr has_command firefox-esr
        need wine has_command wine
        need nginx has_command nginx
        need iptables has_command iptables
        need libdevmapper1.02.1 has_library libdevmapper.so.1.02.1
        need libseccomp2 has_library libseccomp.so.2
        need mmdebstrap has_command mmdebstrap
        need redis-server has_command redis-server
        need rabbitmq-server test -x /usr/lib/rabbitmq/bin/rabbitmq-server
        need iproute2 has_command ip
        need sqlite3 has_command sqlite3)"
fi
# shellcheck disable=SC2086
scripts/system-packages.sh $missing
[ "$kind" = run ] || scripts/npm-packages.sh packaging/lint var/biome
if [ "$mode" = test-all ]; then
    scripts/identity-providers.sh
    # Without these programs, scripts/test.sh lists the tests that it could not run.
    scripts/conda-programs.sh || [ "${REQUIRE_ALL:-}" != 1 ]
    [ "$(id -u)" != 0 ] || scripts/docker-engine.sh || [ "${REQUIRE_ALL:-}" != 1 ]
fi

# --- Python packages --------------------------------------------------------------------------------
stamp_of() { cat constraints.txt requirements.txt "$1" | sha256sum | cut -d ' ' -f 1; }
stamp=$(stamp_of "$requirements")
if ! grep -qsx "$stamp" .venv/ready-"$kind"; then
    if [ "$python" != .venv/bin/python ]; then
        echo "Creating .venv with $("$python" --version)"
        "$python" -m venv --clear .venv
    fi
    # The runtime image needs only two of the packages, so it is built while pip installs the others.
    # Unlike a background job, a pipeline ends on Ctrl-C. A failure is reported by the build below.
    # shellcheck disable=SC2046 # one word for each package
    .venv/bin/python -m pip install --quiet -c constraints.txt \
        $(grep -Eo '^(wasmtime|componentize-py)==[^ ]*' requirements.txt) >/dev/null 2>&1 || true
    .venv/bin/python -m pacman_engine image build >/dev/null 2>&1 |
        scripts/python-packages.sh .venv/bin/python "$kind" "$requirements"
    echo "$stamp" > .venv/ready-"$kind"
    # The development requirements include everything that the site needs.
    [ "$requirements" != requirements-dev.txt ] || stamp_of requirements.txt > .venv/ready-run
fi
[ "$kind" = run ] || cp tests/normal_priority.pth .venv/lib/python*/site-packages/
stamp=$(stamp_of requirements-editors.txt)
if [ "$mode" = test-all ] && ! grep -qsx "$stamp" .venv/ready-editors; then
    scripts/python-packages.sh .venv/bin/python dev requirements-editors.txt
    echo "$stamp" > .venv/ready-editors
fi

# --- The sandbox's runtime image ----------------------------------------------------------------------
[ -d "${VAR_DIR:-var}" ] || mkdir -p -m 700 "${VAR_DIR:-var}"
if ! .venv/bin/python -m pacman_engine image build && [ "$kind" = dev ]; then
    exit 2 # the tests need the image; the site reports a missing image when it starts
fi
