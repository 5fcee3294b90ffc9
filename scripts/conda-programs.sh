#!/bin/sh
# Installs the test programs that Debian 12 lacks from conda-forge: MySQL, Docker Compose, Caddy,
# actionlint and ShellCheck into var/conda, the newest MySQL into var/mysql, and the Pythons of
# students on Linux and Windows into var/pythons. Needs micromamba, mamba or conda.
# Quick when nothing is missing. Exits with code 2 if the programs cannot be installed.
#
# Usage: scripts/conda-programs.sh                installs the programs
#        scripts/conda-programs.sh --no-pythons   installs only those in var/conda
#        scripts/conda-programs.sh --check        only reports whether they are installed
# MYSQL_VERSION selects another version of MySQL.
set -eu
cd "$(dirname "$0")/.."
mode=${1:-}

install() { # install FOLDER PACKAGES [OPTION...]
    target=$PWD/var/$1 packages=$2
    shift 2
    # The list is written after a successful installation, to record what is installed.
    if grep -qsxF "$packages" "$target/installed"; then
        return
    fi
    [ "$mode" != --check ] || exit 1

    if ! installer=$(command -v micromamba || command -v mamba || command -v conda); then
        echo "Cannot install $packages without micromamba, mamba or conda." >&2
        echo "Install one of them and try again: https://mamba.readthedocs.io/" >&2
        exit 2
    fi
    echo "Installing from conda-forge: $packages $*"
    [ -d var ] || mkdir -m 700 var
    rm -rf "$target"
    # shellcheck disable=SC2086 # one word for each package
    if ! "$installer" create --yes --quiet --prefix "$target" --override-channels \
        --channel conda-forge "$@" $packages >/dev/null; then
        echo "$installer could not install $packages from conda-forge." >&2
        exit 2
    fi
    echo "$packages" >"$target/installed"
}

install conda "mysql-server=${MYSQL_VERSION:-8.4.2} docker-compose=5.5.1 caddy=2.11.2 actionlint=1.7.12 shellcheck=0.11.0"
[ "$mode" != --no-pythons ] || exit 0
install mysql/newest mysql-server=9.6.0
install pythons/linux-oldest python=3.14
install pythons/linux-newest python=3.15
install pythons/windows-oldest python=3.14 --platform win-64
