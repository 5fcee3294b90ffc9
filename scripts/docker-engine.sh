#!/bin/sh
# Unpacks Debian's Docker engine and image registry into var/docker/programs, for the container
# tests. Installing the packages would start a daemon that changes this machine's network and
# firewall. Quick when nothing is missing. Exits with code 2 if they cannot be downloaded.
#
# Usage: scripts/docker-engine.sh           unpacks the programs
#        scripts/docker-engine.sh --check   only reports whether they are there
set -eu
cd "$(dirname "$0")/.."
target=$PWD/var/docker/programs
packages="docker.io containerd runc tini docker-registry"

# The list is written last, to record what is complete.
! grep -qsxF "$packages" "$target/unpacked" || exit 0
[ "${1:-}" != --check ] || exit 1

echo "Unpacking Debian packages: $packages"
[ -d var ] || mkdir -m 700 var
rm -rf "$target"
mkdir -p "$target"
cd "$target"
# shellcheck disable=SC2086 # one word for each package
download() { apt-get download -qq -o APT::Sandbox::User="$(id -un)" $packages; }
if ! download 2>/dev/null && ! { apt-get update -qq && download; }; then
    echo "Cannot download Debian's packages of the Docker engine." >&2
    exit 2
fi
for package in *.deb; do
    dpkg --extract "$package" .
    rm "$package"
done
echo "$packages" >unpacked
